# Watches only the HTTP stacks: an application can bring a new version that an adapter refuses. See docs/internals/adapters.md.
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
