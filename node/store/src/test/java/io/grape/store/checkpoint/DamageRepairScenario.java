package io.grape.store.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.codecs.FaultException;
import io.grape.codecs.sbe.ErrorCode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Corrupts manifests and store files. A cluster member repairs itself from its peers; a single node replays its log
 * or fails to start.
 */
class DamageRepairScenario {
    @TempDir
    Path directory;

    /** The kinds of corruption to inject. */
    private enum Damage {
        MANIFEST_BIT {
            @Override
            void inflict(Path node) throws IOException {
                Path manifest = newest(node.resolve("checkpoints"), ".checkpoint");
                flip(manifest, Files.size(manifest) / 2);
            }
        },
        MANIFEST_CUT {
            @Override
            void inflict(Path node) throws IOException {
                Path manifest = newest(node.resolve("checkpoints"), ".checkpoint");
                Files.write(manifest, new byte[7]);
            }
        },
        MANIFEST_UNREADABLE {
            @Override
            void inflict(Path node) throws IOException {
                Path manifest = newest(node.resolve("checkpoints"), ".checkpoint");
                Files.delete(manifest);
                // Address 0 is never mapped, so reading it fails with EIO like a bad disk block.
                Files.createSymbolicLink(manifest, Path.of("/proc/self/mem"));
            }
        },
        MANIFEST_MISSING {
            @Override
            void inflict(Path node) throws IOException {
                Files.delete(newest(node.resolve("checkpoints"), ".checkpoint"));
            }
        },
        SEGMENT_HEADER {
            @Override
            void inflict(Path node) throws IOException {
                flip(newest(node.resolve("collections"), "segment-0"), 3);
            }
        },
        SEGMENT_CUT {
            @Override
            void inflict(Path node) throws IOException {
                Files.write(newest(node.resolve("collections"), "segment-0"), new byte[100]);
            }
        },
        SEGMENT_MISSING {
            @Override
            void inflict(Path node) throws IOException {
                Files.delete(newest(node.resolve("collections"), "segment-0"));
            }
        },
        PAYLOAD_HEADER {
            @Override
            void inflict(Path node) throws IOException {
                flip(newest(node.resolve("collections"), "payload-0"), 30);
            }
        },
        PAYLOAD_MISSING {
            @Override
            void inflict(Path node) throws IOException {
                Files.delete(newest(node.resolve("collections"), "payload-0"));
            }
        };

        abstract void inflict(Path node) throws IOException;
    }

    private static Path newest(Path below, String suffix) throws IOException {
        try (Stream<Path> all = Files.walk(below)) {
            return all.filter(path -> path.toString().endsWith(suffix))
                    .max(Comparator.naturalOrder())
                    .orElseThrow();
        }
    }

    private static void deleteIdMapVouchers(Path node) throws IOException {
        try (Stream<Path> all = Files.walk(node)) {
            for (Path voucher : all.filter(path -> path.endsWith("ids.clean")).toList()) {
                Files.delete(voucher);
            }
        }
    }

    private static void flip(Path file, long at) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            ByteBuffer one = ByteBuffer.allocate(1);
            channel.read(one, at);
            one.put(0, (byte) (one.get(0) ^ 4)).flip();
            channel.write(one, at);
        }
    }

    /** Starts three members, waits for log compaction and returns a follower's id. */
    private static int compactedFollower(Cluster cluster) throws Exception {
        cluster.startAll();
        cluster.createCollection("a");
        cluster.write(1, 0, 1200);
        for (int id = 1; id <= 3; id++) {
            Replica replica = cluster.at(id);
            cluster.run("a compaction", () -> replica.log().firstIndex() > 300);
        }
        cluster.awaitSameState();
        return cluster.leader().nodeId() % 3 + 1;
    }

    @ParameterizedTest(name = "{0}")
    @EnumSource(Damage.class)
    void aMemberThatFindsDamageAtItsStartTakesTheStateFromItsPeers(Damage damage) throws Exception {
        try (Cluster cluster = new Cluster(directory, 3, Cluster.every(300, 50), 4096)) {
            int damaged = compactedFollower(cluster);
            long last = cluster.at(damaged).log().lastIndex();
            cluster.kill(damaged);
            damage.inflict(cluster.directory(damaged));
            Replica again = cluster.start(damaged);
            assertThat(again.applied()).isZero();
            assertThat(again.log().isUnderRepair()).isTrue();
            assertThat(again.log().repairThrough()).isGreaterThanOrEqualTo(last);
            cluster.awaitSameState();
            assertThat(again.checkpoints().counters().installed()).isEqualTo(1);
            cluster.write(1, 0, 20);
            cluster.awaitSameState();
            assertThat(again.log().isUnderRepair()).isFalse();

            // With the third node down, commits require the repaired replica.
            int third = 6 - damaged - cluster.leader().nodeId();
            cluster.kill(third);
            cluster.write(1, 20, 40);
            cluster.awaitSameState();
            cluster.kill(damaged);
            assertThat(cluster.start(damaged).applied()).isPositive();
            cluster.awaitSameState();
        }
    }

    @Test
    void aDeathAtAnyFileOperationOfARepairIsFollowedByTheSameState() throws Exception {
        try (Cluster cluster = new Cluster(directory, 3, Cluster.every(300, 50), 4096)) {
            int damaged = compactedFollower(cluster);
            cluster.kill(damaged);
            Damage.PAYLOAD_HEADER.inflict(cluster.directory(damaged));
            Path saved = directory.resolve("saved");
            ForgetfulDisk.copy(cluster.directory(damaged), saved);
            boolean died = true;
            int deaths = 0;
            for (int operations = 0; died; operations++) {
                cluster.kill(damaged);
                new PlatformCheckpointFiles().delete(cluster.directory(damaged));
                ForgetfulDisk.copy(saved, cluster.directory(damaged));
                cluster.files(new DyingFiles(operations));
                died = false;
                try {
                    cluster.start(damaged);
                    cluster.awaitSameState();
                } catch (Died expected) {
                    died = true;
                    deaths++;
                    cluster.kill(damaged);
                    cluster.files(new PlatformCheckpointFiles());
                    cluster.start(damaged);
                    cluster.awaitSameState();
                }
            }
            assertThat(deaths).isGreaterThan(4);
        }
    }

    @Test
    void aMemberUnderRepairDoesNotVoteSoThatNothingItForgotIsVotedAway() throws Exception {
        try (Cluster cluster = new Cluster(directory, 3, Cluster.every(300, 50), 4096)) {
            int damaged = compactedFollower(cluster);
            int leader = cluster.leader().nodeId();
            int behind = 6 - damaged - leader;
            cluster.kill(behind);
            // Only the leader and the node about to be corrupted hold these entries.
            cluster.write(1, 0, 30);
            cluster.awaitSameState();
            cluster.kill(leader);
            cluster.kill(damaged);
            Damage.MANIFEST_CUT.inflict(cluster.directory(damaged));
            cluster.start(behind);
            Replica again = cluster.start(damaged);
            for (int turn = 0; turn < 5_000; turn++) {
                cluster.turn();
            }
            assertThat(cluster.hasLeader()).isFalse();
            assertThat(again.log().isUnderRepair()).isTrue();
            cluster.start(leader);
            cluster.awaitSameState();
            assertThat(again.checkpoints().counters().installed()).isEqualTo(1);
        }
    }

    @ParameterizedTest(name = "(background verification: {0})")
    @ValueSource(booleans = {true, false})
    void damageOfABlockStopsTheNodeAndTheNextStartTakesOnlyWhatIsDamagedFromThePeers(boolean lookedFor)
            throws Exception {
        try (Cluster cluster = new Cluster(directory, 3, Cluster.every(300, 50), 16_384)) {
            int damaged = compactedFollower(cluster);
            cluster.kill(damaged);
            // Corrupt a row id and force the id map to be rebuilt from it, as after a crash.
            flip(newest(cluster.directory(damaged).resolve("collections"), "segment-0"), 64 + 16 + 8);
            deleteIdMapVouchers(cluster.directory(damaged));
            Replica stops = cluster.start(damaged);
            assertThat(stops.applied()).as("the corruption is not detected yet").isPositive();
            assertFailure(cluster, "segment-0", () -> {
                if (lookedFor) {
                    stops.checkpoints().verifyInBackground();
                } else {
                    cluster.write(1, 0, 10);
                }
            });
            cluster.kill(damaged);
            Replica again = cluster.start(damaged);
            assertThat(again.log().isUnderRepair()).isTrue();
            cluster.awaitSameState();
            CheckpointCounters counters = again.checkpoints().counters();
            assertThat(counters.installed()).isEqualTo(1);
            assertThat(counters.skippedBytes()).isPositive();
        }
    }

    @Test
    void damageIsNotSummedUpIntoTheNextCheckpoint() throws Exception {
        try (Cluster cluster = new Cluster(directory, 3, Cluster.every(300, 50), 4096)) {
            int damaged = compactedFollower(cluster);
            cluster.kill(damaged);
            // Corrupt a payload, which normal operation does not read.
            flip(newest(cluster.directory(damaged).resolve("collections"), "payload-0"), 64 + 2);
            Replica stops = cluster.start(damaged);
            cluster.write(1, 0, 10);
            cluster.run(
                    "the entries", () -> stops.applied() > stops.checkpoints().recoveredIndex());
            stops.checkpoints().request();
            assertFailure(cluster, "payload-0", () -> {});
            assertThat(stops.checkpoints().counters().taken()).isZero();
            cluster.kill(damaged);
            cluster.start(damaged);
            cluster.awaitSameState();
        }
    }

    @Test
    void aLeaderThatFindsDamageInWhatItSendsStopsAndIsRepairedByTheOthers() throws Exception {
        try (Cluster cluster = new Cluster(directory, 3, Cluster.every(300, 50), 4096)) {
            int late = compactedFollower(cluster);
            cluster.kill(late);
            Replica leader = cluster.leader();
            long before = leader.log().lastIndex();
            cluster.write(1, 1200, 2000);
            // Checkpoint everything first. A later checkpoint would recompute the modified block's checksum and mask
            // the corruption.
            leader.checkpoints().request();
            cluster.run(
                    "a checkpoint and a compaction",
                    () -> leader.checkpoints().counters().lastIndex() == leader.applied()
                            && leader.log().firstIndex() > before + 1);
            flip(newest(cluster.directory(leader.nodeId()).resolve("collections"), "segment-0"), 64 + 16 + 8);
            cluster.start(late);
            assertFailure(cluster, "segment-0", () -> {});
            cluster.kill(leader.nodeId());
            cluster.run("another leader", cluster::hasLeader);
            cluster.start(leader.nodeId());
            cluster.awaitSameState();
        }
    }

    /** Asserts that the node stops with an error that locates the corruption, whichever thread detects it. */
    private static void assertFailure(Cluster cluster, String file, ThrowingCallable first) {
        assertThatThrownBy(() -> {
                    first.call();
                    cluster.run("corruption to be detected", () -> false);
                })
                .isInstanceOfSatisfying(
                        FaultException.class, fault -> assertThat(fault.code()).isEqualTo(ErrorCode.DATA_CORRUPT))
                .hasMessageContainingAll(file, "offset", "expected", "found");
    }

    /** Creates a stopped single node with a compacted log. */
    private void nodeAlone() throws Exception {
        try (Cluster cluster = new Cluster(directory, 1, Cluster.every(60, 0), Replica.SEGMENT_ROWS)) {
            Replica replica = cluster.start(1);
            cluster.createCollection("a");
            cluster.write(1, 0, 200);
            cluster.run("compacted", () -> replica.log().firstIndex() > 60);
            // Let the snapshot marker reach the journal.
            cluster.turn();
            cluster.turn();
            cluster.stop(1);
        }
    }

    @ParameterizedTest(name = "{0}")
    @EnumSource(Damage.class)
    void aNodeAloneRefusesNamesThePlaceSaysWhatToDoAndChangesNothing(Damage damage) throws Exception {
        nodeAlone();
        Path node = directory.resolve("n1");
        damage.inflict(node);
        Map<Path, Integer> before = contents(node);
        try (Cluster cluster = new Cluster(directory, 1, Cluster.every(60, 0), Replica.SEGMENT_ROWS)) {
            assertThatThrownBy(() -> cluster.start(1))
                    .isInstanceOfSatisfying(
                            FaultException.class,
                            fault -> assertThat(fault.code()).isEqualTo(ErrorCode.DATA_CORRUPT))
                    .hasMessageContaining(node.toString())
                    .hasMessageContaining("no peers")
                    .hasMessageContaining("restore a backup");
        }
        assertThat(contents(node)).containsExactlyEntriesOf(before);
    }

    @Test
    void aNodeAloneThatFoundDamageWhileItRanDoesNotStartAgain() throws Exception {
        nodeAlone();
        flip(newest(directory.resolve("n1").resolve("collections"), "payload-0"), 64 + 2);
        try (Cluster cluster = new Cluster(directory, 1, Cluster.every(60, 0), Replica.SEGMENT_ROWS)) {
            Replica stops = cluster.start(1);
            stops.checkpoints().verifyInBackground();
            assertFailure(cluster, "payload-0", () -> {});
            cluster.kill(1);
            assertThatThrownBy(() -> cluster.start(1))
                    .hasMessageContainingAll(
                            "payload-0", "offset 0", "expected CRC32C", "recorded in", "restore a backup");
        }
    }

    @ParameterizedTest(name = "{0}")
    @EnumSource(Damage.class)
    void aNodeAloneWhoseLogHoldsEverythingReplaysIt(Damage damage) throws Exception {
        try (Cluster cluster = new Cluster(directory, 1, Cluster.every(60, 1_000_000), Replica.SEGMENT_ROWS)) {
            Replica replica = cluster.start(1);
            cluster.createCollection("a");
            cluster.write(1, 0, 200);
            cluster.run("a checkpoint", () -> replica.checkpoints().counters().taken() > 0);
            long applied = replica.applied();
            long hash = replica.hash();
            cluster.kill(1);
            damage.inflict(cluster.directory(1));
            Replica after = cluster.start(1);
            assertThat(after.applied()).isZero();
            cluster.run("the replay", () -> after.applied() >= applied);
            assertThat(after.hash()).isEqualTo(hash);
        }
    }

    @Test
    void aFlippedBitInAnyFileOfAMemberEndsWithEverythingPresentOrIsRepaired() throws Exception {
        try (Cluster cluster = new Cluster(directory, 3, Cluster.every(300, 50), 4096)) {
            int damaged = compactedFollower(cluster);
            Random random = new Random(3);
            for (int round = 0; round < 12; round++) {
                cluster.kill(damaged);
                List<Path> files =
                        List.copyOf(contents(cluster.directory(damaged).resolve("collections"))
                                .keySet());
                Path file = files.get(random.nextInt(files.size()));
                if (Files.size(file) > 0) {
                    flip(file, random.nextLong(Files.size(file)));
                }
                Replica again = cluster.start(damaged);
                try {
                    cluster.write(1, 2000 + 10 * round, 2010 + 10 * round);
                    cluster.awaitSameState();
                    // Taking a checkpoint first verifies the recovered one.
                    again.checkpoints().request();
                    cluster.run(
                            "a checkpoint", () -> again.checkpoints().counters().taken() > 0);
                } catch (FaultException ex) {
                    assertThat(ex.code()).isEqualTo(ErrorCode.DATA_CORRUPT);
                    cluster.kill(damaged);
                    cluster.start(damaged);
                    cluster.awaitSameState();
                }
            }
        }
    }

    private static Map<Path, Integer> contents(Path below) throws IOException {
        Map<Path, Integer> contents = new TreeMap<>();
        try (Stream<Path> all = Files.walk(below)) {
            for (Path file : all.filter(file -> Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS))
                    .filter(file -> !file.toString().contains("journal"))
                    .toList()) {
                contents.put(file, Arrays.hashCode(Files.readAllBytes(file)));
            }
        }
        return contents;
    }
}
