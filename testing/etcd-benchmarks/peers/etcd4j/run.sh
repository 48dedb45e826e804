#!/usr/bin/env bash
# run.sh OPTION… : measures etcd4j with the options of bin/bench, for blocking get, set and dir.
# Run bin/bench once before. The first run fetches etcd4j and compiles the driver.
set -euo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
benchmarks=$here/../..
ours=$benchmarks/target/classes:$(printf %s: "$benchmarks"/target/lib/{etcd-api,jackson-core,jetty-util,slf4j-api,jspecify}-*.jar)
main=dev.pinwheel.etcd.benchmarks.driver.Etcd4jBench
if [ ! -f "$here/target/${main//.//}.class" ]; then
    mvn -q -B -ntp -f "$here/pom.xml" dependency:copy-dependencies -DincludeScope=runtime -DoutputDirectory="$here/target/lib" >&2
    javac -cp "$ours:$here/target/lib/*" -d "$here/target" "$here/Etcd4jBench.java" >&2
fi
exec java -cp "$ours:$here/target:$here/target/lib/*" "$main" "$@"
