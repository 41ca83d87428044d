# Builds an image of one node:  docker build -f deploy/Dockerfile -t grape .
# (No container engine was at hand where this was written: what it names is checked by a test, that it builds is not.)
FROM eclipse-temurin:25-jdk AS build
WORKDIR /src
COPY . .
RUN ./mvnw -q -B -ntp -DskipTests -pl simulation -am package && touch simulation/target/grape-built

# The JDK and not a JRE: the id map compiles code at run time.
FROM eclipse-temurin:25-jdk
RUN useradd --system --create-home --uid 10001 grape && mkdir -p /var/lib/grape && chown grape /var/lib/grape
WORKDIR /opt/grape
COPY --from=build --chown=root /src/bin bin
COPY --from=build --chown=root /src/simulation/target/lib lib
COPY --from=build --chown=root /src/simulation/target/grape-simulation-*.jar lib/
USER grape
VOLUME /var/lib/grape
EXPOSE 9410/udp 9410/tcp
ENV GRAPE_DATA_DIRECTORY=/var/lib/grape/data GRAPE_HTTP_HOST=0.0.0.0
# bin/jvm-flags is the launcher's list of what a JVM that runs Grape needs.
ENTRYPOINT ["/bin/sh", "-c", "exec java $(sed '/^#/d' bin/jvm-flags | tr '\\n' ' ') -Xms192m -Xmn128m -Xmx512m -XX:+UseSerialGC -XX:+ExitOnOutOfMemoryError -cp 'lib/*' io.grape.cli.GrapeCli \"$@\"", "grape"]
CMD ["serve"]
