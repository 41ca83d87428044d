package io.grape.engine.index;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.codecs.FeatureVersion;
import io.grape.model.PayloadPath;
import io.grape.model.filter.Filter;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.IndexType;
import io.grape.model.schema.PayloadIndex;
import io.grape.model.where.WhereParser;
import io.grape.platform.testing.SeededTest;
import io.grape.vectors.model.DamagedPointException;
import io.grape.vectors.search.StoreView;
import io.grape.vectors.search.WorkMeter;
import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StoreIndexTest {
    private static final int POINTS = 5000;
    private static final Filter TAGGED = WhereParser.parse("tag = 't1' and n >= 1000");
    private static final PayloadPath N = PayloadPath.parse("n");

    private IndexFixture fixture;

    @BeforeEach
    void load(@TempDir Path directory) {
        fixture = new IndexFixture(
                directory,
                IndexFixture.BASE_SCHEMA.withIndex("tag", IndexType.KEYWORD).withIndex("n", IndexType.INTEGER));
        append(0, POINTS);
    }

    @AfterEach
    void close() {
        fixture.close();
    }

    @Test
    void readsGiveTheSameAnswersBeforeAndAfterIndexing() {
        assertThat(fixture.index.pendingRows()).isEqualTo(POINTS);
        assertThat(fixture.<Long>search(searcher -> searcher.select(TAGGED).estimate()))
                .isBetween(500L, 2000L);
        assertAnswers();
        fixture.task.run();
        assertIndexed();
        assertAnswers();
    }

    @Test
    void pauseAfterALoadLeavesOneSegmentHoweverItWasBatched() throws IOException {
        for (int rows : new int[] {4000, 800, 200}) {
            fixture.task.indexBatch(rows);
        }
        fixture.task.run();
        assertThat(segments()).isEqualTo(3);

        pause();

        assertThat(segments()).isEqualTo(1);
        assertIndexed();
        assertAnswers();
    }

    @Test
    void pauseAfterAFewWritesMergesOnlyTheirSegments() throws IOException {
        fixture.task.indexBatch(POINTS / 2);
        fixture.task.indexBatch(POINTS / 2);
        pause();
        append(POINTS, POINTS + 80);
        for (int batch = 0; batch < 8; batch++) {
            fixture.task.indexBatch(10);
        }
        assertThat(segments()).isEqualTo(9);

        pause();

        assertThat(segments()).isEqualTo(2);
    }

    @Test
    void restartKeepsTheDocumentsOfUnchangedRows() throws IOException {
        fixture.checkpoint();
        fixture.store.setPayload(IndexFixture.row(1001, "{}"));
        append(POINTS, POINTS + 10);
        fixture.task.run();
        fixture.close();
        fixture.open();
        fixture.task.indexBatch(0);
        assertThat(fixture.index.pendingRows()).isEqualTo(1);
        assertAnswers();
    }

    @Test
    void filterAfterACrashWaitsForTheIndexToOpen() throws IOException {
        fixture.checkpoint();
        commitIndexAndCrash();
        fixture.open();
        WorkMeter indexingThread = _ -> {
            if (fixture.index.isOpening()) {
                fixture.task.run();
            }
        };
        try (StoreView view = fixture.store.newView().begin();
                PayloadSearcher searcher = fixture.index.searcher(view, fixture.schema, indexingThread)) {
            assertThat(searcher.select(TAGGED).indexes()).containsExactlyInAnyOrder("tag", "n");
        }
    }

    @Test
    void filterAfterACrashReadsPayloadsIfTheIndexStaysClosed() throws IOException {
        fixture.checkpoint();
        commitIndexAndCrash();
        fixture.open();
        assertAnswers();
    }

    @Test
    void recoveryAfterACrashTouchesNoPayload() throws IOException {
        fixture.checkpoint();
        commitIndexAndCrash();
        try (var file = new RandomAccessFile(
                fixture.store.directory().resolve("payload-0").toFile(), "rw")) {
            file.seek(64);
            file.write(new byte[10_000]);
        }
        fixture.open();
        assertThat(fixture.index.isOpening()).isTrue();
        fixture.task.run();
        assertThat(fixture.index.isOpening()).isFalse();
        assertThat(fixture.corruptions).isEmpty();
        assertThat(fixture.task.rowsRead()).isZero();
        assertThat(fixture.index.pendingRows()).isZero();
    }

    @Test
    @Tag("extended")
    void crashJustAfterALongBuildKeepsTheIndex() {
        append(POINTS, IndexTask.BATCH_ROWS + 1);
        fixture.checkpoint();
        while (!fixture.task.isBuilt()) {
            fixture.task.run();
        }
        fixture.index.discard();
        fixture.store.close();
        fixture.open();
        fixture.task.run();
        assertThat(fixture.task.rowsRead()).isZero();
    }

    @Test
    void crashInThePauseAfterALoadKeepsTheIndex() {
        fixture.checkpoint();
        while (!fixture.task.isBuilt()) {
            fixture.task.run();
        }
        pause();
        fixture.index.discard();
        fixture.store.close();
        fixture.open();
        fixture.task.run();
        assertThat(fixture.task.rowsRead()).isZero();
    }

    @Test
    void cleanRestartReadsNoPayload() {
        fixture.task.run();
        for (int restart = 0; restart < 2; restart++) {
            restartCleanly();
            fixture.task.run();
            assertThat(fixture.task.rowsRead()).isZero();
            assertIndexed();
            assertAnswers();
        }
    }

    @Test
    void cleanRestartReadsOnlyTheRowsThatChangedJustBeforeAndAfterIt() {
        fixture.store.setPayload(IndexFixture.row(1001, "{}"));
        fixture.store.setPayload(IndexFixture.row(1005, "{}"));
        fixture.store.publish();
        fixture.task.run();
        append(1001, 1002);
        restartCleanly();
        append(1005, 1006);
        fixture.task.run();
        assertThat(fixture.task.rowsRead()).isEqualTo(2);
        assertIndexed();
        assertAnswers();
    }

    @Test
    void crashBackToTheStateOfACleanShutdownReadsOnlyTheRowThatWasRolledBack() {
        fixture.task.run();
        restartCleanly();
        fixture.store.setPayload(IndexFixture.row(1001, "{}"));
        fixture.store.publish();
        commitIndexAndCrash();
        fixture.open();
        fixture.task.run();
        assertThat(fixture.task.rowsRead()).isOne();
        assertIndexed();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1000})
    void cleanRestartCompletesASchemaChange(int replacedDocuments) throws IOException {
        fixture.task.run();
        fixture.define(fixture.schema.withIndex("n", IndexType.FLOAT));
        if (replacedDocuments > 0) {
            fixture.task.indexBatch(replacedDocuments);
        }
        restartCleanly();
        fixture.task.run();
        assertIndexed();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void damagedIndexGivesRightAnswersAndIsRebuilt(boolean restart) throws IOException {
        fixture.checkpoint();
        fixture.task.run();
        if (restart) {
            fixture.close();
            fixture.open();
        }
        for (var path : fixture.indexDirectory.toFile().listFiles()) {
            try (RandomAccessFile file = new RandomAccessFile(path, "rw")) {
                for (long position = 100; position < file.length(); position += 400) {
                    file.seek(position);
                    file.write(0x55);
                }
            }
        }
        assertAnswers();
        assertThat(fixture.index.pendingRows()).isEqualTo(POINTS);
        fixture.task.run();
        fixture.task.run();
        assertIndexed();
    }

    @SeededTest(cases = 4)
    void bitsThatFlipAfterTheirBlocksWereUsedChangeNoAnswer(long seed) throws IOException {
        fixture.task.run();
        assertAnswersWithoutCache(0);
        var random = new Random(seed);
        try (RandomAccessFile file = new RandomAccessFile(largestIndexFile(), "rw")) {
            for (int flip = 0; flip < file.length() / 1_000; flip++) {
                long position = random.nextLong(file.length());
                file.seek(position);
                int flipped = file.read() ^ (1 << random.nextInt(Byte.SIZE));
                file.seek(position);
                file.write(flipped);
            }
        }

        assertAnswersWithoutCache(1);
    }

    @Test
    void indexThatIsTruncatedAfterItsUseChangesNoAnswer() throws IOException {
        fixture.task.run();
        assertAnswersWithoutCache(0);
        try (RandomAccessFile file = new RandomAccessFile(largestIndexFile(), "rw")) {
            file.setLength(0);
        }

        assertAnswersWithoutCache(1);
        assertThat(fixture.index.pendingRows()).isEqualTo(POINTS);
    }

    /** Uses conditions that no other round has cached. */
    private void assertAnswersWithoutCache(int round) {
        assertAnswers();
        Filter filter = WhereParser.parse("tag in ('t1', 'x%d') and n >= %d".formatted(round, -1 - round));
        long expected = fixture.search(searcher -> IntStream.range(0, POINTS)
                .filter(row ->
                        searcher.compiler().apply(filter).test(searcher.view().store(), row, WorkMeter.UNLIMITED))
                .count());
        assertThat(fixture.<Long>search(
                        searcher -> searcher.select(filter).rows().getLongCardinality()))
                .isEqualTo(expected);
    }

    private File largestIndexFile() {
        return Collections.max(
                List.of(fixture.indexDirectory.toFile().listFiles()), Comparator.comparing(File::length));
    }

    @Test
    void scrubFindsDamageInABlockThatWasVerified() throws IOException {
        fixture.task.run();
        assertAnswers();
        File largest = largestIndexFile();
        assertThat(scrub()).isGreaterThanOrEqualTo(largest.length());
        assertThat(fixture.index.pendingRows()).isZero();

        try (RandomAccessFile file = new RandomAccessFile(largest, "rw")) {
            file.write(0);
        }
        scrub();

        assertThat(fixture.index.pendingRows()).isEqualTo(POINTS);
        assertAnswers();
        fixture.task.run();
        fixture.task.run();
        assertIndexed();
    }

    private long scrub() {
        return LongStream.generate(() -> fixture.index.scrub(4_096))
                .takeWhile(bytes -> bytes > 0)
                .sum();
    }

    @Test
    void corruptPayloadIsReportedAndStopsIndexing() throws IOException {
        Path path = Arrays.stream(
                        fixture.store.directory().toFile().listFiles((_, name) -> name.startsWith("payload-")))
                .sorted()
                .toList()
                .getFirst()
                .toPath();
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
            file.seek(10_000);
            file.write(new byte[100]);
        }
        fixture.scheduledDelaysNs.clear();
        fixture.task.run();
        assertThat(fixture.corruptions).singleElement().asString().contains(path.toString());
        assertThat(fixture.scheduledDelaysNs).isEmpty();
    }

    @Test
    void toleratedDamageIsLeftOutOfTheIndexAndFailsFilters() throws IOException {
        fixture.checkpoint();
        fixture.close();
        try (var file = new RandomAccessFile(
                fixture.store.directory().resolve("payload-0").toFile(), "rw")) {
            file.seek(10_000);
            file.write(new byte[100]);
        }
        fixture.open();
        fixture.store.damage().setPolicy(() -> true);
        fixture.task.run();
        assertThat(fixture.corruptions).isEmpty();
        assertThat(fixture.index.pendingRows()).isZero();
        assertThatThrownBy(this::assertAnswers).isInstanceOf(DamagedPointException.class);
    }

    @Test
    void existingFieldsStayIndexedWhileAnotherIsBuilt() throws IOException {
        fixture.task.run();
        fixture.define(fixture.schema.withIndex("n", IndexType.FLOAT));
        fixture.task.indexBatch(1000);
        assertThat(fixture.index.pendingRows()).isEqualTo(POINTS - 1000);
        assertThat(fixture.search(searcher -> searcher.select(TAGGED)).indexes())
                .containsExactly("tag");
        fixture.task.run();
        assertIndexed();

        fixture.define(CollectionSchema.empty());
        fixture.scheduledDelaysNs.clear();
        fixture.task.run();
        assertThat(fixture.indexDirectory).doesNotExist();
        assertThat(fixture.scheduledDelaysNs).isEmpty();
    }

    @Test
    void fewWritesAreIndexedAfterASecond() {
        fixture.task.run();
        append(0, 3);
        fixture.task.run();
        assertThat(fixture.index.pendingRows()).isEqualTo(3);
        fixture.nowNs += TimeUnit.SECONDS.toNanos(1);
        fixture.task.run();
        assertIndexed();
    }

    @Test
    @Tag("extended")
    void readersAreUnaffectedByConcurrentWritesFlushesAndMerges() {
        CompletableFuture<Void> writer = CompletableFuture.runAsync(() -> {
            for (int round = 0; round < 30; round++) {
                append(round * 100, round * 100 + 200);
                fixture.nowNs += TimeUnit.SECONDS.toNanos(2);
                fixture.task.run();
            }
        });
        try {
            for (int i = 0; !writer.isDone(); i++) {
                Filter filter = Filter.field("n").lt(i % POINTS);
                assertThat(fixture.search(searcher -> searcher.select(filter).rows())
                                .getCardinality())
                        .isEqualTo(i % POINTS);
                assertThat(fixture.search(searcher -> searcher.select(TAGGED).rows())
                                .getCardinality())
                        .isEqualTo(1000);
            }
        } finally {
            writer.join();
        }
        assertThat(fixture.index.pendingRows()).isZero();
    }

    @Test
    void cancellationPropagatesAndLeavesTheIndexIntact() {
        fixture.task.run();
        try (StoreView view = fixture.store.newView().begin();
                PayloadSearcher searcher = fixture.index.searcher(view, fixture.schema, _ -> {
                    throw new CancellationException();
                })) {
            assertThatThrownBy(() -> searcher.select(TAGGED)).isInstanceOf(CancellationException.class);
        }
        assertIndexed();
    }

    @Test
    @Tag("slow")
    void mergedSegmentsSpanSeveralBitmapContainers() throws IOException {
        append(POINTS, 200_000);
        for (int batch = 0; fixture.index.pendingRows() > 0; batch++) {
            fixture.store.setPayload(IndexFixture.row(batch, "{}"));
            fixture.store.publish();
            fixture.task.indexBatch(batch < 12 ? 7001 : 200_000);
        }
        assertThat(fixture.search(searcher -> searcher.select(TAGGED))
                        .candidates()
                        .toArray())
                .isEqualTo(
                        IntStream.range(1000, 200_000).filter(n -> n % 4 == 1).toArray());
    }

    private void pause() {
        fixture.nowNs += TimeUnit.SECONDS.toNanos(1);
        fixture.task.run();
    }

    private int segments() {
        return fixture.search(searcher -> searcher.view().segments().size());
    }

    private void restartCleanly() {
        fixture.checkpoint();
        fixture.close();
        fixture.open();
    }

    private void commitIndexAndCrash() {
        fixture.nowNs += TimeUnit.MINUTES.toNanos(1);
        fixture.task.run();
        fixture.index.discard();
        fixture.store.close();
    }

    private void append(int from, int to) {
        for (int n = from; n < to; n++) {
            fixture.store.put(IndexFixture.row(n, "{\"tag\":\"t" + n % 4 + "\",\"n\":" + n + "}")
                    .putSparse(IndexFixture.SPARSE, new int[] {n % 2, 7}, new float[] {n, 1}));
        }
        fixture.store.publish();
    }

    private void assertIndexed() {
        assertThat(fixture.index.pendingRows()).isZero();
        // The view has ended, so reading any payload would fail.
        RowSelection selection = fixture.search(searcher -> searcher.select(TAGGED));
        assertThat(selection.indexes()).containsExactly("n", "tag");
        assertThat(selection.rows().getCardinality()).isEqualTo(1000);
    }

    private void assertAnswers() {
        fixture.search(searcher -> {
            RowSelection tagged = searcher.select(TAGGED);
            assertThat(searcher.orderBy(N, true, 3001L, 2, tagged))
                    .containsExactly(new OrderedRow(3001, 3001L), new OrderedRow(2997, 2997L));
            assertThat(searcher.orderBy(N, false, 1001.5, 1, tagged)).containsExactly(new OrderedRow(1005, 1005L));
            assertThat(searcher.sparseTopK(0, new int[] {7, 1}, new float[] {0.5f, 2}, 1, tagged))
                    .containsExactly(new ScoredRow(4997, 9994.5f));
            assertThat(searcher.sparseTopK(0, new int[] {7}, new float[] {-1}, 1, tagged))
                    .containsExactly(new ScoredRow(1001, -1));
            assertThat(searcher.sparseTopK(0, new int[] {0}, new float[] {1}, 1, tagged))
                    .isEmpty();
            assertThat(searcher.sparseStatistics(0, new int[] {7, 1, 9}, Filter.all())
                            .frequencies())
                    .containsExactly(POINTS, POINTS / 2, 0);
            assertThat(searcher.indexedPoints(N)).isEqualTo(POINTS);
            Map<Object, Long> facets = new HashMap<>();
            searcher.facet(PayloadPath.parse("tag"), tagged, facets::put);
            return assertThat(facets).isEqualTo(Map.of("t1", 1000L));
        });
    }

    @Test
    void cachedResultsDoNotSurviveAChangeOfMeaning(@TempDir Path own) throws IOException {
        try (IndexFixture nulls = new IndexFixture(own, IndexFixture.BASE_SCHEMA.withIndex("a", IndexType.KEYWORD))) {
            nulls.store.put(IndexFixture.row(1, "{\"a\":[null]}"));
            nulls.store.publish();
            nulls.task.indexBatch(1);
            for (int version : List.of(FeatureVersion.BASELINE, FeatureVersion.V5)) {
                try (StoreView view = nulls.store.newView().begin();
                        PayloadSearcher searcher =
                                nulls.index.searcher(view, nulls.schema, version, HiddenShards.NONE, _ -> {})) {
                    assertThat(searcher.select(Filter.field("a").isNull())
                                    .rows()
                                    .isEmpty())
                            .isEqualTo(version < FeatureVersion.V5);
                }
            }
        }
    }

    @Test
    void fieldsOfRelease040KeepTheirNamesSoThatAnUpgradeRebuildsNothing() {
        assertThat(IndexedField.of(PayloadPath.parse("a"), PayloadIndex.of(IndexType.TEXT))
                        .name())
                .isEqualTo("b9aab6a4-a2b3-33fc-9797-cdaa231c6170");
    }
}
