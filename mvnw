#!/bin/sh
# Runs Maven with JDK 25, whatever the default JDK is; see bin/download-jdk if there is none. Without a Maven in MAVEN_HOME
# or on PATH, it downloads the pinned version to ~/.m2/wrapper.
#
#   GRAPE_MAVEN=pinned  ignores an installed Maven
#   MVNW_REPOURL        mirror of Maven Central from which Maven is downloaded
maven_version=3.9.16
maven_sha512=ed41650d42485cfc243fad22158caf9cbb5dc408ce7a09ddb94dd42a019de929ca43065bfa450612cf12bf78b5cafa3884b96c090de326ff590448c933454af3

here=$(cd "$(dirname "$0")" && pwd)
. "$here/bin/find-jdk"
. "$here/bin/download-jdk"
require_jdk || exit 69
if [ -n "${MAVEN_HOME:-}" ] && [ -x "$MAVEN_HOME/bin/mvn" ]; then
    mvn=$MAVEN_HOME/bin/mvn
else
    mvn=$(command -v mvn)
fi
if [ -z "$mvn" ] || [ "${GRAPE_MAVEN:-}" = pinned ]; then
    pinned=${HOME:-$here}/.m2/wrapper/apache-maven-$maven_version
    mvn=$pinned/bin/mvn
    if [ ! -x "$mvn" ]; then
        repository=${MVNW_REPOURL:-https://repo.maven.apache.org/maven2}
        # shellcheck disable=SC2086 # MAVEN_OPTS is a list of arguments, and may name a proxy or a trust store
        "$JAVA_HOME/bin/java" ${MAVEN_OPTS:-} "$here/.mvn/InstallMaven.java" \
            "${repository%/}/org/apache/maven/apache-maven/$maven_version/apache-maven-$maven_version-bin.zip" \
            "$maven_sha512" "$pinned" || exit 69
    fi
fi
# Suppresses warnings about Maven's own use of sun.misc.Unsafe.
export MAVEN_OPTS="--sun-misc-unsafe-memory-access=allow ${MAVEN_OPTS:-}"

case " $* " in
    *" -X "* | *" --debug "*) exec "$mvn" "$@" ;;
    *" verify "*) ;;
    *) exec "$mvn" "$@" ;;
esac

# "verify" prints its progress, warnings, errors and results. The other INFO lines go only to the log.
log=$here/verify.log
summarize() {
    while IFS= read -r line; do
        case $line in
            *"Failures: 0, Errors: 0"*" -- in "* | *"[INFO] Tests run: 0,"*) continue ;;
            *"[INFO] Building Grape"* | *"[INFO] Tests run:"*) ;;
            *"[INFO] BUILD "* | *"[INFO] Total time:"*) ;;
            *"[INFO]"* | *"Using incubator modules"* | *"using incubating module"* | *"SLF4J(W)"*) continue ;;
        esac
        printf '%s\n' "$line"
    done
    echo "Full log: $log. The output of each test is in its module's target/surefire-reports."
}
# A pipeline returns the status of its last command, so Maven's status is passed through descriptor 3.
exec 4>&1
status=$({ { "$mvn" -B "$@" 2>&1 3>&- 4>&-; echo $? >&3; } | tee "$log" | summarize >&4; } 3>&1)
exit "${status:-1}"
