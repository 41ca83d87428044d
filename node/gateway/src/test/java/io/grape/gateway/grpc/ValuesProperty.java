package io.grape.gateway.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.InvalidProtocolBufferException;
import io.grape.model.Payloads;
import io.qdrant.client.ValueFactory;
import io.qdrant.client.grpc.JsonWithInt.Struct;
import io.qdrant.client.grpc.JsonWithInt.Value;
import java.math.BigInteger;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Compares the encoder with protobuf's builders, at lengths around those at which a length needs another byte. */
class ValuesProperty {
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;
    private static final int[] LENGTHS = {0, 1, 60, 120, 16_370};

    private final long seed = Long.getLong("grape.test.seed", 1);
    private final Random random = new Random(seed);

    @Test
    void payloadDecodesToTheValuesThatTheBuildersGive() throws InvalidProtocolBufferException {
        for (int i = 0; i < 500; i++) {
            ObjectNode payload = object(3);
            Value expected = built(payload);
            for (ObjectNode form : new ObjectNode[] {payload, Payloads.lazy(Payloads.toBytes(payload))}) {
                assertThat(Struct.parseFrom(
                                Values.entries(Struct.FIELDS_FIELD_NUMBER, form).toByteString()))
                        .as("seed %d, payload %d", seed, i)
                        .isEqualTo(expected.getStructValue());
            }
            assertThat(Values.fromJson(payload))
                    .as("seed %d, payload %d", seed, i)
                    .isEqualTo(expected);
        }
    }

    private static Value built(JsonNode node) {
        return switch (node.getNodeType()) {
            case OBJECT ->
                ValueFactory.value(node.propertyStream()
                        .collect(Collectors.toMap(member -> member.getKey(), member -> built(member.getValue()))));
            case ARRAY ->
                ValueFactory.list(node.valueStream().map(ValuesProperty::built).toList());
            case STRING -> ValueFactory.value(node.stringValue());
            case BOOLEAN -> ValueFactory.value(node.booleanValue());
            case NUMBER ->
                node.isLong()
                        ? ValueFactory.value(node.longValue())
                        : ValueFactory.value(node.numberValue().doubleValue());
            default -> ValueFactory.nullValue();
        };
    }

    private ObjectNode object(int depth) {
        ObjectNode object = NODES.objectNode();
        for (int left = random.nextInt(5); left > 0; left--) {
            object.set("é".repeat(random.nextInt(70)), value(depth));
        }
        return object;
    }

    private JsonNode value(int depth) {
        return switch (random.nextInt(depth == 0 ? 6 : 8)) {
            case 0 ->
                NODES.stringNode("a".repeat(LENGTHS[random.nextInt(LENGTHS.length)] + random.nextInt(16))
                        + "🍇".repeat(random.nextInt(2)));
            case 1 -> NODES.numberNode(random.nextLong() >> random.nextInt(Long.SIZE));
            case 2 -> NODES.numberNode(random.nextGaussian());
            case 3 -> NODES.numberNode(BigInteger.ONE.shiftLeft(63).add(BigInteger.valueOf(random.nextInt(100))));
            case 4 -> NODES.booleanNode(random.nextBoolean());
            case 5 -> NODES.nullNode();
            case 6 -> object(depth - 1);
            default -> {
                ArrayNode array = NODES.arrayNode();
                random.ints(random.nextInt(4)).forEach(_ -> array.add(value(depth - 1)));
                yield array;
            }
        };
    }
}
