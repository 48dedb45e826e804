name: Maven
description: Uses the runner's Maven to download the version that the build requires, and puts that on the PATH.

runs:
  using: composite
  steps:
    - shell: bash
      working-directory: ${{ runner.temp }}
      env:
        VERSION: 3.10.3
      run: |
        mvn -B -ntp -q org.apache.maven.plugins:maven-dependency-plugin:3.11.0:copy \
          "-Dartifact=org.apache.maven:apache-maven:$VERSION:tar.gz:bin" "-DoutputDirectory=$RUNNER_TEMP"
        tar -xzf "apache-maven-$VERSION-bin.tar.gz"
        echo "$RUNNER_TEMP/apache-maven-$VERSION/bin" >>"$GITHUB_PATH"
