#!/usr/bin/env bash
# build.sh DIR : builds the drivers of all clients, and the tools of faults.py, into DIR. Needs Go and Maven.
set -euo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
root=$here/../../..
. "$root/bin/toolchain.sh"
build_once etcd-benchmarks
mkdir -p "$1"
build=$(cd "$1" && pwd)
for variant in jdk apache okhttp jetty; do
    ln -sf "$here/pinwheel.sh" "$build/$variant"
done

(cd "$here/tools" && go build -o "$build/fault-tools" .)
(cd "$here/../peers/clientv3" && go build -o "$build/clientv3" .)

jetcd=$here/../peers/jetcd
if [ ! -x "$build/jetcd" ] || [ -n "$(find "$jetcd" "$here/build.sh" "$here/../src/main" -newer "$build/jetcd" -print -quit)" ]; then
    rm -rf "$build/jetcd-lib" # Maven would keep the jars of earlier versions.
    mvn -q -B -ntp -f "$jetcd/pom.xml" dependency:copy-dependencies -DincludeScope=runtime -DoutputDirectory="$build/jetcd-lib" >&2
    javac --release 25 -sourcepath "$here/../src/main/java" -cp "$build/jetcd-lib/*" -d "$build/jetcd-classes" "$jetcd"/*.java
    jar --create --file "$build/jetcd-lib/driver.jar" -C "$build/jetcd-classes" . # The AOT cache needs jars.
    cat >"$build/jetcd" <<SCRIPT
#!/bin/sh
exec "\${JAVA_HOME:+\$JAVA_HOME/bin/}java" -cp "$build/jetcd-lib/*" dev.pinwheel.etcd.benchmarks.driver.JetcdDriver "\$@"
SCRIPT
    chmod +x "$build/jetcd"
fi
