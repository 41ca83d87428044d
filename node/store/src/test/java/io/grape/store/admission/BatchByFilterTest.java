package io.grape.store.admission;

import static io.grape.model.filter.Filter.field;
import static io.grape.model.update.Selector.ids;
import static io.grape.model.update.Selector.where;
import static io.grape.store.admission.LeaderFixture.THREAD;
import static io.grape.store.admission.LeaderFixture.encode;
import static org.assertj.core.api.Assertions.assertThat;

import io.grape.model.Point;
import io.grape.model.filter.Filter;
import io.grape.model.update.Update;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Batches in which many operations select their points by filter. */
@Tag("extended")
class BatchByFilterTest {
    private static final int IDS = 6;

    @Test
    void oneOperationPerDocumentDoesNotTestEveryFilterOnEveryPoint(@TempDir Path directory) {
        int documents = 3_000;
        try (LeaderFixture leader = new LeaderFixture(directory)) {
            IntStream.range(0, documents).forEach(id -> leader.store(id, "{\"tenant\":1,\"document\":" + id + "}"));
            byte[] batch = encode(IntStream.range(0, documents)
                    .mapToObj(id -> field("tenant").eq(1).and(field("document").eq(id)))
                    .map(filter -> Update.setPayload(where(filter), Map.of("seen", true)))
                    .toList());
            long before = THREAD.getCurrentThreadAllocatedBytes();

            assertThat(leader.submit(batch)).isEqualTo("3000");
            // Each test of a filter allocates, so all pairs would take gigabytes.
            assertThat(THREAD.getCurrentThreadAllocatedBytes() - before).isLessThan(500L << 20);
        }
    }

    @Test
    void batchSelectsThePointsThatItsOperationsSelectOneByOne(@TempDir Path first, @TempDir Path second) {
        try (LeaderFixture batched = new LeaderFixture(first);
                LeaderFixture separate = new LeaderFixture(second)) {
            for (int seed = 0; seed < 40; seed++) {
                Random random = new Random(seed);
                List<Update> operations =
                        Stream.generate(() -> operation(random)).limit(60).toList();
                int changes = operations.stream()
                        .map(separate::submit)
                        .mapToInt(Integer::parseInt)
                        .sum();

                assertThat(batched.submit(encode(operations)))
                        .as("seed %d", seed)
                        .isEqualTo(String.valueOf(changes));
            }
        }
    }

    static Update operation(Random random) {
        return switch (random.nextInt(12)) {
            case 0, 1 -> Update.upsert(Point.of(random.nextInt(IDS)));
            case 2 -> Update.delete(random.nextBoolean() ? ids(random.nextInt(IDS)) : where(filter(random)));
            default -> Update.setPayload(where(filter(random)), Map.of(key(random), value(random)));
        };
    }

    private static Filter filter(Random random) {
        return switch (random.nextInt(8)) {
            case 0 -> Filter.hasId(random.nextInt(IDS));
            case 1 -> Filter.not(filter(random));
            case 2 -> filter(random).and(filter(random));
            case 3 -> field(key(random)).in(List.of(String.valueOf(random.nextInt(3))));
            case 4 -> field(key(random) + "[]").eq(random.nextInt(3));
            default -> field(key(random)).eq(random.nextInt(3));
        };
    }

    private static String key(Random random) {
        return "k" + random.nextInt(random.nextBoolean() ? 2 : 12);
    }

    private static Object value(Random random) {
        return switch (random.nextInt(4)) {
            case 0 -> String.valueOf(random.nextInt(3));
            case 1 -> random.ints(random.nextInt(11), 0, 5).boxed().toList();
            default -> random.nextInt(3);
        };
    }
}
