# Builds a node image from a source checkout. From the repository root:
#
#   docker build -f deploy/Dockerfile -t grape .
#
# The test suite runs the archive, but does not build this image.
FROM eclipse-temurin:25-jdk AS build
WORKDIR /src
COPY . .
RUN ./mvnw -B -ntp -q package -Dmaven.test.skip=true -pl node/cli -am
RUN mkdir /opt/grape && tar -xzf "$(bin/bundle-runtime)" -C /opt/grape --strip-components=1

FROM debian:12-slim
# For health checks over HTTPS.
RUN apt-get update && apt-get install -y --no-install-recommends curl && rm -rf /var/lib/apt/lists/*
RUN useradd --system --create-home --uid 10001 grape && mkdir -p /var/lib/grape && chown grape /var/lib/grape
COPY --from=build /opt/grape /opt/grape
# Otherwise every new container would create the class cache.
RUN /opt/grape/bin/grape aot-cache
USER 10001
# The data is in grape-data below this directory. No variable says so, so that a node with Qdrant's storage path refuses to start.
WORKDIR /var/lib/grape
VOLUME /var/lib/grape
EXPOSE 9410/udp 6333/tcp 6334/tcp
# REST and gRPC listen on every interface, so set GRAPE_SERVER_API_KEY to a key of your choice. The UDP port stays on
# loopback unless the node is given an address, as in a cluster, and then it also needs TLS.
ENV PATH=/opt/grape/bin:$PATH GRAPE_HTTP_HOST=0.0.0.0
# The launcher sizes the heap and the threads from the container's limits.
ENTRYPOINT ["/opt/grape/bin/grape"]
CMD ["serve"]
