package io.grape.cluster.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.codecs.FrameCheck;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.shards.load.ShardLoad;
import io.grape.shards.load.ShardLoad.Rates;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class ClusterLoadsTest {
    private static final int SHARDS = 256;
    private static final int LEADER = 1;
    private static final long MS = 1_000_000;

    private final ShardLoad[] counted = LoadSampler.nothing(SHARDS);
    private final ShardLoad[] ofLeader = LoadSampler.nothing(SHARDS);
    private final List<byte[]> sent = new ArrayList<>();
    private int leader = LEADER;
    private boolean isCut;
    private final ClusterLoads teller = new ClusterLoads(2, SHARDS, () -> leader, () -> counted.clone());
    private final ClusterLoads listener = new ClusterLoads(LEADER, SHARDS, () -> LEADER, () -> ofLeader.clone());
    private long nowNs = 1_000 * MS;

    private static ShardLoad load(int shard, double rate, long rows) {
        return new ShardLoad(
                shard, 3, new Rates(rate, rate, rate, rate), new Rates(rate, 1, 2, rate), rows, 5, rows * 8);
    }

    private boolean take(int nodeId, DirectBuffer message, int offset, int length) {
        assertThat(nodeId).isEqualTo(leader);
        byte[] copy = new byte[length];
        message.getBytes(offset, copy);
        if (!isCut) {
            sent.add(copy);
            UnsafeBuffer frame = new UnsafeBuffer(copy);
            assertThat(FrameCheck.check(frame, 0, length)).isEqualTo(ErrorCode.OK);
            listener.heard(frame, 0, nowNs);
        }
        return !isCut;
    }

    /** Advances the clock, polls both nodes and returns the number of messages sent. */
    private int turn(long laterMs) {
        int before = sent.size();
        nowNs += laterMs * MS;
        teller.tell(this::take, nowNs);
        listener.tell(this::take, nowNs);
        return sent.size() - before;
    }

    @Test
    void plansAreMadeFromTheSumsThatPeopleSee() {
        ofLeader[7] = load(7, 10, 40);
        counted[7] = load(7, 30, 41);
        turn(100);
        double[] cpuNs = new double[SHARDS];
        long[] heldBytes = new long[SHARDS];
        listener.forPlans(cpuNs, heldBytes);
        assertThat(cpuNs[7]).isEqualTo(listener.all()[7].usual().cpuNs()).isEqualTo(40);
        assertThat(heldBytes[7]).isEqualTo(listener.all()[7].heldBytes()).isEqualTo(41 * 8);

        isCut = true;
        turn(90_000);
        listener.forPlans(cpuNs, heldBytes);
        assertThat(cpuNs[7]).as("old reports expire").isEqualTo(10);
    }

    @Test
    void onlyWhatChangedLeavesAndIsAddedUp() {
        ofLeader[7] = load(7, 10, 40);
        counted[7] = load(7, 30, 41);
        counted[9] = load(9, 1, 0);
        assertThat(turn(100)).isEqualTo(1);
        assertThat(turn(50)).as("at most ten reports per second").isZero();
        assertThat(turn(100)).as("nothing changed").isZero();
        ShardLoad sum = listener.all()[7];
        assertThat(sum.now().reads()).isEqualTo(40);
        assertThat(sum.now().writes()).as("a write applied on two replicas counts once").isEqualTo(30);
        assertThat(sum.usual().cpuNs()).isEqualTo(40);
        assertThat(sum.rows()).isEqualTo(41);
        assertThat(listener.all()[9].groupId()).isEqualTo(3);
        assertThat(listener.all()[8].isNone()).isTrue();
        counted[7] = load(7, 31, 41);
        assertThat(turn(100)).as("changed by less than a tenth").isZero();
        counted[7] = load(7, 60, 41);
        assertThat(turn(100)).isEqualTo(1);
        assertThat(listener.all()[7].now().reads()).isEqualTo(70);
        assertThat(sent).allMatch(message -> message.length < 5_000);
    }

    @Test
    void manyShardsLeaveInSeveralMessagesAndEachIsTold() {
        for (int shard = 0; shard < SHARDS; shard++) {
            counted[shard] = load(shard, shard + 1, 1);
        }
        int messages = 0;
        for (int i = 0; i < 6; i++) {
            messages += turn(100);
        }
        assertThat(messages).isEqualTo(4);
        for (ShardLoad heard : listener.all()) {
            assertThat(heard.now().reads()).isEqualTo(heard.shard() + 1);
        }
    }

    @Test
    void whatIsLostIsToldAgainAndANewLeaderHearsEverything() {
        counted[3] = load(3, 5, 9);
        isCut = true;
        turn(100);
        isCut = false;
        assertThat(turn(100)).as("retry after a failed send").isEqualTo(1);
        assertThat(turn(30_000)).as("refresh after 30 seconds").isEqualTo(1);
        leader = 4;
        assertThat(turn(100)).as("report to the new leader").isEqualTo(1);
        leader = -1;
        assertThat(turn(100)).isZero();
        leader = 2;
        assertThat(turn(100)).as("the leader does not report to itself").isZero();
    }

    @Test
    void aNodeThatIsSilentForLongCountsNoMore() {
        counted[3] = load(3, 5, 9);
        turn(100);
        assertThat(listener.all()[3].isNone()).isFalse();
        leader = -1;
        turn(89_000);
        assertThat(listener.all()[3].isNone()).isFalse();
        turn(2_000);
        assertThat(listener.all()[3].isNone()).isTrue();
        assertThat(ClusterLoads.none(4).all()).hasSize(4);
    }
}
