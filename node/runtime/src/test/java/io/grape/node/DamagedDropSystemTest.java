package io.grape.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.client.CollectionClient;
import io.grape.client.GrapeClient;
import io.grape.model.Point;
import io.grape.model.schema.IndexType;
import io.grape.model.schema.Metric;
import io.grape.node.config.NodeConfigFile;
import io.grape.platform.testing.Wait;
import io.grape.server.TestPorts;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.agrona.IoUtil;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Damages the files of a dropped collection on a single node whose checkpoints trim the log. */
@Tag("extended")
class DamagedDropSystemTest {
    private static final int POINTS = 100;
    private static final int FIRST_RECORD_OFFSET = 64;
    private static final Map<String, String> SETTINGS =
            Map.of("GRAPE_CHECKPOINT_ENTRIES", "1", "GRAPE_CHECKPOINT_TRAILING_ENTRIES", "0");

    @TempDir
    private Path directory;

    private enum Damage {
        MISSING_DIRECTORY,
        TRUNCATED_FILE,
        FILE_HEADER,
        ROW_RECORD;

        void inflict(Path store) throws IOException {
            switch (this) {
                case MISSING_DIRECTORY -> IoUtil.delete(store.toFile(), false);
                case TRUNCATED_FILE -> Files.write(store.resolve("payload-0"), new byte[10]);
                case FILE_HEADER -> flip(store.resolve("payload-0"), 0);
                case ROW_RECORD -> flip(store.resolve("rows-0"), FIRST_RECORD_OFFSET);
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    @Tag("slow")
    void nodeStartsAndRemovesTheCollection(Damage damage) throws IOException {
        Path store;
        try (EmbeddedGrape grape = start()) {
            store = createAndDrop(grape.client());
        }
        damage.inflict(store);
        assertOnlyTheDroppedCollectionIsLost(start());
    }

    @ParameterizedTest
    @EnumSource(names = {"FILE_HEADER", "ROW_RECORD"})
    void runningNodeRemovesTheCollection(Damage damage) throws IOException {
        try (EmbeddedGrape grape = start()) {
            damage.inflict(createAndDrop(grape.client()));
            assertOnlyTheDroppedCollectionIsLost(grape);
        }
    }

    @Test
    void liveCollectionStillStopsTheNode() throws IOException {
        Path store;
        try (EmbeddedGrape grape = start()) {
            store = createAndDrop(grape.client());
            grape.client().undropCollection("dropped", "dropped");
        }
        Damage.MISSING_DIRECTORY.inflict(store);
        assertThatThrownBy(this::start).hasMessageContaining("no peers");
    }

    private void assertOnlyTheDroppedCollectionIsLost(EmbeddedGrape running) {
        try (EmbeddedGrape grape = running) {
            GrapeClient client = grape.client();
            Wait.until("the removal", () -> {
                client.collection("live").upsert(point(POINTS));
                return client.listDroppedCollections().isEmpty();
            });
            Wait.until("the files to be deleted", () -> countStores() == 1);
        }
        try (EmbeddedGrape grape = start()) {
            assertThat(grape.client().collection("live").count().points()).isEqualTo(POINTS + 1);
        }
    }

    private long countStores() {
        return Stream.of(directory.resolve("collections/1").toFile().list()).count();
    }

    /** Returns the directory of the dropped collection. */
    private Path createAndDrop(GrapeClient client) {
        Path store = directory.resolve(
                "collections/1/" + filled(client, "dropped").info().id());
        filled(client, "live");
        client.dropCollection("dropped");
        // A purge of any collection waits until a checkpoint has trimmed the log.
        client.admin().purge("live");
        return store;
    }

    private static CollectionClient filled(GrapeClient client, String name) {
        CollectionClient collection = client.createCollection(name, 1, Metric.DOT);
        collection.createIndex("title", IndexType.KEYWORD);
        collection.upsert(IntStream.range(0, POINTS)
                .mapToObj(DamagedDropSystemTest::point)
                .toList());
        return collection;
    }

    private static Point point(int id) {
        return Point.of(id, new float[] {id}, Map.of("title", "title" + id));
    }

    private EmbeddedGrape start() {
        return EmbeddedGrape.start(
                NodeConfigFile.single(directory, TestPorts.free(), SETTINGS),
                client -> client.requestTimeout(Duration.ofMinutes(1)));
    }

    private static void flip(Path path, int offset) throws IOException {
        try (var file = new RandomAccessFile(path.toFile(), "rw")) {
            file.seek(offset);
            int value = file.read();
            file.seek(offset);
            file.write(value ^ 1);
        }
    }
}
