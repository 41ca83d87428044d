package io.grape.engine.index;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.model.PayloadPath;
import io.grape.model.filter.Filter;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.IndexType;
import io.grape.model.where.WhereParser;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class AutomaticIndexesTest {
    private static final int POINTS = 1200;
    private static final int LIMIT = 2;
    private static final String SOURCE = "metadata.source = 's7'";
    private static final String SOURCE_INDEX = "metadata.source (automatic)";

    private IndexFixture fixture;

    @BeforeEach
    void load(@TempDir Path directory) {
        fixture = new IndexFixture(directory, CollectionSchema.empty(), LIMIT);
        for (int n = 0; n < POINTS; n++) {
            String payload = """
                    {"n":#,"metadata":{"source":"s#"},"mixed":[#,"#",null],"items":[{"k":#}],"first":%b,
                     "day":"%d-01-01","ns":%d}""".formatted(n == 0, 1000 + n, (1L << 60) + 4097L * n);
            fixture.store.put(IndexFixture.row(n, payload.replace("#", Integer.toString(n))));
        }
        fixture.store.publish();
    }

    @AfterEach
    void close() {
        fixture.close();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "metadata.source = 's7' | metadata.source | 1",
                "mixed = 7 or mixed = '8' | mixed | 2",
                "n < 2.5 | n | 3",
                "ns < 1152921504606856976 | ns | 3",
                "first = true | first | 1",
                "day < '1002-01-01' | day | 2",
                "nested(items, k = 3) | items[].k | 1",
                "n is empty | n | 0"
            })
    void scannedFieldIsNarrowedToItsMatches(String where, String path, int matches) {
        scanAndIndex(where);
        assertThat(fixture.index.automaticPaths()).containsExactly(path);
        assertThat(select(where).indexes()).containsExactly(path + " (automatic)");
        assertThat(select(where).candidates().getCardinality()).isEqualTo(matches);
    }

    @Test
    void thirdScanStartsIndexing() {
        for (int n = 0; n < 3; n++) {
            assertThat(fixture.index.pendingRows()).isZero();
            assertThat(count("n = " + n)).isEqualTo(1);
        }
        assertThat(fixture.index.pendingRows()).isEqualTo(POINTS);
    }

    @Test
    void textConditionsNarrowFiltersAndSmallStoresGetNoIndex() {
        scanAndIndex("metadata.source contains 's7'");
        fixture.define(fixture.schema.withIndex("n", IndexType.INTEGER));
        scanAndIndex("n = 1 or n > 5");
        fixture.task.run();
        for (int i = 0; i < 20; i++) {
            scanAndIndex("n < 200 and " + SOURCE);
        }
        for (int n = AutomaticIndexes.MIN_STORE_ROWS - 1; n < POINTS; n++) {
            fixture.store.delete(0, n);
        }
        fixture.store.publish();
        scanAndIndex(SOURCE);
        assertThat(fixture.index.automaticPaths()).isEmpty();
    }

    @Test
    void emptinessCheckSharesTheIndexOfAnotherCondition() {
        scanAndIndex("metadata.source is empty or " + SOURCE);
        assertThat(fixture.automatic.fields()).extracting(FieldKey::type).containsExactly(IndexType.KEYWORD);
    }

    @Test
    void onlyAnIdleIndexIsReplacedAtTheLimit() {
        scanAndIndex(SOURCE + " or n = 1");
        scanAndIndex("first = true");
        assertThat(fixture.index.automaticPaths()).containsExactly("metadata.source", "n");
        fixture.nowNs += AutomaticIndexes.MIN_IDLE_NS;
        count("n = 2");
        scanAndIndex("first = true");
        assertThat(fixture.index.automaticPaths()).containsExactly("first", "n");
    }

    @Test
    void heavilyScannedFieldSoonReplacesAnUnusedIndex() {
        scanAndIndex("absent = 1 or n = 1");
        fixture.nowNs += TimeUnit.MINUTES.toNanos(1);
        count("n = 2");
        scanAndIndex("first = true");
        assertThat(fixture.index.automaticPaths()).containsExactly("absent", "n");
        for (int i = 0; i < 40; i++) {
            scanAndIndex("metadata.source = 'other" + i + "'");
        }
        assertThat(fixture.index.automaticPaths()).containsExactly("metadata.source", "n");
    }

    @Test
    void followerAtTheLimitReplacesTheIndexThatItsLeaderReplaced() {
        for (String path : List.of("a", "b")) {
            fixture.automatic.adopt(List.of(
                    new FieldKey(PayloadPath.parse(path), IndexType.KEYWORD),
                    new FieldKey(PayloadPath.parse("n"), IndexType.FLOAT)));
            fixture.runAutomatic();
            assertThat(fixture.index.automaticPaths()).containsExactly(path, "n");
        }
    }

    @Test
    void followerReportsOnlyWhatItsOwnFiltersNeedEvenAtTheLimit() {
        scanAndIndex(SOURCE + " or n = 1");
        assertThat(fixture.automatic.drainDemand()).hasSize(2);
        fixture.index.adoptAutomatic(fixture.index.encodeAutomatic());
        assertThat(fixture.index.drainAutomaticDemand()).isEmpty();
        count("n = 2");
        scanAndIndex("first = true");
        assertThat(fixture.automatic.drainDemand())
                .extracting(field -> field.path().toString())
                .containsExactlyInAnyOrder("first", "n");
    }

    @Test
    void leaderKeepsAndBuildsWhatItsFollowersNeed() {
        scanAndIndex(SOURCE + " or n = 1");
        fixture.nowNs += AutomaticIndexes.MIN_IDLE_NS;
        for (String path : List.of("n", "a", "b")) {
            fixture.index.addAutomaticDemand(
                    FieldListCodec.encode(List.of(new FieldKey(PayloadPath.parse(path), IndexType.FLOAT))));
        }
        assertThat(fixture.index.automaticPaths()).containsExactly("a", "n");
    }

    @Test
    @Tag("extended")
    void buildingLeavesOtherIndexesUsable() {
        fixture.define(IndexFixture.BASE_SCHEMA.withIndex("first", IndexType.BOOL));
        fixture.task.run();
        scanAndIndex(SOURCE);
        fixture.tickNs = TimeUnit.MILLISECONDS.toNanos(100);
        scanAndIndex("n = 1");
        fixture.task.run();
        assertThat(fixture.index.pendingRows()).isPositive();
        assertThat(fixture.task.rowsRead()).isEqualTo(POINTS);
        RowSelection selection = select("first = true or " + SOURCE);
        assertThat(selection.indexes()).containsExactly("first", SOURCE_INDEX);
        assertThat(selection.candidates().getCardinality()).isLessThanOrEqualTo(LuceneIndex.MAX_ROWS_PER_REPLACEMENT);
    }

    @Test
    void explicitIndexTakesOverOnceBuiltAndCanBeDropped() {
        scanAndIndex(SOURCE);
        fixture.define(fixture.schema.withIndex("metadata.source", IndexType.KEYWORD));
        fixture.runAutomatic();
        assertSourceIsIndexed();
        fixture.task.run();
        fixture.runAutomatic();
        assertThat(select(SOURCE).indexes()).containsExactly("metadata.source");
        assertThat(fixture.automaticDirectory).doesNotExist();

        fixture.define(CollectionSchema.empty());
        scanAndIndex(SOURCE);
        assertSourceIsIndexed();
    }

    @Test
    void uuidIndexStopsTheUseOfAKeywordIndexAtOnce() {
        scanAndIndex(SOURCE);
        fixture.define(fixture.schema.withIndex("metadata.source", IndexType.UUID));
        assertThat(select(SOURCE).indexes()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void indexSurvivesRestart(boolean crash) {
        scanAndIndex(SOURCE + " or n = 1");
        if (crash) {
            fixture.index.discard();
        }
        restart();
        assertThat(fixture.automatic.task().rowsRead()).isEqualTo(crash ? POINTS : 0);
        assertSourceIsIndexed();
    }

    @Test
    void turningOffDeletesTheIndexesAndIgnoresTheLeader() {
        scanAndIndex(SOURCE);
        byte[] report = fixture.index.encodeAutomatic();
        fixture.maxAutomatic = 0;
        restart();
        fixture.index.adoptAutomatic(report);
        scanAndIndex(SOURCE);
        assertThat(fixture.index.automaticPaths()).isEmpty();
        assertThat(fixture.automaticDirectory).doesNotExist();
    }

    @Test
    void damagedListIsIgnored() throws IOException {
        scanAndIndex(SOURCE);
        Path file = fixture.store.directory().resolve(AutomaticIndexes.LIST_FILE);
        byte[] list = Files.readAllBytes(file);
        Files.write(file, new byte[1]);
        restart();
        for (int i = 0; i < list.length; i++) {
            list[i] ^= 1;
            fixture.index.adoptAutomatic(list);
            list[i] ^= 1;
        }
        assertThat(fixture.index.automaticPaths()).isEmpty();
        fixture.index.adoptAutomatic(list);
        fixture.runAutomatic();
        assertSourceIsIndexed();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void damagedIndexIsRebuiltWithoutTheExplicitOnes(boolean isScrubbed) throws IOException {
        fixture.define(IndexFixture.BASE_SCHEMA);
        fixture.task.run();
        scanAndIndex(SOURCE);
        for (var path : fixture.automaticDirectory.toFile().listFiles()) {
            try (RandomAccessFile file = new RandomAccessFile(path, "rw")) {
                file.write(new byte[(int) file.length()]);
            }
        }
        if (isScrubbed) {
            assertThat(Stream.generate(() -> fixture.index.scrub(1 << 20)).limit(100))
                    .contains(0L);
        }
        assertThat(count(SOURCE)).isEqualTo(1);
        assertThat(fixture.index.pendingRows()).isEqualTo(POINTS);
        assertThat(fixture.task.pendingRows()).isZero();
        fixture.runAutomatic();
        fixture.runAutomatic();
        assertSourceIsIndexed();
    }

    private void restart() {
        fixture.checkpoint();
        fixture.close();
        fixture.open();
        fixture.runAutomatic();
    }

    /** Scans as a write by filter does, whose result is not cached. */
    private void scanAndIndex(String where) {
        Filter filter = WhereParser.parse(where);
        for (int i = 0; i < AutomaticIndexes.SCANS_PER_INDEX; i++) {
            fixture.search(searcher -> searcher.select(filter).scanCandidates());
        }
        fixture.runAutomatic();
    }

    private void assertSourceIsIndexed() {
        // The view has ended, so reading any payload would fail.
        RowSelection selection = select(SOURCE);
        assertThat(selection.indexes()).containsExactly(SOURCE_INDEX);
        assertThat(selection.rows().toArray()).containsExactly(7);
    }

    private RowSelection select(String where) {
        return fixture.search(searcher -> searcher.select(WhereParser.parse(where)));
    }

    private int count(String where) {
        return fixture.search(
                searcher -> searcher.select(WhereParser.parse(where)).rows().getCardinality());
    }
}
