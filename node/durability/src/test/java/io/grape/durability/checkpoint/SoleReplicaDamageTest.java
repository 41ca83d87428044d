package io.grape.durability.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.codecs.FeatureVersion;
import io.grape.durability.replica.CheckpointCluster;
import io.grape.durability.replica.CheckpointReplica;
import io.grape.model.schema.CollectionDefinition.Drop;
import io.grape.store.apply.DataStateMachine;
import io.grape.store.catalog.CatalogEditor;
import io.grape.store.request.DamagedPoints;
import io.grape.store.state.StateCodec;
import io.grape.vectors.model.DamagedPointException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checkpoints, crashes and compaction of a sole replica in which point 0 is damaged. */
class SoleReplicaDamageTest {
    @TempDir
    Path directory;

    /** The offsets are those of a payload, a blob header, a vector's checksum and a vector. */
    @ParameterizedTest
    @CsvSource({"payload-0, 80, 0", "payload-0, 66, 1000", "segment-0-0, 64, 0", "segment-0-0, 576, 1000"})
    void damageIsRecordedAcrossCrashesUntilCompactionRemovesIt(String file, int offset, int trailingEntries)
            throws Exception {
        try (CheckpointCluster cluster = stoppedReplica(trailingEntries)) {
            flip(file, offset);
            CheckpointReplica first = cluster.start(1);
            assertThat(damagedPoints(first)).contains("'a'", "with ids 0;");
            cluster.write(1, 20, 30);
            cluster.runUntil("the damage to be recorded", () -> hasDamagedBlock(first));
            assertThatThrownBy(() -> verify(first)).hasMessageContaining(file);
            cluster.kill(1);

            CheckpointReplica second = cluster.start(1);
            assertThatThrownBy(() -> cluster.latestStamp(second, 1)).isInstanceOf(DamagedPointException.class);
            cluster.write(1, 0, 1);
            assertThat(damagedPoints(second)).isEmpty();
            cluster.kill(1);

            CheckpointReplica third = cluster.start(1);
            cluster.runUntil("a checkpoint of the compacted store", () -> !hasDamagedBlock(third));
            verify(third);
            cluster.assertContainsWritesThrough(third, 1, Long.MAX_VALUE);
        }
    }

    @Test
    void blockGetsChecksumAgainOnceItsValuesAreIntact() throws Exception {
        try (CheckpointCluster cluster = stoppedReplica(0)) {
            CheckpointReplica first = cluster.start(1);
            flip("payload-0", 80);
            first.machine().catalog().byIdIncludingDropped(1).store().scrub(Long.MAX_VALUE);
            cluster.runUntil("the damage to be recorded", () -> hasDamagedBlock(first));
            cluster.kill(1);
            flip("payload-0", 80);
            CheckpointReplica second = cluster.start(1);
            cluster.runUntil("a valid checksum", () -> !hasDamagedBlock(second));
            verify(second);
        }
    }

    @Test
    void lostDroppedCollectionIsNeverSavedOrUndroppedAsEmpty() throws Exception {
        try (CheckpointCluster cluster = stoppedReplica(0)) {
            CheckpointReplica first = cluster.start(1);
            cluster.createCollection("b");
            edit(first, editor -> editor.drop(1, new Drop(Instant.EPOCH, Instant.EPOCH)));
            cluster.runUntil(
                    "a checkpoint of the drop",
                    () -> StateCodec.droppedIds(
                                    first.checkpoints().newest().manifest().state())
                            .contains(1));
            cluster.kill(1);
            Files.delete(directory.resolve("n1/collections/1/payload-0"));

            CheckpointReplica second = cluster.start(1);
            cluster.write(2, 0, 30);
            cluster.stop(1);

            CheckpointReplica third = cluster.start(1);
            assertThat(third.recoveredIndex()).isEqualTo(second.recoveredIndex());
            cluster.write(2, 30, 31);
            cluster.assertContainsWritesThrough(third, 2, Long.MAX_VALUE);
            assertThatThrownBy(() -> edit(third, editor -> editor.undrop(1, "a")))
                    .hasMessageContainingAll("undropped", "payload-0 is missing");
        }
    }

    private static void edit(CheckpointReplica replica, Consumer<CatalogEditor> change) {
        DataStateMachine machine = replica.machine();
        var editor = new CatalogEditor(machine.catalog(), machine.catalogRevision() + 1, 2, FeatureVersion.BASELINE);
        change.accept(editor);
        machine.setCatalog(editor.finish());
    }

    private CheckpointCluster stoppedReplica(int trailingEntries) throws Exception {
        var cluster = new CheckpointCluster(
                directory, 1, CheckpointCluster.checkpointEvery(10, trailingEntries), CheckpointReplica.SEGMENT_ROWS);
        CheckpointReplica replica = cluster.start(1);
        cluster.createCollection("a");
        cluster.write(1, 0, 20);
        cluster.runUntil(
                "a trimmed log", () -> trailingEntries > 0 || replica.log().firstIndex() > 1);
        cluster.stop(1);
        return cluster;
    }

    private static String damagedPoints(CheckpointReplica replica) {
        return DamagedPoints.describe(
                        replica.machine().quarantine(),
                        replica.machine().catalog().byIdIncludingDropped(1))
                .orElse("");
    }

    private static StoreSection section(CheckpointReplica replica) {
        return replica.checkpoints().newest().manifest().stores().getFirst();
    }

    private static boolean hasDamagedBlock(CheckpointReplica replica) {
        return Arrays.stream(section(replica).checksums())
                .flatMapToInt(Arrays::stream)
                .anyMatch(checksum -> checksum == StoreSection.DAMAGED_BLOCK);
    }

    private void verify(CheckpointReplica replica) {
        new BlockChecksums().verify(section(replica), directory.resolve("n1/collections"), () -> true);
    }

    private void flip(String name, int offset) throws IOException {
        try (var file = new RandomAccessFile(
                directory.resolve("n1/collections/1").resolve(name).toFile(), "rw")) {
            file.seek(offset);
            int value = file.read();
            file.seek(offset);
            file.write(value ^ 4);
        }
    }
}
