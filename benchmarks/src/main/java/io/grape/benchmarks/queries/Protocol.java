package io.grape.benchmarks.queries;

import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.grape.benchmarks.harness.BenchCluster;
import io.grape.benchmarks.qdrant.ApiServer;
import io.grape.benchmarks.qdrant.Connection;
import io.grape.benchmarks.qdrant.GrpcConnection;
import io.grape.benchmarks.qdrant.HttpConnection;
import io.grape.model.json.Trees;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.util.List;
import java.util.function.UnaryOperator;
import tools.jackson.core.json.JsonReadFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** How a request is encoded and sent. */
enum Protocol {
    REST("REST") {
        @Override
        Connection connect(ApiServer server) {
            return new HttpConnection(server.rest(), BenchCluster.TIMEOUT);
        }

        @Override
        String target(Endpoint endpoint, String collection) {
            return endpoint.method + " /collections/" + collection + endpoint.route;
        }

        @Override
        byte[] encode(RequestKind kind, UnaryOperator<String> fill) {
            return TEMPLATES.writeValueAsBytes(TEMPLATES.readTree("{" + fill.apply(kind.rest) + "}"));
        }

        @Override
        long resultSize(Endpoint endpoint, byte[] response) {
            JsonNode tree = Trees.fromJson(response);
            return tree.findValues("id").size()
                    + tree.findValues("count").stream()
                            .mapToLong(JsonNode::asLong)
                            .sum();
        }
    },
    GRPC("gRPC") {
        @Override
        Connection connect(ApiServer server) {
            return new GrpcConnection(server.grpc(), BenchCluster.TIMEOUT);
        }

        @Override
        String target(Endpoint endpoint, String collection) {
            return endpoint.rpc.getFullMethodName();
        }

        @Override
        byte[] encode(RequestKind kind, UnaryOperator<String> fill) {
            Message.Builder request = kind.endpoint
                    .rpc
                    .parseRequest(InputStream.nullInputStream())
                    .newBuilderForType();
            try {
                TextFormat.merge(fill.apply("collection_name: $collection, " + kind.grpc), request);
            } catch (TextFormat.ParseException e) {
                throw new IllegalStateException(kind.label, e);
            }
            return request.build().toByteArray();
        }

        @Override
        long resultSize(Endpoint endpoint, byte[] response) {
            return size("", endpoint.rpc.parseResponse(new ByteArrayInputStream(response)));
        }

        private static long size(String name, Object value) {
            return switch (value) {
                case Message _ when name.equals("id") -> 1;
                case Message message ->
                    message.getAllFields().entrySet().stream()
                            .mapToLong(field -> size(field.getKey().getName(), field.getValue()))
                            .sum();
                case List<?> list ->
                    list.stream().mapToLong(element -> size(name, element)).sum();
                case Long count when name.equals("count") -> count;
                default -> 0;
            };
        }
    };

    private static final JsonMapper TEMPLATES = JsonMapper.builder()
            .enable(JsonReadFeature.ALLOW_UNQUOTED_PROPERTY_NAMES, JsonReadFeature.ALLOW_SINGLE_QUOTES)
            .build();

    final String label;

    Protocol(String label) {
        this.label = label;
    }

    abstract Connection connect(ApiServer server);

    /** Returns the target for {@link Connection#call}. */
    abstract String target(Endpoint endpoint, String collection);

    /** Encodes a request, whose variables {@code fill} replaces. */
    abstract byte[] encode(RequestKind kind, UnaryOperator<String> fill);

    /** Returns the number of points and groups in a response, plus any counts. */
    abstract long resultSize(Endpoint endpoint, byte[] response);
}
