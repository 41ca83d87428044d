package io.grape.shards.replicas;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.shards.ShardTable;
import io.grape.shards.table.InitialShardTable;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class ReplicaTableTest {
    private static final List<Integer> INITIAL_MEMBERS = List.of(1, 2, 3);
    private static final ShardTable INITIAL_TABLE = InitialShardTable.of(16, 3, INITIAL_MEMBERS);

    private final ReplicaTable table = new ReplicaTable(INITIAL_TABLE);

    private GroupReplicas group(int groupId) {
        return Objects.requireNonNull(table.get(groupId));
    }

    @Test
    void initialHomeNodesAreAssignedRoundRobin() {
        assertThat(table.groups()).extracting(GroupReplicas::groupId).containsExactly(1, 2, 3);
        assertThat(table.groups()).extracting(GroupReplicas::homeNodeId).containsExactly(1, 2, 3);
        assertThat(group(2).desiredVoters()).isEqualTo(INITIAL_MEMBERS);
        assertThat(group(2).isReported()).isFalse();
        assertThat(group(2).isConverged())
                .as("membership has not been reported")
                .isFalse();
    }

    @Test
    void staleOrInvalidAssignmentIsIgnored() {
        assertThat(table.reportMembers(1, 7, INITIAL_MEMBERS, List.of(), List.of()))
                .isTrue();
        assertThat(group(1).isConverged()).isTrue();
        assertThat(table.assign(1, 6, List.of(1, 2, 4), true)).isFalse();
        assertThat(table.assign(1, 7, List.of(4, 2, 1), true)).isTrue();
        assertThat(group(1).desiredVoters()).containsExactly(1, 2, 4);
        assertThat(group(1).isPinned()).isTrue();
        assertThat(group(1).isConverged()).isFalse();
        assertThat(table.assign(1, 7, List.of(4, 2, 1), true))
                .as("duplicate command")
                .isFalse();
        assertThat(table.assign(9, 7, INITIAL_MEMBERS, false))
                .as("no such group")
                .isFalse();
        assertThat(table.assign(1, 7, List.of(), false)).isFalse();
        assertThat(table.assign(1, 7, List.of(1, 1), false)).isFalse();
        assertThat(table.assign(1, 7, List.of(1, 2, 3, 4, 5, 6, 7, 8, 9, 10), false))
                .isFalse();
    }

    @Test
    void staleReportIsIgnored() {
        table.reportMembers(1, 7, List.of(1, 2), List.of(3), List.of());
        assertThat(table.reportMembers(1, 7, INITIAL_MEMBERS, List.of(), List.of()))
                .isFalse();
        assertThat(table.reportMembers(1, 5, INITIAL_MEMBERS, List.of(), List.of()))
                .isFalse();
        assertThat(table.reportMembers(9, 8, INITIAL_MEMBERS, List.of(), List.of()))
                .isFalse();
        assertThat(group(1).learners()).containsExactly(3);
        assertThat(group(1).references(3)).isTrue();
    }

    @Test
    void newGroupServesOnceMembershipConverges() {
        assertThat(table.create(5, 4, List.of(1, 4)))
                .as("the next group id is 4")
                .isFalse();
        assertThat(table.create(4, 4, List.of(1, 2)))
                .as("voters exclude the home node")
                .isFalse();
        assertThat(table.create(4, 4, List.of(4, 1))).isTrue();
        assertThat(table.create(4, 4, List.of(4, 1))).as("duplicate command").isFalse();
        assertThat(group(4).phase()).isEqualTo(GroupPhase.FORMING);
        table.reportMembers(4, 1, List.of(4), List.of(), List.of());
        assertThat(group(4).phase()).isEqualTo(GroupPhase.FORMING);
        table.reportMembers(4, 9, List.of(1, 4), List.of(), List.of());
        assertThat(group(4).phase()).isEqualTo(GroupPhase.SERVING);
    }

    @Test
    void retiredGroupCanBeParkedAndReused() {
        assertThat(table.park(3)).as("group is serving").isFalse();
        assertThat(table.retire(3)).isTrue();
        assertThat(table.retire(3)).isFalse();
        assertThat(group(3).phase().isInTable()).isTrue();
        assertThat(table.resume(3)).isTrue();
        table.retire(3);
        table.reportMembers(3, 4, List.of(1), List.of(), List.of());
        assertThat(table.park(3)).isTrue();
        assertThat(group(3).phase().isInTable()).isFalse();
        assertThat(table.create(3, 5, List.of(5, 1))).isTrue();
        assertThat(group(3).homeNodeId()).isEqualTo(5);
        assertThat(group(3).phase()).isEqualTo(GroupPhase.FORMING);
    }

    @Test
    void unreportedGroupCannotBeParked() {
        table.create(4, 4, List.of(4, 1));
        assertThat(table.park(4)).as("bootstrap status is unknown").isFalse();
        table.reportMembers(4, 1, List.of(4), List.of(), List.of());
        assertThat(table.park(4)).isTrue();
    }

    @Test
    void lostGroupHasNoMembersAndItsIdIsNotReused() {
        table.reportMembers(1, 7, INITIAL_MEMBERS, List.of(), List.of());
        assertThat(table.abandon(1, 7)).as("group is serving").isFalse();
        assertThat(table.abandon(9, 7)).as("no such group").isFalse();
        table.create(4, 4, List.of(4, 1));
        assertThat(table.abandon(4, 3)).as("stale configuration index").isFalse();
        assertThat(table.abandon(4, GroupReplicas.NEVER_REPORTED)).isTrue();
        assertThat(group(4).references(4) || group(4).references(1)).isFalse();
        assertThat(group(4).isConverged()).isTrue();
        assertThat(table.reportMembers(4, 9, List.of(4), List.of(), List.of()))
                .as("late report from a recovered replica")
                .isFalse();
        assertThat(table.assign(4, group(4).configurationIndex(), List.of(1), true))
                .isFalse();
        assertThat(table.create(4, 5, List.of(5))).isFalse();
        assertThat(table.create(5, 5, List.of(5))).isTrue();
    }

    @Test
    void formerTargetStaysReferencedUntilMembershipConverges() {
        table.reportMembers(1, 7, List.of(1, 2, 3), List.of(), List.of());
        table.assign(1, 7, List.of(1, 2, 4), false);
        table.assign(1, 7, List.of(1, 2, 5), false);
        assertThat(group(1).references(4))
                .as("the leader may already be adding node 4")
                .isTrue();
        table.reportMembers(1, 8, List.of(1, 2, 3), List.of(5), List.of());
        assertThat(group(1).references(4)).isTrue();
        assertThat(group(1).references(3)).isTrue();
        table.reportMembers(1, 9, List.of(1, 2, 5), List.of(), List.of());
        assertThat(group(1).references(4)).isFalse();
        assertThat(group(1).references(3)).isFalse();
    }

    @Test
    void drainCanBeStartedRetargetedAndCancelled() {
        assertThat(table.drain(new Drain(2, 2, false))).isFalse();
        assertThat(table.drain(new Drain(2, ReplicaMove.NO_NODE, true))).isTrue();
        assertThat(table.drain(new Drain(2, ReplicaMove.NO_NODE, true))).isFalse();
        assertThat(table.drain(new Drain(2, 4, false))).isTrue();
        assertThat(table.drains()).containsExactly(new Drain(2, 4, false));
        assertThat(table.cancelDrain(2)).isTrue();
        assertThat(table.cancelDrain(2)).isFalse();
    }

    @Test
    void tableRoundTrips() {
        table.reportMembers(1, 7, List.of(1, 2), List.of(3), List.of());
        table.assign(1, 7, List.of(1, 2, 4), true);
        table.create(4, 4, List.of(1, 4));
        table.drain(new Drain(2, 4, false));
        ReplicaTable loaded = new ReplicaTable(InitialShardTable.of(16, 1, List.of(9)));
        loaded.decode(ByteBuffer.wrap(table.encode()).order(ByteOrder.LITTLE_ENDIAN));
        assertThat(loaded.groups()).isEqualTo(table.groups());
        assertThat(loaded.drains()).isEqualTo(table.drains());
        assertThat(loaded.encode()).isEqualTo(table.encode());
    }

    /** No group would remain to receive its shards. */
    @Test
    void lastServingGroupCannotRetire() {
        assertThat(table.retire(1)).isTrue();
        assertThat(table.retire(2)).isTrue();
        assertThat(table.retire(3)).isFalse();
        assertThat(table.resume(1)).isTrue();
        assertThat(table.retire(3)).isTrue();
    }

    /** The two commands race when an operator drains a node just as its unreachability timeout expires. */
    @Test
    void automaticDrainDoesNotOverrideManualDrain() {
        Drain manual = new Drain(3, 4, false);
        Drain automatic = new Drain(3, ReplicaMove.NO_NODE, true);
        assertThat(table.drain(automatic)).isTrue();
        assertThat(table.drain(manual)).isTrue();
        assertThat(table.drain(automatic)).isFalse();
        assertThat(table.endAutomaticDrain(3)).as("the node is reachable again").isFalse();
        assertThat(table.drains()).containsExactly(manual);
        assertThat(table.cancelDrain(3)).isTrue();
        table.drain(automatic);
        assertThat(table.endAutomaticDrain(3)).isTrue();
    }

    @Test
    void rejectsTruncatedInputWithoutChangingState() {
        table.drain(new Drain(2, 4, false));
        byte[] encoded = table.encode();
        for (int length = 0; length < encoded.length; length++) {
            ByteBuffer truncated = ByteBuffer.wrap(encoded, 0, length).order(ByteOrder.LITTLE_ENDIAN);
            assertThatThrownBy(() -> table.decode(truncated)).isInstanceOf(IllegalArgumentException.class);
            assertThat(table.encode()).isEqualTo(encoded);
        }
    }

    @Test
    void nonVoterConvergesOnlyOnceItHasCaughtUp() {
        table.reportMembers(1, 7, INITIAL_MEMBERS, List.of(), List.of());
        assertThat(table.assignNonVoters(1, 6, List.of(4))).as("stale index").isFalse();
        assertThat(table.assignNonVoters(1, 7, List.of(3, 4))).isTrue();
        assertThat(group(1).desiredNonVoters()).containsExactly(4);
        assertThat(group(1).references(4)).isTrue();

        table.reportMembers(1, 8, INITIAL_MEMBERS, List.of(4), List.of());
        assertThat(group(1).isConverged()).isFalse();
        assertThat(table.reportMembers(1, 8, INITIAL_MEMBERS, List.of(4), List.of(4)))
                .isTrue();
        assertThat(table.reportMembers(1, 8, INITIAL_MEMBERS, List.of(4), List.of()))
                .as("a delayed report")
                .isFalse();
        assertThat(group(1).isConverged()).isTrue();
    }

    @Test
    void layoutAndNonVotersAreSavedInAFormatThatOnlyTheyNeed() {
        assertThat(table.encode()[0]).as("the version that 0.4 reads").isEqualTo((byte) 2);
        table.setLayout(Layout.FULL_COPIES);
        table.reportMembers(2, 7, INITIAL_MEMBERS, List.of(4), List.of(4));
        table.assignNonVoters(2, 7, List.of(4, 5));

        ReplicaTable copy = new ReplicaTable(INITIAL_TABLE);
        copy.decode(ByteBuffer.wrap(table.encode()).order(ByteOrder.LITTLE_ENDIAN));

        assertThat(copy.layout()).isEqualTo(Layout.FULL_COPIES);
        assertThat(copy.groups()).isEqualTo(table.groups());
    }

    @Test
    void readsAndWritesTheFormatOfRelease050() {
        String groupWithOneVoter = "01000000 01000000 01000000 00000000 0700000000000000"
                + " 01000000 01000000 01000000 01000000 01000000 04000000 00000000";
        String layoutAndNonVoters = "01000000 02000000 04000000 05000000 01000000 04000000";
        byte[] saved = HexFormat.of()
                .parseHex(("03000000 01000000" + groupWithOneVoter + "00000000" + layoutAndNonVoters).replace(" ", ""));

        table.decode(ByteBuffer.wrap(saved).order(ByteOrder.LITTLE_ENDIAN));

        assertThat(table.layout()).isEqualTo(Layout.FULL_COPIES);
        assertThat(group(1).desiredNonVoters()).containsExactly(4, 5);
        assertThat(group(1).nonVoters()).containsExactly(4);
        assertThat(table.encode()).isEqualTo(saved);
    }

    @Test
    void rejectsMalformedInput() {
        assertThatThrownBy(() -> table.decode(bytes(4, 0, 0))).hasMessageContaining("version 4");
        assertThatThrownBy(() -> table.decode(bytes(2, 1 << 30, 0))).hasMessageContaining("entries");
        assertThatThrownBy(() -> GroupPhase.of(5)).isInstanceOf(IllegalArgumentException.class);
        assertThat(List.of(GroupPhase.values())).allMatch(phase -> GroupPhase.of(phase.code()) == phase);
    }

    private static ByteBuffer bytes(int... values) {
        ByteBuffer buffer = ByteBuffer.allocate(values.length * Integer.BYTES).order(ByteOrder.LITTLE_ENDIAN);
        for (int value : values) {
            buffer.putInt(value);
        }
        return buffer.flip();
    }
}
