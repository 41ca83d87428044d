package io.grape.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.cluster.metadata.ClusterState;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.shards.ShardRouter;
import io.grape.shards.ShardTable;
import io.grape.shards.table.FirstTable;
import io.grape.store.checkpoint.CheckpointCopy;
import io.grape.store.checkpoint.TestCheckpoints;
import io.grape.store.group.OwnedShards;
import io.grape.store.state.GroupCommands;
import io.grape.store.state.NoStore;
import io.grape.store.state.StateMachine;
import io.grape.store.testing.IgnoredReplies;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests backups in which a shard migrated between the checkpoints of different groups. */
class MovedShardsCopyTest {
    private static final ShardTable BEFORE = FirstTable.of(64, 2, List.of(1));
    /** Shard table after shard 0 migrated from group 1 to group 2. */
    private static final ShardTable AFTER = BEFORE.withOwner(0, 2);

    @TempDir
    Path directory;

    private Path data;

    @BeforeEach
    void groupZeroKnowsThatTheShardHasMoved() {
        data = directory.resolve("data");
        checkpoint(0, 100, new ClusterState(new ShardRouter(AFTER)));
    }

    private void checkpoint(int groupId, long index, GroupCommands commands) {
        byte[] state = new StateMachine(NoStore::create, new IgnoredReplies(), 10, 10, commands).save();
        TestCheckpoints.write(data, groupId, index, state);
    }

    @Test
    void aBackupInWhichAMovedShardIsNowhereIsRefusedUntilItsNewOwnerHasTakenACheckpoint() {
        checkpoint(1, 100, new OwnedShards(1, AFTER));
        checkpoint(2, 100, new OwnedShards(2, BEFORE));
        assertThatThrownBy(() -> CheckpointCopy.copy(data, directory.resolve("early"), null, ClusterState::savedTable))
                .isInstanceOfSatisfying(
                        GrapeException.class,
                        refused -> assertThat(refused.code()).isEqualTo(ErrorCode.BACK_PRESSURE))
                .hasMessageContaining("the shard table assigns shard 0 to group 2, but group 2 does not have it");

        checkpoint(2, 200, new OwnedShards(2, AFTER));
        assertThat(CheckpointCopy.copy(data, directory.resolve("later"), null, ClusterState::savedTable)).hasSize(3);
    }

    @Test
    void aBackupInWhichAMovedShardIsThereTwiceIsRefused() {
        checkpoint(1, 100, new OwnedShards(1, BEFORE));
        checkpoint(2, 100, new OwnedShards(2, AFTER));
        assertThatThrownBy(() -> CheckpointCopy.copy(data, directory.resolve("copy"), null, ClusterState::savedTable))
                .isInstanceOf(GrapeException.class)
                .hasMessageContaining("the shard table assigns shard 0 to group 2, but group 1 has it");
    }

    @Test
    void aBackupOfANodeThatDoesNotHoldEveryGroupSaysWhichAreMissing() {
        checkpoint(1, 100, new OwnedShards(1, AFTER));
        assertThat(backup("part")).contains("does not host groups [2]");
        checkpoint(2, 100, new OwnedShards(2, AFTER));
        assertThat(backup("whole")).contains("Backed up").doesNotContain("does not host");
    }

    private String backup(String target) {
        StringWriter out = new StringWriter();
        PrintWriter printer = new PrintWriter(out, true);
        String to = directory.resolve(target).toString();
        assertThat(GrapeCli.run(printer, printer, "backup", "--data", data.toString(), to))
                .isEqualTo(ExitCode.OK);
        return out.toString();
    }
}
