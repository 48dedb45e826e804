# Watches the HTTP stacks and Jackson, whose versions the application chooses, and the GitHub actions. See docs/internals/adapters.md.
version: 2
updates:
  - package-ecosystem: maven
    directory: /
    schedule:
      interval: weekly
    allow:
      - dependency-name: "com.squareup.okhttp3:*"
      - dependency-name: "org.apache.httpcomponents.client5:*"
      - dependency-name: "org.apache.httpcomponents.core5:*"
      - dependency-name: "org.eclipse.jetty:*"
      - dependency-name: "org.eclipse.jetty.http2:*"
      - dependency-name: "tools.jackson.core:*"
  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: weekly
