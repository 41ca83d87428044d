package io.grape.model.log;

import static io.grape.platform.testing.TestScale.scaled;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.model.ModelException;
import io.grape.model.filter.Filter;
import io.grape.model.key.ShardKey;
import io.grape.model.update.Selector;
import io.grape.model.update.Update;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UpdateBatchesTest {
    /** The start of a body with one operation, which has neither a shard key nor a version. */
    private static final String ONE_OPERATION = "01 01 00 00";

    private final long seed = Long.getLong("grape.test.seed", 1);
    private final Random random = new Random(seed);
    private final RandomUpdates updates = new RandomUpdates(random);

    @Test
    void operationsSurviveEncodingAndHaveTheMeasuredSize() {
        for (int i = 0; i < scaled(1_000); i++) {
            List<Update> batch = updates.batch();
            byte[] body = UpdateBatches.encode(batch);

            assertThat(validate(body)).as("seed %d", seed).isEqualTo(batch);
            assertThat(LogDecoder.updates(body)).as("seed %d", seed).isEqualTo(batch);
            assertThat(UpdateBatches.sizeWithin(batch, Long.MAX_VALUE))
                    .as("seed %d", seed)
                    .isEqualTo(body.length);
            assertMalformed(Arrays.copyOf(body, random.nextInt(body.length)));
            assertMalformed(Arrays.copyOf(body, body.length + 1));
        }
    }

    @Test
    @Tag("fuzz")
    @Tag("extended")
    void applyReadsWhatTheLeaderAcceptedAndChecksOnlyStructure() {
        for (int i = 0; i < scaled(10_000); i++) {
            byte[] body = UpdateBatches.encode(updates.batch());
            for (int changes = random.nextInt(1, 3); changes > 0; changes--) {
                body[random.nextInt(body.length)] = (byte) random.nextInt(random.nextBoolean() ? 14 : 256);
            }
            Object committed = outcome(() -> LogDecoder.updates(body));
            if (outcome(() -> validate(body)) instanceof List<?> accepted) {
                assertThat(committed).as("seed %d, input %d", seed, i).isEqualTo(accepted);
            } else if (committed instanceof String error) {
                assertThat(error).as("seed %d, input %d", seed, i).containsAnyOf("do not parse", "invalid JSON");
            }
        }
    }

    @ParameterizedTest
    @CsvSource({
        "00 01 0007 01 00 00 01 0000c07f 00 00 0000, NaN",
        "00 01 0007 01 00 01 02 0000803f0000803f 0100000001000000 00 00 0000, repeats index",
        "00 01 0007 01 00 02 00 00 00 0000, multi-vector",
        "01 01 0007 00 00 0000, at least one vector",
        "02 01 06 00 00, slice total",
        "02 01 03 00 00, min_count",
        "02 01 07 00 08, number of steps",
        "02 01 07 01000161 0c 00 00, polygon ring",
        "02 01 07 01000161 05 0103000000000000f87f 000000, range bound",
        "07 0000 00, vector names",
        "08 0000 01000161 03000000000000f07f, increment",
        "09 0000 01000161 01 053165393939, payload number",
        "09 0000 01000161 01 0120, JSON lacks"
    })
    void valuesAreCheckedOnlyBeforeTheLog(String action, String error) {
        byte[] body = hex(ONE_OPERATION + action);

        assertThat(LogDecoder.updates(body)).hasSize(1);
        assertThatThrownBy(() -> validate(body)).hasMessageContaining(error);
    }

    @ParameterizedTest
    @CsvSource({
        "0b, tag of an operation",
        "02 02, 0 or 1",
        "02 00 8000, shortest form",
        "02 00 ffffffff07, each element",
        "02 00 ffffffff0f, below 2^31",
        "02 00 01 00 ffffffffffffffffff02, 64 bits",
        "02 00 01 01 0000000000000000 0700000000000000, high half",
        "02 01 05 03eda080, UTF-8",
        "00 01 0007 01 00 00 8080808004, more bytes",
        "00 01 0007 02 000000 000000 00 00 0000, ascending",
        "04 0000 025b5d, JSON object"
    })
    void brokenStructureIsAlwaysRejected(String action, String error) {
        byte[] body = hex(ONE_OPERATION + action);

        assertThatThrownBy(() -> LogDecoder.updates(body)).hasMessageContaining(error);
        assertThatThrownBy(() -> validate(body)).hasMessageContaining(error);
    }

    @Test
    void deepFilterAndHugeNumberAreRejected() {
        assertMalformed(hex(ONE_OPERATION + "02 01" + "02".repeat(100_000) + "0000"));
        assertMalformed(hex(ONE_OPERATION + "08 0000 01000161 04 808040" + "11".repeat(1 << 20)));
    }

    @Test
    void unpairedSurrogateIsNotReplaced() {
        Update delete = Update.delete(Selector.where(Filter.field("a").eq("\ud83d")));

        assertThatThrownBy(() -> UpdateBatches.encode(List.of(delete))).hasMessageContaining("surrogate");
    }

    @Test
    void exampleOfTheReferenceHasOneEncoding() {
        Update delete = Update.delete(Selector.ids(300));
        byte[] expected = hex("01 01 01 01 01 6b 01 05 02 00 01 00 ac 02");

        assertThat(UpdateBatches.encode(List.of(delete.ifVersion(5).shardKey(ShardKey.of("k")))))
                .isEqualTo(expected);
        assertThat(UpdateBatches.encode(
                        List.of(delete.shardKey(ShardKey.of("k")).ifVersion(5))))
                .isEqualTo(expected);
    }

    private static void assertMalformed(byte[] body) {
        assertThatThrownBy(() -> validate(body))
                .isInstanceOf(ModelException.class)
                .hasMessageContaining("do not parse");
    }

    private static List<Update> validate(byte[] body) {
        return UpdateBatches.decode(new UnsafeBuffer(body), new BatchHeap(BatchHeap.MIN_SHARE_BYTES));
    }

    private static Object outcome(Supplier<List<Update>> decoder) {
        try {
            return decoder.get();
        } catch (ModelException rejected) {
            return rejected.getMessage();
        }
    }

    private static byte[] hex(String text) {
        return HexFormat.of().parseHex(text.replace(" ", ""));
    }
}
