package io.grape.client.internal.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.client.ReplyFrames;
import io.grape.client.Request;
import io.grape.codecs.ErrorDetails;
import io.grape.codecs.sbe.BooleanType;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.SessionStatus;
import io.grape.codecs.sbe.UpdateDecoder;
import io.grape.codecs.sbe.UpdateEncoder;
import io.grape.codecs.sbe.UpsertDecoder;
import io.grape.codecs.sbe.UpsertEncoder;
import java.util.Map;
import org.agrona.ExpandableArrayBuffer;
import org.junit.jupiter.api.Test;

/** Tests request handling under one fault at a time, in virtual time. */
class RequestTrackerTest {
    private static final long MS = 1_000_000;
    private static final long LONG_TIMEOUT_NS = 60_000 * MS;

    private final SimulatedCluster cluster = new SimulatedCluster(1);
    private final SimulatedClient client = new SimulatedClient(cluster, 4, false);
    private SimulatedClient.Outcome lostWrite = new SimulatedClient.Outcome();

    private Request lastRequest() {
        return cluster.received.get(cluster.received.size() - 1);
    }

    @Test
    void readsAndWritesSucceed() {
        SimulatedClient.Outcome write = client.write(1, LONG_TIMEOUT_NS);
        SimulatedClient.Outcome read = client.read(RequestSlot.ANY_NODE, LONG_TIMEOUT_NS);
        SimulatedClient.Outcome nodeRead = client.read(1, LONG_TIMEOUT_NS);
        client.run(10 * MS);
        assertThat(write.index).isEqualTo(1);
        assertThat(read.isSuccess()).isTrue();
        assertThat(nodeRead.isSuccess()).isTrue();
        assertThat(client.view.memberIds).containsExactly(1, 2, 3);
        assertThat(client.view.connectedNodeId).isEqualTo(1);
        assertThat(client.view.firstSession).isCompletedWithValue(1);
    }

    @Test
    void unsentWriteTimesOutAsNotApplied() {
        for (int id = 1; id <= 3; id++) {
            cluster.stop(id);
        }
        SimulatedClient.Outcome write = client.write(1, 500 * MS);
        client.run(501 * MS);
        assertThat(write.code).isEqualTo(ErrorCode.TIMED_OUT);
        assertThat(write.text).contains("after 0 attempts").contains("the write was not applied");
        assertThat(client.window.lastSequence()).isZero();
    }

    @Test
    void sentWriteTimesOutWithUnknownOutcome() {
        client.run(10 * MS);
        SimulatedClient.Outcome write = client.write(1, 5_000 * MS);
        cluster.faultRates = new SimulatedCluster.FaultRates(1000, 0, 0, 0, 0);
        client.run(5_001 * MS);
        assertThat(write.code).isEqualTo(ErrorCode.TIMED_OUT);
        assertThat(write.text).contains("the outcome is unknown").doesNotContain("the write was not applied");
        assertThat(client.window.acknowledgedThrough()).isEqualTo(1);
    }

    /** Submits a write that the network drops, and returns its slot. */
    private RequestSlot sendDroppedWrite() {
        client.run(10 * MS);
        cluster.faultRates = new SimulatedCluster.FaultRates(1000, 0, 0, 0, 0);
        lostWrite = client.write(1, LONG_TIMEOUT_NS);
        client.run(MS);
        RequestSlot slot = client.window.get(client.window.lastSequence());
        assertThat(slot.state).isEqualTo(RequestSlot.State.SENT);
        return slot;
    }

    private void reject(RequestSlot slot, ErrorCode code, int retryAfterMs) {
        client.requests.onRejection(
                new Rejection(
                        slot.attemptSessionId,
                        slot.correlationId,
                        code,
                        retryAfterMs,
                        -1,
                        ErrorDetails.NONE,
                        "rejected: " + code),
                cluster.nowNs);
    }

    @Test
    void rejectionAfterUncertainAttemptReportsUnknownOutcome() {
        RequestSlot slot = sendDroppedWrite();
        reject(slot, ErrorCode.LEADERSHIP_LOST, 0);
        client.sessions.onStatus(client.sessions.firstOpen().sessionId(), 1, 1, 1, cluster.nowNs);
        client.cycle();
        assertThat(slot.state).isEqualTo(RequestSlot.State.SENT);
        reject(slot, ErrorCode.MEMORY_LIMIT, 1000);
        assertThat(lostWrite.code).isEqualTo(ErrorCode.OUTCOME_UNKNOWN);
        assertThat(lostWrite.text).startsWith("the write may have been applied").endsWith("rejected: MEMORY_LIMIT");
    }

    @Test
    void rejectionOfOnlyAttemptIsReportedUnchanged() {
        reject(sendDroppedWrite(), ErrorCode.MEMORY_LIMIT, 1000);
        assertThat(lostWrite.text).isEqualTo("rejected: MEMORY_LIMIT");
    }

    @Test
    void backpressureRetryHonorsRetryAfter() {
        RequestSlot slot = sendDroppedWrite();
        cluster.faultRates = SimulatedCluster.FaultRates.NONE;
        reject(slot, ErrorCode.BACK_PRESSURE, 30);
        client.run(29 * MS);
        assertThat(cluster.received).isEmpty();
        client.run(3 * MS);
        assertThat(lostWrite.isSuccess()).isTrue();
    }

    @Test
    void throttledWriteStopsWaitingForIndexingAfterHalfOfItsTimeLimit() {
        RequestSlot slot = sendDroppedWrite();
        new UpsertEncoder()
                .wrapAndApplyHeader(slot.buffer, 0, new MessageHeaderEncoder())
                .isBulk(BooleanType.FALSE);
        UpsertDecoder upsert = new UpsertDecoder().wrapAndApplyHeader(slot.buffer, 0, new MessageHeaderDecoder());

        reject(slot, ErrorCode.BACK_PRESSURE, (int) (LONG_TIMEOUT_NS / 2 / MS));
        assertThat(upsert.isBulk()).isEqualTo(BooleanType.FALSE);
        cluster.faultRates = SimulatedCluster.FaultRates.NONE;
        client.run(LONG_TIMEOUT_NS / 2 - 5 * MS);
        cluster.faultRates = new SimulatedCluster.FaultRates(1000, 0, 0, 0, 0);
        client.run(10 * MS);
        reject(slot, ErrorCode.BACK_PRESSURE, 10);
        assertThat(upsert.isBulk()).isEqualTo(BooleanType.TRUE);
    }

    @Test
    void everyWriteOfVectorsCanBeExemptedFromIndexingBackpressure() {
        var buffer = new ExpandableArrayBuffer();
        var header = new MessageHeaderDecoder();
        new UpsertEncoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder());
        RequestFields.exemptFromIndexingBackpressure(buffer);
        assertThat(new UpsertDecoder().wrapAndApplyHeader(buffer, 0, header).isBulk())
                .isEqualTo(BooleanType.TRUE);

        new UpdateEncoder()
                .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
                .vectorPoints(7);
        RequestFields.exemptFromIndexingBackpressure(buffer);
        assertThat(new UpdateDecoder().wrapAndApplyHeader(buffer, 0, header).vectorPoints())
                .isZero();
    }

    @Test
    void shedReadsAreRetriedWithinABudgetThatSuccessesRefill() {
        assertThat(retriesOfRejectedRead(100, LONG_TIMEOUT_NS)).isEqualTo(RetryBudget.MAX_RETRIES);
        assertThat(retriesOfRejectedRead(100, LONG_TIMEOUT_NS)).isZero();
        for (int i = 0; i < 2 * RetryBudget.SUCCESSES_PER_RETRY; i++) {
            client.read(1, LONG_TIMEOUT_NS);
            client.run(10 * MS);
        }
        assertThat(retriesOfRejectedRead(100, LONG_TIMEOUT_NS)).isEqualTo(2);
    }

    @Test
    void shedReadFailsAtOnceIfItsRetryWouldMissTheDeadline() {
        assertThat(retriesOfRejectedRead(100, 50 * MS)).isZero();
    }

    @Test
    void spentBudgetFailsNeitherWritesNorOtherRejectedReads() {
        retriesOfRejectedRead(100, LONG_TIMEOUT_NS);
        assertThat(retriesOfRejectedRead(10, LONG_TIMEOUT_NS)).isEqualTo(20);
        reject(sendDroppedWrite(), ErrorCode.BACK_PRESSURE, 100);
        cluster.faultRates = SimulatedCluster.FaultRates.NONE;
        client.run(1_000 * MS);
        assertThat(lostWrite.isSuccess()).isTrue();
    }

    /** Rejects up to 20 attempts of a read, and returns how many of them the client decided to repeat. */
    private int retriesOfRejectedRead(int retryAfterMs, long timeoutNs) {
        client.run(10 * MS);
        SimulatedClient.Outcome read = client.read(1, timeoutNs);
        CorrelationIds ids = new CorrelationIds(1);
        int retries = 0;
        while (retries < 20 && !read.isDone()) {
            client.cycle();
            RequestSlot slot = client.pool.firstInFlight();
            if (slot.state == RequestSlot.State.SENT) {
                reject(slot, ErrorCode.BACK_PRESSURE, retryAfterMs);
                // The simulated node has answered too. A new id makes the client ignore that reply.
                if (!read.isDone()) {
                    ids.assign(slot);
                }
                retries += read.isDone() ? 0 : 1;
            }
        }
        assertThat(read.code).isEqualTo(retries < 20 ? ErrorCode.BACK_PRESSURE : ErrorCode.OK);
        return retries;
    }

    @Test
    void timeoutIncludesLastRejection() {
        RequestSlot slot = sendDroppedWrite();
        reject(slot, ErrorCode.BACK_PRESSURE, 100_000);
        client.run(LONG_TIMEOUT_NS);
        assertThat(lostWrite.code).isEqualTo(ErrorCode.TIMED_OUT);
        assertThat(lostWrite.text).contains("the write was not applied").contains("rejected: BACK_PRESSURE");
    }

    @Test
    void deterministicRejectionIsReportedUnchanged() {
        cluster.leader = 2;
        client.run(10 * MS);
        cluster.faultRates = new SimulatedCluster.FaultRates(1000, 0, 0, 0, 0);
        SimulatedClient.Outcome write = client.write(1, LONG_TIMEOUT_NS);
        client.run(MS);
        cluster.faultRates = SimulatedCluster.FaultRates.NONE;
        RequestSlot slot = client.window.get(1);
        client.requests.onRejection(
                new Rejection(
                        slot.attemptSessionId,
                        slot.correlationId,
                        ErrorCode.NOT_FINITE,
                        -1,
                        -1,
                        ErrorDetails.NONE,
                        "a NaN"),
                cluster.nowNs);
        assertThat(write.code).isEqualTo(ErrorCode.NOT_FINITE);
        assertThat(write.text).isEqualTo("a NaN");
    }

    @Test
    void rejectionOfSupersededAttemptIsIgnored() {
        client.run(10 * MS);
        cluster.faultRates = new SimulatedCluster.FaultRates(1000, 0, 0, 0, 0);
        SimulatedClient.Outcome write = client.write(1, LONG_TIMEOUT_NS);
        client.run(MS);
        RequestSlot slot = client.window.get(1);
        client.requests.onRejection(
                new Rejection(
                        slot.attemptSessionId + 1,
                        slot.correlationId,
                        ErrorCode.NOT_FINITE,
                        -1,
                        -1,
                        ErrorDetails.NONE,
                        ""),
                cluster.nowNs);
        client.requests.onRejection(
                new Rejection(
                        slot.attemptSessionId,
                        slot.correlationId + (1 << CorrelationIds.SLOT_BITS),
                        ErrorCode.NOT_FINITE,
                        -1,
                        -1,
                        ErrorDetails.NONE,
                        ""),
                cluster.nowNs);
        assertThat(write.isDone()).isFalse();
        assertThat(client.requests.strayReplies()).isEqualTo(2);
    }

    @Test
    void failsOverFromStoppingNodeToNewLeader() {
        client.run(10 * MS);
        cluster.faultRates = new SimulatedCluster.FaultRates(1000, 0, 0, 0, 0);
        SimulatedClient.Outcome write = client.write(1, LONG_TIMEOUT_NS);
        client.run(MS);
        cluster.faultRates = SimulatedCluster.FaultRates.NONE;
        cluster.elect(3);
        RequestSlot slot = client.window.get(1);
        client.requests.onRejection(
                new Rejection(
                        slot.attemptSessionId,
                        slot.correlationId,
                        ErrorCode.NODE_STOPPING,
                        1000,
                        -1,
                        ErrorDetails.NONE,
                        ""),
                cluster.nowNs);
        assertThat(client.leader.nodeId()).isEqualTo(LeaderTracker.UNKNOWN);
        client.run(200 * MS);
        assertThat(write.isSuccess()).isTrue();
        assertThat(lastRequest().nodeId()).isEqualTo(3);
    }

    @Test
    void reconnectsAfterSessionUnknown() {
        client.run(10 * MS);
        cluster.faultRates = new SimulatedCluster.FaultRates(1000, 0, 0, 0, 0);
        SimulatedClient.Outcome write = client.write(1, LONG_TIMEOUT_NS);
        client.run(MS);
        cluster.faultRates = SimulatedCluster.FaultRates.NONE;
        RequestSlot slot = client.window.get(1);
        long oldSessionId = slot.attemptSessionId;
        client.requests.onRejection(
                new Rejection(
                        oldSessionId, slot.correlationId, ErrorCode.SESSION_UNKNOWN, -1, -1, ErrorDetails.NONE, ""),
                cluster.nowNs);
        client.run(20 * MS);
        assertThat(write.isSuccess()).isTrue();
        assertThat(lastRequest().sessionId()).isNotEqualTo(oldSessionId);
    }

    @Test
    void reconnectsAfterNodeClosesSession() {
        client.run(10 * MS);
        NodeSession session = client.sessions.leader(LeaderCache.METADATA_GROUP);
        cluster.sendToClient(ReplyFrames.sessionEvent(
                new ReplyFrames.Event(-1, session.sessionId(), 1, 1, 1),
                SessionStatus.CLOSED,
                ErrorCode.OK,
                Map.of(),
                ""));
        client.run(MS);
        assertThat(session.isOpen()).isFalse();
        client.run(200 * MS);
        assertThat(session.isOpen()).isTrue();
    }

    @Test
    void leaderChangeEventResendsPendingRequests() {
        client.run(10 * MS);
        cluster.faultRates = new SimulatedCluster.FaultRates(1000, 0, 0, 0, 0);
        SimulatedClient.Outcome write = client.write(1, LONG_TIMEOUT_NS);
        client.run(MS);
        cluster.faultRates = SimulatedCluster.FaultRates.NONE;
        cluster.stop(1);
        cluster.elect(2);
        cluster.sendToClient(ReplyFrames.sessionEvent(
                new ReplyFrames.Event(-1, client.sessions.openSession(2).sessionId(), 2, 2, 2),
                SessionStatus.LEADER_CHANGED,
                ErrorCode.OK,
                Map.of(),
                ""));
        client.run(2 * MS);
        assertThat(write.isSuccess()).isTrue();
        assertThat(client.requests.resends()).isEqualTo(1);
    }

    @Test
    void discoversNewLeaderBeforeAttemptTimeout() {
        client.run(10 * MS);
        cluster.stop(1);
        cluster.elect(2);
        SimulatedClient.Outcome write = client.write(1, LONG_TIMEOUT_NS);
        client.run(SimulatedClient.ATTEMPT_TIMEOUT_NS * 3 / 4);
        assertThat(write.isSuccess()).isTrue();
    }

    @Test
    void cancelledUnsentWriteConsumesNoSequence() {
        cluster.stop(1);
        cluster.stop(2);
        cluster.stop(3);
        SimulatedClient.Outcome cancelled = client.write(1, LONG_TIMEOUT_NS);
        SimulatedClient.Outcome active = client.write(2, LONG_TIMEOUT_NS);
        client.run(10 * MS);
        cancelled.isCancelled = true;
        cluster.restartAll();
        client.run(2_000 * MS);
        assertThat(cancelled.isDone()).isFalse();
        assertThat(active.isSuccess()).isTrue();
        assertThat(client.window.lastSequence()).isEqualTo(1);
        assertThat(client.pool.inUse()).isZero();
    }

    @Test
    void throwingCancellationCheckDoesNotBlockRequests() {
        client.run(10 * MS);
        SimulatedClient.Outcome read = client.read(RequestSlot.ANY_NODE, LONG_TIMEOUT_NS);
        SimulatedClient.Outcome write = client.write(1, LONG_TIMEOUT_NS);
        read.throwsOnCancellationCheck = true;
        write.throwsOnCancellationCheck = true;
        SimulatedClient.Outcome laterRead = client.read(RequestSlot.ANY_NODE, LONG_TIMEOUT_NS);
        int exceptionCount = 0;
        for (int cycle = 0; cycle < 100; cycle++) {
            try {
                client.cycle();
            } catch (IllegalStateException expected) {
                exceptionCount++;
            }
        }
        assertThat(exceptionCount).isEqualTo(2);
        assertThat(laterRead.isSuccess()).isTrue();
        assertThat(read.isSuccess()).isTrue();
        assertThat(write.isSuccess()).isTrue();
    }

    @Test
    void oversizedRequestIsRejectedLocally() {
        client.run(10 * MS);
        RequestSlot slot = client.pool.get(0);
        SimulatedClient.Outcome write = client.write(1, LONG_TIMEOUT_NS);
        for (int i = 0; i < client.pool.size(); i++) {
            if (client.pool.get(i).handler != null) {
                slot = client.pool.get(i);
            }
        }
        slot.length = 64 * 1024 + 1;
        client.run(MS);
        assertThat(write.code).isEqualTo(ErrorCode.MESSAGE_TOO_LARGE);
        assertThat(write.text).contains("65537").contains("65536");
    }

    @Test
    void driverFailureFailsInFlightRequests() {
        client.run(10 * MS);
        cluster.faultRates = new SimulatedCluster.FaultRates(1000, 0, 0, 0, 0);
        SimulatedClient.Outcome write = client.write(1, LONG_TIMEOUT_NS);
        client.run(2 * MS);
        cluster.isFailed = true;
        client.run(2 * MS);
        assertThat(write.code).isEqualTo(ErrorCode.IO_FAILURE);
    }

    @Test
    void closeFailsInFlightAndQueuedRequests() {
        client.run(10 * MS);
        cluster.faultRates = new SimulatedCluster.FaultRates(1000, 0, 0, 0, 0);
        SimulatedClient.Outcome sent = client.write(1, LONG_TIMEOUT_NS);
        client.run(2 * MS);
        SimulatedClient.Outcome submitted = client.write(2, LONG_TIMEOUT_NS);
        client.agent.onClose();
        assertThat(sent.code).isEqualTo(ErrorCode.CLIENT_CLOSED);
        assertThat(submitted.code).isEqualTo(ErrorCode.CLIENT_CLOSED);
        assertThat(submitted.text).contains("nothing was sent");
        assertThat(client.agent.roleName()).isEqualTo("grape-client");
    }

    /** If there are more nodes than replicas, the first node contacted may not host the group. */
    @Test
    void anyReplicaReadIsRedirectedWhenNodeHasNoReplica() {
        client.run(10 * MS);
        cluster.elect(2);
        SimulatedClient.Outcome read = client.read(RequestSlot.ANY_NODE, LONG_TIMEOUT_NS);
        client.run(2_000 * MS);
        assertThat(read.code).isEqualTo(ErrorCode.OK);
        assertThat(read.isSuccess()).isTrue();
        assertThat(lastRequest().nodeId()).isEqualTo(2);
    }

    @Test
    void pinnedClientContactsOnlyItsNode() {
        SimulatedClient pinned = new SimulatedClient(cluster, 4, true);
        cluster.leader = 2;
        SimulatedClient.Outcome write = pinned.write(1, LONG_TIMEOUT_NS);
        SimulatedClient.Outcome otherNodeRead = pinned.read(3, LONG_TIMEOUT_NS);
        pinned.run(20 * MS);
        assertThat(write.code).isEqualTo(ErrorCode.NOT_LEADER);
        assertThat(otherNodeRead.code).isEqualTo(ErrorCode.INVALID_CONFIGURATION);
        assertThat(cluster.received).extracting(Request::nodeId).containsOnly(1);
    }

    @Test
    void malformedAndStrayRepliesAreCountedAndIgnored() {
        client.run(10 * MS);
        cluster.sendToClient(new byte[] {1, 2, 3});
        byte[] request = ReplyFrames.write(1, 2, 3, 4, false);
        request[2] = (byte) 200;
        cluster.sendToClient(request);
        cluster.sendToClient(ReplyFrames.write(1, 77, 3, 4, false));
        client.run(MS);
        assertThat(client.replies.malformedReplies()).isEqualTo(2);
        assertThat(client.requests.strayReplies()).isEqualTo(1);
    }

    @Test
    void cancellingSentReadNotifiesItsNode() {
        client.run(10 * MS);
        SimulatedCluster.FaultRates reliable = cluster.faultRates;
        cluster.faultRates = new SimulatedCluster.FaultRates(1000, 0, 0, 0, 0);
        SimulatedClient.Outcome read = client.read(2, LONG_TIMEOUT_NS);
        client.run(5 * MS);
        cluster.faultRates = reliable;

        read.isCancelled = true;
        client.run(10 * MS);

        assertThat(cluster.cancellations).containsExactly(2);
    }
}
