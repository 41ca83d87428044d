package io.grape.benchmarks.queries;

import com.google.protobuf.Descriptors.FieldDescriptor;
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
import java.util.stream.Collectors;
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
        Call encode(RequestKind.Step step, String collection, UnaryOperator<String> fill) {
            String members = fill.apply(step.body().rest());
            return new Call(
                    step.endpoint(),
                    fill.apply(step.endpoint().route).replace(" C", " /collections/" + collection),
                    members.isEmpty()
                            ? new byte[0]
                            : TEMPLATES.writeValueAsBytes(TEMPLATES.readTree("{" + members + "}")));
        }

        @Override
        String payload(JsonNode payload) {
            return Trees.toJson(payload);
        }

        @Override
        long resultSize(Endpoint endpoint, byte[] response) {
            JsonNode tree = Trees.fromJson(response);
            return tree.findValues("id").size()
                    + tree.findValues("a").size()
                    + tree.findValues("ids").stream().mapToLong(JsonNode::size).sum()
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
        Call encode(RequestKind.Step step, String collection, UnaryOperator<String> fill) {
            Endpoint endpoint = step.endpoint();
            Message.Builder request =
                    endpoint.rpc.parseRequest(InputStream.nullInputStream()).newBuilderForType();
            try {
                TextFormat.merge(fill.apply(step.body().grpc()), request);
            } catch (TextFormat.ParseException e) {
                throw new IllegalStateException(step.toString(), e);
            }
            setIfDeclared(request, "collection_name", collection);
            setIfDeclared(request, "wait", true);
            return new Call(
                    endpoint, endpoint.rpc.getFullMethodName(), request.build().toByteArray());
        }

        private static void setIfDeclared(Message.Builder request, String name, Object value) {
            FieldDescriptor field = request.getDescriptorForType().findFieldByName(name);
            if (field != null) {
                request.setField(field, value);
            }
        }

        @Override
        String payload(JsonNode payload) {
            return payload.propertyStream()
                    .map(member -> "{key: '" + member.getKey() + "', value: " + value(member.getValue()) + "}")
                    .collect(Collectors.joining(", ", "[", "]"));
        }

        private String value(JsonNode value) {
            return switch (value.getNodeType()) {
                case OBJECT -> "{struct_value: {fields: " + payload(value) + "}}";
                case ARRAY ->
                    value.valueStream()
                            .map(this::value)
                            .collect(Collectors.joining(", ", "{list_value: {values: [", "]}}"));
                case STRING -> "{string_value: " + value + "}";
                case NUMBER -> (value.isIntegralNumber() ? "{integer_value: " : "{double_value: ") + value + "}";
                case BOOLEAN -> "{bool_value: " + value + "}";
                default -> "{null_value: NULL_VALUE}";
            };
        }

        @Override
        long resultSize(Endpoint endpoint, byte[] response) {
            return size("", endpoint.rpc.parseResponse(new ByteArrayInputStream(response)));
        }

        private static long size(String name, Object value) {
            return switch (value) {
                case Message _ when List.of("id", "a", "ids").contains(name) -> 1;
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

    /** Encodes a request, whose variables {@code fill} replaces. */
    abstract Call encode(RequestKind.Step step, String collection, UnaryOperator<String> fill);

    /** Returns a payload as the value of a member of a {@link Body}. */
    abstract String payload(JsonNode payload);

    /** Returns the number of points, pairs and groups in a response, plus any counts. */
    abstract long resultSize(Endpoint endpoint, byte[] response);
}
