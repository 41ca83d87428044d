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
exec "$mvn" "$@"
