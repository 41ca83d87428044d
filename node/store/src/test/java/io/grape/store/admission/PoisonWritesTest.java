package io.grape.store.admission;

import static io.grape.model.filter.Filter.field;
import static io.grape.model.update.Selector.ids;
import static io.grape.model.update.Selector.where;
import static io.grape.store.admission.LeaderFixture.THREAD;
import static io.grape.store.admission.LeaderFixture.array;
import static io.grape.store.admission.LeaderFixture.deleteAny;
import static io.grape.store.admission.LeaderFixture.encode;
import static io.grape.store.admission.LeaderFixture.zigzag;
import static java.util.Collections.nCopies;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.model.PayloadPath;
import io.grape.model.Payloads;
import io.grape.model.Point;
import io.grape.model.filter.Bounds;
import io.grape.model.filter.Filter;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.update.Selector;
import io.grape.model.update.Update;
import io.grape.store.catalog.CatalogCost;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.node.ObjectNode;

/** Writes that would take minutes, or the whole heap, if they were applied naively. */
@Tag("extended")
class PoisonWritesTest {
    private LeaderFixture leader;

    @BeforeEach
    void open(@TempDir Path directory) {
        leader = new LeaderFixture(directory);
    }

    @AfterEach
    void close() {
        leader.close();
    }

    @Test
    void longTextThatAlmostMatchesEverywhereIsApplied() {
        leader.store(1, "{\"a\":\"" + "a".repeat(4_000_000) + "\"}");

        assertThat(leader.submit(Update.delete(where(field("a").text("a".repeat(999_998) + "ba")))))
                .isEqualTo("0");
        assertThat(leader.submit(Update.delete(where(field("a").text("a".repeat(1_000_000))))))
                .isEqualTo("1");
    }

    @Test
    void objectForEachOfTwoMillionElementsIsRejectedWithoutBeingBuilt() {
        leader.store(1, array(2_000_000, _ -> "0"));
        long before = THREAD.getCurrentThreadAllocatedBytes();

        assertThat(leader.submit(Update.setPayload(ids(1), Map.of()).at("a[]"))).isEqualTo("VALIDATION_FAILED");
        assertThat(THREAD.getCurrentThreadAllocatedBytes() - before).isLessThan(150L << 20);
    }

    @Test
    void equalityAndRangeConditionsAreNotCapped() {
        leader.store(1, array(500_000, _ -> "0"));

        assertThat(leader.submit(deleteAny(
                        9_999,
                        i -> i % 2 == 0 ? field("a").eq(i + 1) : field("a").gt(i))))
                .isEqualTo("0");
    }

    @Test
    void datetimeRangesAreNotCappedAndParseEachValueOnce() {
        leader.store(1, array(20_000, i -> "\"" + Instant.ofEpochSecond(-1 - i) + "\""));
        leader.store(2, "{\"a\":\"" + Instant.ofEpochSecond(500) + "\"}");
        leader.store(3, "{\"a\":[\"" + Instant.ofEpochSecond(900) + "\",0,\"x\",\"1960-01-01\"]}");
        byte[] deletes = encode(IntStream.range(0, 1_000)
                .mapToObj(i -> Update.delete(where(new Filter.DatetimeRange(
                        PayloadPath.parse("a"),
                        new Bounds<>(null, Instant.ofEpochSecond(i), Instant.ofEpochSecond(i + 1), null)))))
                .toList());
        long before = THREAD.getCurrentThreadAllocatedBytes();

        assertThat(leader.submit(deletes)).isEqualTo("2");
        // Parsing allocates, so a scan for each range would take gigabytes.
        assertThat(THREAD.getCurrentThreadAllocatedBytes() - before).isLessThan(500L << 20);
    }

    @Test
    void expensiveConditionsAreCappedBeforeTheLog() {
        Filter text = field("a").text("x");
        assertThat(leader.submit(deleteAny(32, _ -> text))).isEqualTo("0");

        assertThat(List.of(
                        deleteAny(33, _ -> text),
                        deleteAny(257, i -> field("a[].b").gt(i)),
                        deleteAny(257, _ -> Filter.not(field("a").startsWith("x"))),
                        deleteAny(129, i -> field("a").nested(field("b").eq(i))),
                        deleteAny(65, _ -> field("a[]").gt(Instant.EPOCH)),
                        deleteAny(1, _ -> field("a").phrase("a-".repeat(300))),
                        deleteAny(1, _ -> zigzag(2_000)),
                        Update.deletePayload(ids(1), nCopies(257, "a[].b").toArray(String[]::new)),
                        Update.upsert(nCopies(33, Point.of(1))).condition(text)))
                .allSatisfy(update -> assertThat(leader.submit(update))
                        .startsWith("refused WRITE_TOO_EXPENSIVE")
                        .contains("maximum is 256"));
        assertThat(leader.submit(encode(nCopies(33, Update.delete(where(text))))))
                .startsWith("refused");
        assertThat(leader.submit(Update.upsert(nCopies(6_000, Point.of(1)))
                        .condition(Filter.anyOf(nCopies(9_000, Filter.hasId(1))))))
                .contains("list fewer points");
    }

    @Test
    void conditionsThatAreTestedInTurnAreCappedBeforeTheLog() {
        leader.store(1, "{\"a\":7}");
        List<Filter> equalities = IntStream.range(0, 10_001)
                .<Filter>mapToObj(i -> field("a").eq(i))
                .toList();

        assertThat(List.<Update>of(
                        Update.delete(where(new Filter.AtLeast(2, equalities))),
                        deleteAny(10_001, i -> field("a" + i).eq(1)),
                        deleteAny(5_001, i -> Filter.not(equalities.get(i)))))
                .allSatisfy(update -> assertThat(leader.submit(update))
                        .startsWith("refused WRITE_TOO_EXPENSIVE")
                        .contains("conditions in turn"));
        assertThat(leader.submit(Update.delete(where(new Filter.AtLeast(1, equalities)))))
                .isEqualTo("1");
    }

    @Test
    void conditionsOnDifferentPointsDoNotAddUp() {
        assertThat(leader.submit(encode(IntStream.range(0, 100)
                        .mapToObj(id -> Update.upsert(Point.of(id).vector("payload", 1))
                                .condition(field("a").text("x")))
                        .toList())))
                .isEqualTo("100");
    }

    @Test
    void treeThatWouldFillTheHeapIsRefusedBeforeItIsBuilt() {
        byte[] emptyPoints = encode(List.of(Update.upsert(nCopies(1_000_000, Point.of(1)))));
        ObjectNode payload = Payloads.empty();
        Update overwrite = new Update.OverwritePayload(ids(1), payload);
        payload.putArray("a").addAll(nCopies(1_000_000, Payloads.empty()));

        for (byte[] body : List.of(emptyPoints, encode(List.of(overwrite)))) {
            assertThat(leader.submit(body))
                    .startsWith("refused WRITE_TOO_EXPENSIVE")
                    .contains("heap");
        }
    }

    @Test
    void deleteOfAMillionIdsIsRefusedOnASmallHeap() {
        long[] million = IntStream.range(0, 1_000_000).asLongStream().toArray();

        assertThat(leader.submit(Update.delete(ids(million))))
                .startsWith("refused WRITE_TOO_EXPENSIVE")
                .contains("send fewer points, ids or values");
    }

    @Test
    void rewritingIsBounded() {
        leader.store(1, "{\"a\":\"" + "a".repeat(1 << 20) + "\"}");
        byte[] increments = encode(nCopies(70, Update.increment(ids(1), "n", 1)));

        assertThat(leader.submit(increments)).isEqualTo("WRITE_TOO_EXPENSIVE");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void exhaustedBudgetIsReportedWhateverTheOrderOfTheRows(boolean isReversed) {
        IntStream.range(0, 200)
                .map(i -> isReversed ? 199 - i : i)
                .forEach(id -> leader.store(id, id == 0 ? "{\"n\":true}" : "{}"));
        Selector all = where(Filter.all());

        assertThat(leader.submit(encode(List.of(
                        Update.increment(all, "n", 1),
                        Update.overwritePayload(all, Map.of("a", "a".repeat(1 << 20)))))))
                .isEqualTo("WRITE_TOO_EXPENSIVE");
    }

    @Test
    void catalogCannotGrowWithoutBound() {
        CollectionSchema large = CollectionSchema.empty().metadata(Payloads.parse(array(60_000, _ -> "0")));

        assertThat(leader.create("first", large)).isEqualTo("2");
        assertThat(leader.create("second", large)).isEqualTo("COLLECTION_LIMIT");
        assertThatThrownBy(() -> CatalogCost.checkChanges(512, 1 << 20)).hasMessageContaining("is 32");
    }
}
