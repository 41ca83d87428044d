package io.grape.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.grape.client.CollectionClient;
import io.grape.model.Point;
import io.grape.model.schema.Metric;
import io.grape.model.update.Selector;
import io.grape.model.update.Update;
import io.grape.node.config.NodeConfigFile;
import io.grape.platform.testing.Wait;
import io.grape.raft.journal.Journal;
import io.grape.transport.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("extended")
class MappedJournalSystemTest {
    @TempDir
    private Path directory;

    @Test
    void backEndCanBeSwitchedInBothDirections() throws IOException {
        int written = 0;
        for (String backEnd : List.of("write", "mapped", "write")) {
            try (EmbeddedGrape grape = start(directory, backEnd)) {
                points(grape).upsert(Point.of(++written, new float[] {1}));
                assertThat(grape.client().fixedCollection("points").info().points())
                        .isEqualTo(written);
                assertThat(grape.node()
                                .replicas()
                                .journalOf(1)
                                .config()
                                .backEnd()
                                .configName())
                        .isEqualTo(backEnd);
            }
        }
    }

    @Test
    void pageThatCannotBeAllocatedStopsTheNodeWithAClearError() throws IOException {
        try (SmallDisk disk = SmallDisk.mount(directory, 200)) {
            try (EmbeddedGrape grape = start(disk.data(), "mapped")) {
                CollectionClient points = points(grape);
                points.upsert(Point.of(1, new float[] {1}));
                Journal journal = grape.node().replicas().journalOf(1);
                Wait.until("the spare segment", () -> disk.root().toFile().getUsableSpace() >> 20 < 200 - 2 * 16);
                try (Stream<Path> files = Files.list(journal.config().directory())) {
                    files.forEach(file -> disk.deallocate(file, 1 << 16));
                }
                disk.fill();

                var failure = new FutureTask<>(() -> catchThrowable(grape.node()::awaitShutdown));
                Thread.startVirtualThread(failure);
                // Deletes are admitted even on a full disk.
                Update delete =
                        Update.delete(Selector.ids(LongStream.range(2, 2_000).toArray()));
                Wait.until("the node to stop", () -> {
                    var _ = points.updateAsync(List.of(delete));
                    return failure.isDone();
                });
                assertThat(failure.resultNow()).hasMessageContaining("is full: free disk space and restart the node");
                // Closing reports the failure again.
                CloseHelper.quietClose(grape);
            }
            disk.freeSpace();
            try (EmbeddedGrape grape = start(disk.data(), "mapped")) {
                assertThat(grape.client().fixedCollection("points").info().points())
                        .isOne();
            }
        }
    }

    private static CollectionClient points(EmbeddedGrape grape) {
        grape.client().createCollection("points", 1, Metric.DOT);
        return grape.client().fixedCollection("points");
    }

    private static EmbeddedGrape start(Path data, String backEnd) throws IOException {
        var settings = Map.of(
                "GRAPE_JOURNAL_BACK_END",
                backEnd,
                "GRAPE_JOURNAL_SEGMENT_MIB",
                "16",
                "GRAPE_JOURNAL_MIN_FREE_MIB",
                "8",
                "GRAPE_THREADING",
                "shared");
        return EmbeddedGrape.start(NodeConfigFile.single(data, FreePorts.find(1).getFirst(), settings));
    }
}
