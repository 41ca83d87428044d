#!/bin/sh
# Runs the Maven in MAVEN_HOME or on PATH with JDK 25, whatever the default JDK is. Does not download Maven.
here=$(cd "$(dirname "$0")" && pwd)
. "$here/bin/find-jdk"
find_jdk || exit 69
if [ -n "${MAVEN_HOME:-}" ] && [ -x "$MAVEN_HOME/bin/mvn" ]; then
    mvn=$MAVEN_HOME/bin/mvn
else
    mvn=$(command -v mvn) || { echo "grape: Maven was not found. Install Maven 3.8.6 or later, or set MAVEN_HOME." >&2; exit 69; }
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
            *"Failures: 0, Errors: 0"*" -- in "*) continue ;;
            *"[INFO] Building Grape"* | *"[INFO] Tests run:"* | *"[INFO] Grape "*...*) ;;
            *"[INFO] BUILD "* | *"[INFO] Total time:"*) ;;
            *"[INFO]"* | *"Using incubator modules"* | *"SLF4J(W)"*) continue ;;
        esac
        printf '%s\n' "$line"
    done
    echo "Full log: $log. The output of each test is in its module's target/surefire-reports."
}
# A pipeline returns the status of its last command, so Maven's status is passed through descriptor 3.
exec 4>&1
status=$({ { "$mvn" -B "$@" 2>&1 3>&- 4>&-; echo $? >&3; } | tee "$log" | summarize >&4; } 3>&1)
exit "${status:-1}"
