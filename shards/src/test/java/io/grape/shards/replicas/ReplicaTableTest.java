package io.grape.shards.replicas;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.shards.ShardTable;
import io.grape.shards.table.FirstTable;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class ReplicaTableTest {
    private static final List<Integer> FOUNDERS = List.of(1, 2, 3);
    private static final ShardTable FIRST = FirstTable.of(16, 3, FOUNDERS);

    private final ReplicaTable table = new ReplicaTable(FIRST);

    private GroupReplicas group(int groupId) {
        return Objects.requireNonNull(table.of(groupId));
    }

    @Test
    void theFirstGroupsAreAtHomeOnTheFoundersInTurn() {
        assertThat(table.groups()).extracting(GroupReplicas::groupId).containsExactly(1, 2, 3);
        assertThat(table.groups()).extracting(GroupReplicas::home).containsExactly(1, 2, 3);
        assertThat(group(2).wanted()).isEqualTo(FOUNDERS);
        assertThat(group(2).isReported()).isFalse();
        assertThat(group(2).isSettled()).as("membership has not been reported").isFalse();
    }

    @Test
    void aWishForMembersThatWereLookedAtLongAgoIsVoid() {
        assertThat(table.report(1, 7, FOUNDERS, List.of())).isTrue();
        assertThat(group(1).isSettled()).isTrue();
        assertThat(table.want(1, 6, List.of(1, 2, 4), true)).isFalse();
        assertThat(table.want(1, 7, List.of(4, 2, 1), true)).isTrue();
        assertThat(group(1).wanted()).containsExactly(1, 2, 4);
        assertThat(group(1).isPinned()).isTrue();
        assertThat(group(1).isSettled()).isFalse();
        assertThat(table.want(1, 7, List.of(4, 2, 1), true)).as("duplicate command").isFalse();
        assertThat(table.want(9, 7, FOUNDERS, false)).as("no such group").isFalse();
        assertThat(table.want(1, 7, List.of(), false)).isFalse();
        assertThat(table.want(1, 7, List.of(1, 1), false)).isFalse();
        assertThat(table.want(1, 7, List.of(1, 2, 3, 4, 5, 6, 7, 8, 9, 10), false))
                .isFalse();
    }

    @Test
    void anOlderReportChangesNothing() {
        table.report(1, 7, List.of(1, 2), List.of(3));
        assertThat(table.report(1, 7, FOUNDERS, List.of())).isFalse();
        assertThat(table.report(1, 5, FOUNDERS, List.of())).isFalse();
        assertThat(table.report(9, 8, FOUNDERS, List.of())).isFalse();
        assertThat(group(1).learners()).containsExactly(3);
        assertThat(group(1).names(3)).isTrue();
    }

    @Test
    void aNewGroupServesOnceItsWantedNodesVote() {
        assertThat(table.create(5, 4, List.of(1, 4))).as("the next group id is 4").isFalse();
        assertThat(table.create(4, 4, List.of(1, 2))).as("voters exclude the home node").isFalse();
        assertThat(table.create(4, 4, List.of(4, 1))).isTrue();
        assertThat(table.create(4, 4, List.of(4, 1))).as("duplicate command").isFalse();
        assertThat(group(4).phase()).isEqualTo(GroupPhase.FORMING);
        table.report(4, 1, List.of(4), List.of());
        assertThat(group(4).phase()).isEqualTo(GroupPhase.FORMING);
        table.report(4, 9, List.of(1, 4), List.of());
        assertThat(group(4).phase()).isEqualTo(GroupPhase.SERVING);
    }

    @Test
    void aGroupRetiresIsParkedAndIsMadeForAnotherNode() {
        assertThat(table.park(3)).as("group is serving").isFalse();
        assertThat(table.retire(3)).isTrue();
        assertThat(table.retire(3)).isFalse();
        assertThat(group(3).phase().isInTable()).isTrue();
        assertThat(table.resume(3)).isTrue();
        table.retire(3);
        table.report(3, 4, List.of(1), List.of());
        assertThat(table.park(3)).isTrue();
        assertThat(group(3).phase().isInTable()).isFalse();
        assertThat(table.create(3, 5, List.of(5, 1))).isTrue();
        assertThat(group(3).home()).isEqualTo(5);
        assertThat(group(3).phase()).isEqualTo(GroupPhase.FORMING);
    }

    @Test
    void aGroupIsNotParkedBeforeItsFounderWasHeardOf() {
        table.create(4, 4, List.of(4, 1));
        assertThat(table.park(4)).as("bootstrap status is unknown").isFalse();
        table.report(4, 1, List.of(4), List.of());
        assertThat(table.park(4)).isTrue();
    }

    @Test
    void aGroupThatIsLostNamesNobodyAndItsNumberIsNotUsedAgain() {
        table.report(1, 7, FOUNDERS, List.of());
        assertThat(table.giveUp(1, 7)).as("group is serving").isFalse();
        assertThat(table.giveUp(9, 7)).as("no such group").isFalse();
        table.create(4, 4, List.of(4, 1));
        assertThat(table.giveUp(4, 3))
                .as("stale configuration index")
                .isFalse();
        assertThat(table.giveUp(4, GroupReplicas.NEVER_REPORTED)).isTrue();
        assertThat(group(4).names(4) || group(4).names(1)).isFalse();
        assertThat(group(4).isSettled()).isTrue();
        assertThat(table.report(4, 9, List.of(4), List.of()))
                .as("late report from a recovered replica")
                .isFalse();
        assertThat(table.want(4, group(4).configurationIndex(), List.of(1), true))
                .isFalse();
        assertThat(table.create(4, 5, List.of(5))).isFalse();
        assertThat(table.create(5, 5, List.of(5))).isTrue();
    }

    @Test
    void aNodeThatAnEarlierWishNamedStaysNamedUntilTheGroupStandsWhereItShould() {
        table.report(1, 7, List.of(1, 2, 3), List.of());
        table.want(1, 7, List.of(1, 2, 4), false);
        table.want(1, 7, List.of(1, 2, 5), false);
        assertThat(group(1).names(4))
                .as("the leader may already be adding node 4")
                .isTrue();
        table.report(1, 8, List.of(1, 2, 3), List.of(5));
        assertThat(group(1).names(4)).isTrue();
        assertThat(group(1).names(3)).isTrue();
        table.report(1, 9, List.of(1, 2, 5), List.of());
        assertThat(group(1).names(4)).isFalse();
        assertThat(group(1).names(3)).isFalse();
    }

    @Test
    void bytesOfBeforeNodesWereAskedAreRead() {
        ReplicaTable none = new ReplicaTable(FirstTable.of(16, 1, List.of(9)));
        none.decode(bytes(1, 1, 1, 2, 0, 0, 7, 0, 1, 2, 1, 2, 0, 0));
        assertThat(none.of(1)).isNotNull();
        assertThat(none.of(1).names(2)).isTrue();
        assertThat(none.of(1).asked()).isEmpty();
    }

    @Test
    void drainsBeginChangeAndEnd() {
        assertThat(table.drain(new Drain(2, 2, false))).isFalse();
        assertThat(table.drain(new Drain(2, ReplicaMove.NOBODY, true))).isTrue();
        assertThat(table.drain(new Drain(2, ReplicaMove.NOBODY, true))).isFalse();
        assertThat(table.drain(new Drain(2, 4, false))).isTrue();
        assertThat(table.drains()).containsExactly(new Drain(2, 4, false));
        assertThat(table.cancelDrain(2)).isTrue();
        assertThat(table.cancelDrain(2)).isFalse();
    }

    @Test
    void itIsTheSameAfterItWasSavedAndLoaded() {
        table.report(1, 7, List.of(1, 2), List.of(3));
        table.want(1, 7, List.of(1, 2, 4), true);
        table.create(4, 4, List.of(1, 4));
        table.drain(new Drain(2, 4, false));
        ReplicaTable loaded = new ReplicaTable(FirstTable.of(16, 1, List.of(9)));
        loaded.decode(ByteBuffer.wrap(table.encode()).order(ByteOrder.LITTLE_ENDIAN));
        assertThat(loaded.groups()).isEqualTo(table.groups());
        assertThat(loaded.drains()).isEqualTo(table.drains());
        assertThat(loaded.encode()).isEqualTo(table.encode());
        loaded.reset(FIRST);
        assertThat(loaded.drains()).isEmpty();
    }

    /** No group would remain to receive its shards. */
    @Test
    void theLastGroupThatServesDoesNotRetire() {
        assertThat(table.retire(1)).isTrue();
        assertThat(table.retire(2)).isTrue();
        assertThat(table.retire(3)).isFalse();
        assertThat(table.resume(1)).isTrue();
        assertThat(table.retire(3)).isTrue();
    }

    /** The two commands race when an operator drains a node just as its unreachability timeout expires. */
    @Test
    void whatAPersonAskedForIsNotReplacedByWhatTheClusterBeginsByItself() {
        Drain asked = new Drain(3, 4, false);
        Drain begun = new Drain(3, ReplicaMove.NOBODY, true);
        assertThat(table.drain(begun)).isTrue();
        assertThat(table.drain(asked)).isTrue();
        assertThat(table.drain(begun)).isFalse();
        assertThat(table.endAutomaticDrain(3)).as("the node is reachable again").isFalse();
        assertThat(table.drains()).containsExactly(asked);
        assertThat(table.cancelDrain(3)).isTrue();
        table.drain(begun);
        assertThat(table.endAutomaticDrain(3)).isTrue();
    }

    @Test
    void bytesOfAnotherKindAreRefused() {
        assertThatThrownBy(() -> table.decode(bytes(3, 0, 0))).hasMessageContaining("version 3");
        assertThatThrownBy(() -> table.decode(bytes(1, 1 << 30, 0))).hasMessageContaining("entries");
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
