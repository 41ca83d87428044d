package io.grape.client.internal.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.client.ReplyFrames;
import io.grape.client.Request;
import io.grape.codecs.ErrorDetails;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.SessionEventEncoder;
import io.grape.codecs.sbe.SessionStatus;
import io.grape.codecs.sbe.UpsertDecoder;
import io.grape.shards.ShardTable;
import io.grape.shards.table.InitialShardTable;
import java.util.List;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;
import org.junit.jupiter.api.Test;

/** Tests the known commit index that each write carries, and the handling of related rejections. */
class KnownIndexTest {
    private static final long MS = 1_000_000;
    private static final long LONG_TIMEOUT_NS = 60_000 * MS;

    private final SimulatedCluster cluster = new SimulatedCluster(7);
    private final SimulatedClient client = new SimulatedClient(cluster, 8, false);

    private static long knownIndex(Request request) {
        return new UpsertDecoder()
                .wrapAndApplyHeader(request.buffer(), 0, new MessageHeaderDecoder())
                .knownIndex();
    }

    private List<Long> knownIndices() {
        return cluster.received.stream()
                .filter(Request::isWrite)
                .map(KnownIndexTest::knownIndex)
                .toList();
    }

    @Test
    void writeCarriesHighestKnownIndex() {
        client.write(1, LONG_TIMEOUT_NS);
        client.run(10 * MS);
        client.write(2, LONG_TIMEOUT_NS);
        client.run(10 * MS);
        cluster.sendToClient(ReplyFrames.write(client.sessions.firstOpen().sessionId(), 4711, 500, 1, false));
        client.run(10 * MS);
        client.write(3, LONG_TIMEOUT_NS);
        client.run(10 * MS);
        assertThat(knownIndices().get(0)).isLessThan(1);
        assertThat(knownIndices().get(1)).isPositive();
        assertThat(knownIndices().get(2)).isEqualTo(500);
    }

    @Test
    void statusRepliesAndSessionEventsAdvanceKnownIndex() {
        client.run(10 * MS);
        cluster.sendToClient(ReplyFrames.status(client.sessions.firstOpen().sessionId(), 4711, 1, 1, 1));
        client.run(10 * MS);
        client.write(1, LONG_TIMEOUT_NS);
        client.run(10 * MS);
        assertThat(knownIndices()).containsExactly(37L);
        MutableDirectBuffer event = new ExpandableArrayBuffer();
        SessionEventEncoder encoder = new SessionEventEncoder()
                .wrapAndApplyHeader(event, 0, new MessageHeaderEncoder())
                .correlationId(-1)
                .sessionId(-1)
                .status(SessionStatus.LEADER_CHANGED)
                .code(ErrorCode.OK)
                .commitIndex(900);
        encoder.membersCount(0);
        encoder.text("");
        byte[] frame = new byte[encoder.limit()];
        event.getBytes(0, frame);
        cluster.sendToClient(frame);
        client.run(10 * MS);
        client.write(2, LONG_TIMEOUT_NS);
        client.run(10 * MS);
        assertThat(knownIndices().getLast()).isEqualTo(900);
    }

    @Test
    void resentWriteKeepsOriginalKnownIndex() {
        client.run(10 * MS);
        cluster.faultRates = new SimulatedCluster.FaultRates(1000, 0, 0, 0, 0);
        SimulatedClient.Outcome write = client.write(1, LONG_TIMEOUT_NS);
        client.run(MS);
        RequestSlot slot = client.window.get(1);
        assertThat(slot.state).isEqualTo(RequestSlot.State.SENT);
        client.requests.onKnownIndex(0, 500);
        cluster.faultRates = SimulatedCluster.FaultRates.NONE;
        reject(slot, ErrorCode.BACK_PRESSURE);
        client.run(100 * MS);
        assertThat(write.isSuccess()).isTrue();
        assertThat(slot.attempts).isGreaterThan(1);
        assertThat(knownIndices())
                .singleElement()
                .satisfies(index -> assertThat(index).isLessThan(500));
    }

    /** A low index from the old group could be rejected as expired by a new owner whose log is much longer. */
    @Test
    void reroutedWriteCarriesKnownIndexOfNewOwner() {
        client.run(10 * MS);
        ShardTable table = InitialShardTable.of(16, 2, List.of(1, 2, 3));
        int owner = table.groupOf(table.shardOf(1, 0, 1));
        cluster.faultRates = new SimulatedCluster.FaultRates(1000, 0, 0, 0, 0);
        SimulatedClient.Outcome write = client.write(1, LONG_TIMEOUT_NS);
        client.run(MS);
        RequestSlot slot = client.window.get(1);
        client.requests.onKnownIndex(owner, 700);
        client.sessions.onTable(table);
        client.sessions.onLeaderHint(owner, cluster.leader, cluster.term);
        cluster.faultRates = SimulatedCluster.FaultRates.NONE;
        // Rerouting changes the group id in the frame, so reset the check for identical retries.
        cluster.contents.clear();
        reject(slot, ErrorCode.NOT_OWNER);
        client.run(100 * MS);
        assertThat(write.isSuccess()).isTrue();
        assertThat(knownIndices()).containsExactly(700L);
    }

    /** The previous owner received two attempts of the write and rejects both. */
    @Test
    void lateRejectionFromPreviousOwnerIsIgnored() {
        client.run(10 * MS);
        ShardTable table = InitialShardTable.of(16, 2, List.of(1, 2, 3));
        int owner = table.groupOf(table.shardOf(1, 0, 1));
        cluster.faultRates = new SimulatedCluster.FaultRates(1000, 0, 0, 0, 0);
        client.write(1, LONG_TIMEOUT_NS);
        client.run(MS);
        RequestSlot slot = client.window.get(1);
        client.sessions.onTable(table);
        client.sessions.onLeaderHint(owner, cluster.leader, cluster.term);
        cluster.contents.clear();
        Rejection rejection = new Rejection(
                slot.attemptSessionId,
                slot.correlationId,
                ErrorCode.NOT_OWNER,
                5,
                -1,
                ErrorDetails.NONE,
                "rejected: NOT_OWNER");
        client.requests.onRejection(rejection, cluster.nowNs);
        client.run(20 * MS);
        assertThat(slot.groupId).isEqualTo(owner);
        assertThat(slot.state).isEqualTo(RequestSlot.State.SENT);
        client.requests.onRejection(rejection, cluster.nowNs);
        assertThat(slot.state).isEqualTo(RequestSlot.State.SENT);
        assertThat(slot.isMisrouted).isFalse();
        assertThat(client.requests.strayReplies()).isOne();
    }

    /**
     * A group rejects the first attempt before appending it, then gains the shard and commits the resend. Acting on the
     * delayed rejection could split the write and apply it again under new sequence numbers.
     */
    @Test
    void notOwnerThatMayPrecedeResendIsConfirmedBeforeRerouting() {
        client.run(10 * MS);
        cluster.faultRates = new SimulatedCluster.FaultRates(1000, 0, 0, 0, 0);
        client.write(1, LONG_TIMEOUT_NS);
        client.run(MS);
        RequestSlot slot = client.window.get(1);
        int firstGroup = slot.groupId;
        Rejection delayed = new Rejection(
                slot.attemptSessionId, slot.correlationId, ErrorCode.NOT_OWNER, 5, -1, ErrorDetails.NONE, "");
        client.requests.onSessionOpened(client.sessions.firstOpen());
        client.run(MS);
        assertThat(slot.attempts).isEqualTo(2);
        client.sessions.onTable(InitialShardTable.of(16, 2, List.of(1, 2, 3)));
        cluster.contents.clear();

        client.requests.onRejection(delayed, cluster.nowNs);
        client.run(20 * MS);
        assertThat(slot.groupId).isEqualTo(firstGroup);
        assertThat(slot.attempts).isEqualTo(3);
        assertThat(slot.sequence).isOne();

        client.requests.onRejection(delayed, cluster.nowNs);
        assertThat(slot.isMisrouted).isFalse();
        reject(slot, ErrorCode.NOT_OWNER);
        assertThat(slot.isMisrouted).isTrue();
    }

    @Test
    void versionMismatchIsDefinitiveAfterUncertainAttempt() {
        RequestSlot slot = sendWriteWithUnknownOutcome();
        SimulatedClient.Outcome write = lostWrite;
        reject(slot, ErrorCode.VERSION_MISMATCH);
        assertThat(write.code).isEqualTo(ErrorCode.VERSION_MISMATCH);
        assertThat(write.text).isEqualTo("rejected: VERSION_MISMATCH");
    }

    @Test
    void quotaDoesNotRejectAWriteThatMayBeStored() {
        reject(sendWriteWithUnknownOutcome(), ErrorCode.STRICT_MODE_VIOLATION);
        assertThat(lostWrite.code).isEqualTo(ErrorCode.OUTCOME_UNKNOWN);
    }

    @Test
    void sessionExpiryAfterUncertainAttemptReportsUnknownOutcome() {
        RequestSlot slot = sendWriteWithUnknownOutcome();
        reject(slot, ErrorCode.SESSION_EXPIRED);
        assertThat(lostWrite.code).isEqualTo(ErrorCode.SESSION_EXPIRED);
        assertThat(lostWrite.text).isEqualTo("rejected: SESSION_EXPIRED");
        assertThat(lostWrite.completions).isOne();
    }

    private SimulatedClient.Outcome lostWrite = new SimulatedClient.Outcome();

    private RequestSlot sendWriteWithUnknownOutcome() {
        client.run(10 * MS);
        cluster.faultRates = new SimulatedCluster.FaultRates(1000, 0, 0, 0, 0);
        lostWrite = client.write(1, LONG_TIMEOUT_NS);
        client.run(MS);
        RequestSlot slot = client.window.get(1);
        reject(slot, ErrorCode.LEADERSHIP_LOST);
        client.sessions.onStatus(client.sessions.firstOpen().sessionId(), 1, 1, 1, cluster.nowNs);
        client.cycle();
        assertThat(slot.state).isEqualTo(RequestSlot.State.SENT);
        return slot;
    }

    private void reject(RequestSlot slot, ErrorCode code) {
        client.requests.onRejection(
                new Rejection(
                        slot.attemptSessionId, slot.correlationId, code, 5, -1, ErrorDetails.NONE, "rejected: " + code),
                cluster.nowNs);
    }
}
