package io.grape.vectors;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.grape.platform.CachedPages;
import io.grape.platform.RowHash;
import io.grape.vectors.model.Column;
import io.grape.vectors.model.Metric;
import io.grape.vectors.model.Row;
import io.grape.vectors.search.Hits;
import io.grape.vectors.search.RowFilter;
import io.grape.vectors.search.SearchParameters;
import io.grape.vectors.search.SearchStrategy;
import io.grape.vectors.search.StoreView;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.roaringbitmap.RoaringBitmap;

/** Counts what a thread reads from the disk when vectors and payloads are not in memory. */
@Tag("extended")
@EnabledOnOs(OS.LINUX)
class EvictedReadsTest {
    private static final int ROWS = 20_000;
    private static final int DIMENSION = 768;
    private static final int PAYLOAD_BYTES = 1_500;
    private static final int K = 10;
    private static final int QUERIES = 10;
    private static final int MAX_REQUEST_KIB = 400;
    private static final int PAGE_KIB = 4;

    /** Every row whose number is a multiple of this has the same vector. */
    private static final int COPY_INTERVAL = 500;

    /** Rows at the end that have one vector, and of which only the oldest is live. */
    private static final int DELETED_COPIES = 400;

    private static final Column COLUMN = Column.dense(0, DIMENSION, Metric.COSINE);
    private static final float[][] AXES = IntStream.range(0, 24)
            .mapToObj(axis -> TestVectors.random(new Random(RowHash.mix(axis)), DIMENSION))
            .toArray(float[][]::new);

    @TempDir
    static Path directory;

    private static IndexedStore store;
    private static StoreView view;

    private record Reads(long kib, long faults) {
        static Reads ofThread() throws IOException {
            String io = Files.readString(Path.of("/proc/thread-self/io"));
            String stat = Files.readString(Path.of("/proc/thread-self/stat"));
            return new Reads(
                    Long.parseLong(io.replaceAll("(?s).*\\nread_bytes: (\\d+).*", "$1")) >> 10,
                    Long.parseLong(stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1)[9]));
        }

        static Reads of(Runnable action) throws IOException {
            Reads before = ofThread();
            action.run();
            Reads after = ofThread();
            return new Reads(after.kib - before.kib, after.faults - before.faults);
        }
    }

    @BeforeAll
    static void load() throws IOException {
        assumeTrue(Files.exists(Path.of("/proc/thread-self/io")));
        store = IndexedStore.open(directory, List.of(COLUMN));
        for (int id = 0; id < ROWS + DELETED_COPIES; id++) {
            put(id, id >= ROWS ? ROWS : id % COPY_INTERVAL == 0 ? 0 : id);
        }
        store.drain();
        IntStream.range(ROWS + 1, ROWS + DELETED_COPIES)
                .forEach(id -> store.points().delete(RowHash.mix(id), id));
        store.points().publish();
        view = store.points().newView().begin();
        evict();
        assumeTrue(
                Reads.of(() -> view.read(ROWS / 2, new Row())).kib() > 0, "the file system keeps its files in memory");
    }

    @AfterAll
    static void close() {
        if (view != null) {
            view.close();
            store.close();
        }
    }

    @ParameterizedTest
    @CsvSource({"1, GRAPH", "7, QUANTIZED_SCAN"})
    void topTenWithPayloadsReadsLittle(int matchInterval, SearchStrategy strategy) throws IOException {
        RoaringBitmap matches = RoaringBitmap.bitmapOf(
                IntStream.range(0, ROWS).filter(row -> row % matchInterval == 0).toArray());
        SearchParameters parameters = new SearchParameters().filter(matchInterval == 1 ? null : RowFilter.of(matches));
        for (int query = 1; query <= QUERIES; query++) {
            float[] vector = vector(-query);
            List<Integer> exact = search(vector, parameters.exact(true));
            assertThat(view.search(COLUMN, vector, K, parameters.exact(false)).strategy())
                    .isEqualTo(strategy);
            evict();
            Reads reads = Reads.of(() -> assertThat(search(vector, parameters))
                    .doesNotHaveDuplicates()
                    .filteredOn(exact::contains)
                    .hasSizeGreaterThan(7));
            assertThat(reads.kib()).isPositive().isLessThanOrEqualTo(MAX_REQUEST_KIB);
            assertThat(reads.faults())
                    .as("pages that were not requested in a batch")
                    .isLessThan(reads.kib() / PAGE_KIB / 3);
        }
    }

    @Test
    void prefetchedValuesNeedNoFurtherRead() throws IOException {
        int[] rows = new Random(1).ints(100, 0, ROWS).toArray();
        evict();
        IntStream.of(rows)
                .forEach(row -> assertThat(view.prefetch(row, Row.ALL_VALUES)).isTrue());

        assertThat(Reads.of(() -> IntStream.of(rows).forEach(row -> view.read(row, new Row())))
                        .kib())
                .isZero();
        assertThat(IntStream.of(rows).allMatch(row -> view.prefetch(row, Row.ALL_VALUES)))
                .as("cached rows end the prefetching")
                .isFalse();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, ROWS})
    void searchAmongCopiesReadsOnlyThose(int original) throws IOException {
        List<Integer> exact = search(vector(original), new SearchParameters().exact(true));
        evict();
        Reads reads = Reads.of(() ->
                assertThat(search(vector(original), new SearchParameters())).isEqualTo(exact));
        assertThat(reads.kib()).isLessThan(ROWS / 20 * COLUMN.vectorBytes() >> 10);
    }

    @ParameterizedTest
    @CsvSource({"-1, 1", "-1, 4", "0, 1"})
    void scanReadsAheadInItsColumnOnly(int columnId, int step) throws IOException {
        Row target = new Row();
        evict();
        Reads reads =
                Reads.of(() -> IntStream.range(0, ROWS / step).forEach(i -> view.read(i * step, columnId, target)));
        assertThat(reads.faults()).isLessThan(reads.kib() / PAGE_KIB / 8);
        assertThat(reads.kib()).isLessThan(ROWS * 11L / 10 * target.length(columnId) >> 10);
    }

    @Test
    void scanInRandomOrderReadsPayloadsInBlocks() throws IOException {
        Row target = new Row();
        evict();
        Reads reads =
                Reads.of(() -> new Random(1).ints(ROWS, 0, ROWS).forEach(row -> view.read(row, Row.PAYLOAD, target)));

        assertThat(reads.faults()).isLessThan(reads.kib() / PAGE_KIB / 8);
    }

    @Test
    void overwritesAndDeletesReadNoOldValue() throws IOException {
        evict();
        put(1, 2 * ROWS); // Loads the pages at the end of the files.
        long payloadBytes = CachedPages.bytes(directory, "payload-");
        Reads reads = Reads.of(() ->
                IntStream.range(1, 21).forEach(i -> store.points().delete(RowHash.mix(i * 991L), i * 991L)));
        assertThat(reads.kib()).as("one page of checksums each").isLessThanOrEqualTo(20 * PAGE_KIB);
        assertThat(CachedPages.bytes(directory, "payload-")).isLessThanOrEqualTo(payloadBytes);

        reads = Reads.of(() -> IntStream.range(1, 21).forEach(i -> put(i * 997, 2 * ROWS + i)));
        assertThat(reads.kib()).isLessThanOrEqualTo(MAX_REQUEST_KIB);
    }

    private static List<Integer> search(float[] query, SearchParameters parameters) {
        Hits hits = view.search(COLUMN, query, K, parameters);
        List<Integer> rows =
                IntStream.range(0, hits.count()).mapToObj(hits::row).toList();
        rows.forEach(row -> view.prefetch(row, Row.PAYLOAD));
        rows.forEach(row -> view.read(row, Row.PAYLOAD, new Row()));
        return rows;
    }

    private static void evict() throws IOException {
        TestStores.checkpoint(store.points(), 1);
        // Some hosts reclaim idle pages even when memory is free.
        IntStream.range(0, ROWS).forEach(view::idLow);
        CachedPages.unmapAndEvict(directory, "segment-");
        CachedPages.unmapAndEvict(directory, "payload-");
    }

    private static void put(int id, int seed) {
        TestStores.upsert(
                store.points(),
                RowHash.mix(id),
                id,
                1,
                TestVectors.buffer(vector(seed)),
                0,
                new UnsafeBuffer(new byte[PAYLOAD_BYTES]),
                0,
                PAYLOAD_BYTES);
    }

    private static float[] vector(int seed) {
        SplittableRandom random = new SplittableRandom(seed);
        float[] vector = new float[DIMENSION];
        for (float[] axis : AXES) {
            float coordinate = (float) random.nextGaussian();
            for (int i = 0; i < DIMENSION; i++) {
                vector[i] += coordinate * axis[i];
            }
        }
        return vector;
    }
}
