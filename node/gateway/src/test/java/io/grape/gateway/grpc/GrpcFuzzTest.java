package io.grape.gateway.grpc;

import static io.grape.platform.testing.TestScale.scaled;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.grape.gateway.TestCluster;
import io.grpc.Status;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Mutates the calls of {@code exchanges.txt}, guided by the descriptors, and also damages their bytes. */
@Tag("fuzz")
@Tag("slow")
class GrpcFuzzTest {
    private static final long SEED = Long.getLong("grape.test.seed", 1);
    private static final int MUTANTS_PER_CALL = scaled(10);
    private static final List<Long> INTEGERS =
            List.of(0L, 1L, 2L, 3L, -1L, 70_000L, (long) Integer.MAX_VALUE, Long.MAX_VALUE, Long.MIN_VALUE);
    private static final List<Double> FLOATS =
            List.of(0.0, 0.5, -1.0, 3e38, 1e-44, 1e308, Double.NaN, Double.NEGATIVE_INFINITY);
    private static final List<String> STRINGS = List.of(
            "",
            "n",
            "s",
            "m",
            "tag",
            "list[].x",
            "a[",
            "$score",
            "\0%s",
            "size",
            "qdrant/bm25",
            "2024-01-01",
            "語".repeat(3000));

    private final Random random = new Random(SEED);

    @Test
    void noRequestCausesAServerError(@TempDir Path directory) throws IOException {
        Map<Status.Code, Integer> counts = new TreeMap<>();
        try (TestCluster cluster = TestCluster.start(directory, 1, false);
                TextClient client = new TextClient(cluster.gateway(0))) {
            for (Exchange exchange : Exchange.load("fuzz")) {
                client.status(exchange.rpc(), exchange.request().toByteArray());
                for (int i = 0; i < MUTANTS_PER_CALL && isSafeToMutate(exchange); i++) {
                    Message mutant = mutate(exchange.request(), 0);
                    byte[] bytes = mutant.toByteArray();
                    if (bytes.length > 0 && i % 5 == 0) {
                        bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
                    }
                    Status status = client.status(exchange.rpc(), bytes);
                    assertThat(status.getCode())
                            .as(() ->
                                    "seed " + SEED + ": " + status + " for " + new Exchange(exchange.rpc(), mutant, ""))
                            .isNotIn(
                                    Status.Code.INTERNAL,
                                    Status.Code.UNKNOWN,
                                    Status.Code.UNAVAILABLE,
                                    Status.Code.CANCELLED);
                    assertThat(status.toString())
                            .as("record text, seed " + SEED)
                            .doesNotContainPattern("[A-Z]\\w+\\[\\w+=");
                    counts.merge(status.getCode(), 1, Integer::sum);
                }
            }
        }
        assertThat(counts.get(Status.Code.OK))
                .as("accepted mutants among %s", counts)
                .isGreaterThan(10 * MUTANTS_PER_CALL);
    }

    /** A rejected definition could become valid and replace the schema that the later calls need. */
    private static boolean isSafeToMutate(Exchange exchange) {
        return !exchange.rpc().name().endsWith("/Create")
                || !exchange.expected().startsWith("INVALID");
    }

    private Message mutate(Message message, int depth) {
        List<FieldDescriptor> present = message.getAllFields().keySet().stream()
                .filter(field -> !field.getName().equals("collection_name"))
                .toList();
        List<FieldDescriptor> fields = present.isEmpty() || random.nextInt(3) == 0
                ? message.getDescriptorForType().getFields()
                : present;
        if (fields.isEmpty() || depth > 10) {
            return message;
        }
        FieldDescriptor field = pick(fields);
        Message.Builder builder = message.toBuilder();
        if (random.nextInt(12) == 0) {
            builder.clearField(field);
        } else if (!field.isRepeated()) {
            builder.setField(field, value(field, message.getField(field), depth));
        } else if (present.contains(field) && random.nextInt(4) > 0) {
            int index = random.nextInt(message.getRepeatedFieldCount(field));
            builder.setRepeatedField(field, index, value(field, message.getRepeatedField(field, index), depth));
        } else {
            Object empty = field.getType() == FieldDescriptor.Type.MESSAGE
                    ? builder.newBuilderForField(field).build()
                    : null;
            builder.addRepeatedField(field, value(field, empty, depth));
        }
        return builder.build();
    }

    private Object value(FieldDescriptor field, Object old, int depth) {
        return switch (field.getJavaType()) {
            case INT -> pick(INTEGERS).intValue();
            case LONG -> pick(INTEGERS);
            case FLOAT -> pick(FLOATS).floatValue();
            case DOUBLE -> pick(FLOATS);
            case BOOLEAN -> random.nextBoolean();
            case STRING, BYTE_STRING -> pick(STRINGS);
            case ENUM ->
                field.getEnumType()
                        .findValueByNumberCreatingIfUnknown(
                                random.nextInt(field.getEnumType().getValues().size() + 1));
            case MESSAGE -> mutate((Message) old, depth + 1);
        };
    }

    private <T> T pick(List<T> values) {
        return values.get(random.nextInt(values.size()));
    }
}
