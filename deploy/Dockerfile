# Builds a node image from the distribution archive. From the repository root:
#
#   ./mvnw package -DskipTests -pl node/cli -am
#   docker build -f deploy/Dockerfile -t grape .
#
# The test suite runs the archive, but does not build this image.
FROM eclipse-temurin:25-jdk AS unpack
COPY node/cli/target/grape-*.tar.gz /tmp/grape.tar.gz
RUN mkdir /opt/grape && tar -xzf /tmp/grape.tar.gz -C /opt/grape --strip-components=1 --no-same-owner

# Chronicle Map uses the jdk.compiler module, so a JRE is not enough.
FROM eclipse-temurin:25-jdk
# For health checks over HTTPS.
RUN apt-get update && apt-get install -y --no-install-recommends curl && rm -rf /var/lib/apt/lists/*
RUN useradd --system --create-home --uid 10001 grape && mkdir -p /var/lib/grape && chown grape /var/lib/grape
COPY --from=unpack /opt/grape /opt/grape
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
