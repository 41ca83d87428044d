package io.grape.cluster.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.codecs.FrameValidator;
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

    private final ShardLoad[] reporterLoads = LoadSampler.emptyLoads(SHARDS);
    private final ShardLoad[] leaderLoads = LoadSampler.emptyLoads(SHARDS);
    private final List<byte[]> sent = new ArrayList<>();
    private int leader = LEADER;
    private boolean isPartitioned;
    private final ClusterLoads reporter = new ClusterLoads(2, SHARDS, () -> leader, () -> reporterLoads.clone());
    private final ClusterLoads aggregator = new ClusterLoads(LEADER, SHARDS, () -> leader, () -> leaderLoads.clone());
    private long nowNs = 1_000 * MS;

    private static ShardLoad load(int shard, double rate, long rows) {
        return new ShardLoad(
                shard, 3, new Rates(rate, rate, rate, rate), new Rates(rate, 1, 2, rate), rows, 5, rows * 8);
    }

    private boolean deliver(int nodeId, DirectBuffer message, int offset, int length) {
        assertThat(nodeId).isEqualTo(leader);
        byte[] copy = new byte[length];
        message.getBytes(offset, copy);
        if (!isPartitioned) {
            sent.add(copy);
            UnsafeBuffer frame = new UnsafeBuffer(copy);
            assertThat(FrameValidator.validate(frame, 0, length)).isEqualTo(ErrorCode.OK);
            aggregator.onReport(frame, 0, nowNs);
        }
        return !isPartitioned;
    }

    /** Advances the clock, polls both nodes and returns the number of messages sent. */
    private int advance(long elapsedMs) {
        int before = sent.size();
        nowNs += elapsedMs * MS;
        reporter.sendReport(this::deliver, nowNs);
        aggregator.sendReport(this::deliver, nowNs);
        return sent.size() - before;
    }

    @Test
    void plannerInputsMatchReportedTotals() {
        leaderLoads[7] = load(7, 10, 40);
        reporterLoads[7] = load(7, 30, 41);
        advance(100);
        double[] cpuNs = new double[SHARDS];
        long[] storedBytes = new long[SHARDS];
        aggregator.copyPlannerInputs(cpuNs, new double[SHARDS], storedBytes);
        assertThat(cpuNs[7]).isEqualTo(aggregator.all()[7].longTerm().cpuNs()).isEqualTo(40);
        assertThat(storedBytes[7]).isEqualTo(aggregator.all()[7].storedBytes()).isEqualTo(41 * 8);

        isPartitioned = true;
        advance(90_000);
        aggregator.copyPlannerInputs(cpuNs, new double[SHARDS], storedBytes);
        assertThat(cpuNs[7]).as("old reports expire").isEqualTo(10);
    }

    @Test
    void formerLeaderForgetsTheReportsThatItNoLongerReceives() {
        reporterLoads[7] = load(7, 30, 41);
        advance(100);
        assertThat(aggregator.all()[7].rows()).isEqualTo(41);

        leader = 2;
        advance(100);

        assertThat(aggregator.all()[7].rows()).isZero();
    }

    @Test
    void onlyChangedLoadsAreReportedAndAggregated() {
        leaderLoads[7] = load(7, 10, 40);
        reporterLoads[7] = load(7, 30, 41);
        reporterLoads[9] = load(9, 1, 0);
        assertThat(advance(100)).isEqualTo(1);
        assertThat(advance(50)).as("at most ten reports per second").isZero();
        assertThat(advance(100)).as("nothing changed").isZero();
        ShardLoad sum = aggregator.all()[7];
        assertThat(sum.shortTerm().reads()).isEqualTo(40);
        assertThat(sum.shortTerm().writes())
                .as("a write applied on two replicas counts once")
                .isEqualTo(30);
        assertThat(sum.longTerm().cpuNs()).isEqualTo(40);
        assertThat(sum.rows()).isEqualTo(41);
        assertThat(aggregator.all()[9].groupId()).isEqualTo(3);
        assertThat(aggregator.all()[8].isEmpty()).isTrue();
        reporterLoads[7] = load(7, 31, 41);
        assertThat(advance(100)).as("changed by less than a tenth").isZero();
        reporterLoads[7] = load(7, 60, 41);
        assertThat(advance(100)).isEqualTo(1);
        assertThat(aggregator.all()[7].shortTerm().reads()).isEqualTo(70);
        assertThat(sent).allMatch(message -> message.length < 5_000);
    }

    @Test
    void splitsLargeReportAcrossMessages() {
        for (int shard = 0; shard < SHARDS; shard++) {
            reporterLoads[shard] = load(shard, shard + 1, 1);
        }
        int messages = 0;
        for (int i = 0; i < 6; i++) {
            messages += advance(100);
        }
        assertThat(messages).isEqualTo(4);
        for (ShardLoad received : aggregator.all()) {
            assertThat(received.shortTerm().reads()).isEqualTo(received.shard() + 1);
        }
    }

    @Test
    void resendsAfterFailureRefreshIntervalAndLeaderChange() {
        reporterLoads[3] = load(3, 5, 9);
        isPartitioned = true;
        advance(100);
        isPartitioned = false;
        assertThat(advance(100)).as("retry after a failed send").isEqualTo(1);
        assertThat(advance(30_000)).as("refresh after 30 seconds").isEqualTo(1);
        leader = 4;
        assertThat(advance(100)).as("report to the new leader").isEqualTo(1);
        leader = -1;
        assertThat(advance(100)).isZero();
        leader = 2;
        assertThat(advance(100)).as("the leader does not report to itself").isZero();
    }

    @Test
    void reportsFromUnreachableNodeExpire() {
        reporterLoads[3] = load(3, 5, 9);
        advance(100);
        assertThat(aggregator.all()[3].isEmpty()).isFalse();
        leader = -1;
        advance(89_000);
        assertThat(aggregator.all()[3].isEmpty()).isFalse();
        advance(2_000);
        assertThat(aggregator.all()[3].isEmpty()).isTrue();
        assertThat(new ClusterLoads(-1, 4, () -> -1, () -> LoadSampler.emptyLoads(4)).all())
                .hasSize(4);
    }
}
