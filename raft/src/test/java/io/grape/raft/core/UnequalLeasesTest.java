package io.grape.raft.core;

import static io.grape.raft.core.TestReplica.MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.grape.codecs.sbe.AppendReplyDecoder;
import io.grape.codecs.sbe.AppendReplyEncoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests leases during a rolling restart, when nodes have different timing settings and versions. */
class UnequalLeasesTest extends PitfallTests {
    private static final int HEADER = MessageHeaderEncoder.ENCODED_LENGTH;
    private static final int FOLLOWER = 1;

    private final TestReplica leader =
            new TestReplica(TestReplica.configOf(3, timing(100, 80)), RaftRules.PAPER, true).leading();

    @ParameterizedTest
    @CsvSource({"100, 80, true", "100, 10, true", "200, 80, true", "99, 80, false", "100, 0, false", "200, 0, false"})
    void aLeaseRestsOnlyOnWhoHasLeasesAndWaitsAtLeastAsLong(int timeoutMs, int leasePercent, boolean holds) {
        leader.step(answerOf(timing(timeoutMs, leasePercent)));

        assertThat(leader.group.commitIndex()).isOne();
        assertThat(leader.group.holdsLease(leader.nowNs)).isEqualTo(holds);
    }

    @Test
    void pitfall41NoLeaseOutlastsTheTimeoutOfTheFollowerThatGaveIt() {
        TestReplica patient = new TestReplica(leader.config, rules).leading();
        int length = answerOf(timing(50, 80));
        patient.buffer().putBytes(0, leader.buffer(), 0, length);

        patient.step(length);

        assertThat(patient.group.holdsLease(patient.nowNs + 50 * MS)).isFalse();
    }

    @Test
    void aNewLifeHasToPromiseAgain() {
        leader.step(answerOf(timing(100, 80)));
        leader.incarnation++;

        leader.tick(30 * MS);
        leader.answer(FOLLOWER, leader.group.term(), lastRequestId(), 0);
        assertThat(leader.group.holdsLease(leader.nowNs)).isFalse();

        leader.accepted(FOLLOWER, 1, lastRequestId());
        assertThat(leader.group.holdsLease(leader.nowNs)).isTrue();
    }

    @Test
    void anOlderVersionCountsForCommitsAndPromisesNothing() {
        answerOf(timing(100, 80));

        leader.step(cutTo(3, AppendReplyDecoder.promiseNsEncodingOffset()));

        assertThat(leader.group.commitIndex()).isOne();
        assertThat(leader.group.holdsLease(leader.nowNs)).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"2, 77, false", "3, 81, true", "4, 81, true", "4, 80, false"})
    void anAnswerKeepsTheFieldsThatItHasAndNothingIsReadBehindIt(int version, int block, boolean saysBehind) {
        answerOf(timing(100, 80));
        new AppendReplyEncoder().wrap(leader.buffer(), HEADER).diskId(5).isBehind(1);
        RaftAdapter adapter = new RaftAdapter();

        assertThat(adapter.wrap(leader.buffer(), 0, cutTo(version, block))).isEqualTo(AppendReplyDecoder.TEMPLATE_ID);

        assertThat(adapter.appendReply.diskId()).isEqualTo(5);
        assertThat(adapter.appendReply.isBehind() == 1).isEqualTo(saysBehind);
        assertThat(adapter.appendReply.promiseNs()).isNegative();
    }

    private static RaftTiming timing(int timeoutMs, int leasePercent) {
        return new RaftTiming(timeoutMs * MS, 20 * MS, 10 * MS, 4, leasePercent);
    }

    /** Copies a real follower's response to the first entry into the leader's buffer, and returns its length. */
    private int answerOf(RaftTiming timing) {
        TestReplica follower = new TestReplica(
                new RaftConfig(TestReplica.GROUP, FOLLOWER, leader.config.members(), timing, SimCluster.LIMITS, 42, 1));
        int length = follower.encodeAppend(0, 1, 0, 0, 0, 1);
        follower.group.step(follower.buffer(), 0, length, 0, follower.out);
        MessageList answers = follower.out.sendOnceDurable();
        leader.buffer().putBytes(0, answers.buffer(), answers.offset(0), answers.length(0));
        return answers.length(0);
    }

    private int cutTo(int version, int block) {
        new MessageHeaderEncoder().wrap(leader.buffer(), 0).version(version).blockLength(block);
        return HEADER + block;
    }

    private long lastRequestId() {
        return leader.group.state().peers.find(FOLLOWER).lastRequestId();
    }
}
