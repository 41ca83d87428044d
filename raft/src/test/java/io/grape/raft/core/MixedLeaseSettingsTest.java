package io.grape.raft.core;

import static io.grape.raft.core.TestReplica.MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.grape.codecs.sbe.AppendReplyDecoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests leases during a rolling restart, when nodes have different timing settings and versions. */
class MixedLeaseSettingsTest extends PitfallTests {
    private static final int HEADER_LENGTH = MessageHeaderEncoder.ENCODED_LENGTH;
    private static final int FOLLOWER = 1;

    private final TestReplica leader =
            new TestReplica(TestReplica.configOf(3, timing(100, 80)), RaftRules.PAPER, true).becomeLeader();

    @ParameterizedTest
    @CsvSource({"100, 80, true", "100, 10, true", "200, 80, true", "99, 80, false", "100, 0, false", "200, 0, false"})
    void leaseRequiresFollowerWithLeasesAndSufficientTimeout(int timeoutMs, int leasePercent, boolean expectLease) {
        leader.step(encodeFollowerResponse(timing(timeoutMs, leasePercent)));

        assertThat(leader.group.commitIndex()).isOne();
        assertThat(leader.group.holdsLease(leader.nowNs)).isEqualTo(expectLease);
    }

    @Test
    void pitfall41LeaseNeverOutlastsFollowerTimeout() {
        TestReplica longTimeoutLeader = new TestReplica(leader.config, rules).becomeLeader();
        int length = encodeFollowerResponse(timing(50, 80));
        longTimeoutLeader.buffer().putBytes(0, leader.buffer(), 0, length);

        longTimeoutLeader.step(length);

        assertThat(longTimeoutLeader.group.holdsLease(longTimeoutLeader.nowNs + 50 * MS))
                .isFalse();
    }

    @Test
    void restartedFollowerMustConfirmLeaseSupportAgain() {
        leader.step(encodeFollowerResponse(timing(100, 80)));
        leader.incarnation++;

        leader.tick(30 * MS);
        leader.heartbeatResponse(FOLLOWER, leader.group.term(), lastRequestId(), 0);
        assertThat(leader.group.holdsLease(leader.nowNs)).isFalse();

        leader.appendAccepted(FOLLOWER, 1, lastRequestId());
        assertThat(leader.group.holdsLease(leader.nowNs)).isTrue();
    }

    @Test
    void responseWithoutAPromiseIsMalformed() {
        encodeFollowerResponse(timing(100, 80));
        int length = truncateTo(AppendReplyDecoder.promiseNsEncodingOffset());

        assertThat(new RaftAdapter().wrap(leader.buffer(), 0, length)).isEqualTo(RaftAdapter.MALFORMED);
    }

    private static RaftTiming timing(int timeoutMs, int leasePercent) {
        return new RaftTiming(timeoutMs * MS, 20 * MS, 10 * MS, 4).withLease(leasePercent);
    }

    /** Copies a real follower's response to the first entry into the leader's buffer, and returns its length. */
    private int encodeFollowerResponse(RaftTiming timing) {
        TestReplica follower = new TestReplica(new RaftConfig(
                TestReplica.GROUP,
                FOLLOWER,
                leader.config.members(),
                timing,
                SimCluster.LIMITS,
                42,
                TestGroups.untracked(1)));
        int length = follower.encodeAppend(0, 1, 0, 0, 0, 1);
        follower.group.step(follower.buffer(), 0, length, 0, follower.out);
        MessageList responses = follower.out.sendOnceDurable();
        leader.buffer().putBytes(0, responses.buffer(), responses.offset(0), responses.length(0));
        return responses.length(0);
    }

    private int truncateTo(int blockLength) {
        new MessageHeaderEncoder().wrap(leader.buffer(), 0).blockLength(blockLength);
        return HEADER_LENGTH + blockLength;
    }

    private long lastRequestId() {
        return leader.group.state().peers.find(FOLLOWER).lastRequestId();
    }
}
