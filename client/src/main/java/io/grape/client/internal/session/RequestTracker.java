package io.grape.client.internal.session;

import io.grape.codecs.GrapeException;
import io.grape.codecs.MessageLimits;
import io.grape.codecs.RequestField;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.platform.HotPath;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import java.util.function.IntToLongFunction;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Sends, retries and completes in-flight requests. Runs on the polling thread.
 *
 * <p>A write is assigned a sequence number when it is first sent. It keeps that number across reconnects and leader
 * changes until it is committed, is rejected or times out, so that the cluster can deduplicate the attempts. Writes
 * are sent and resent in sequence order.
 */
final class RequestTracker {
    private static final long PROBE_AFTER_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long REROUTE_DELAY_NS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final int MAX_BACK_OFF_DOUBLINGS = 3;
    private static final int BYTES_PER_TIMEOUT = 1 << 20;

    /** A read moves to another replica if its node has answered neither the read nor the probes for this long. */
    private static final long MAX_SILENCE_NS = TimeUnit.MILLISECONDS.toNanos(500);

    private final SessionConfig config;
    private final RequestPool pool;
    private final SessionPool sessions;
    private final CorrelationIds correlationIds;
    private final WriteWindow window;
    /** Writes awaiting their first attempt, in submission order. */
    private final ArrayDeque<RequestSlot> unsentWrites = new ArrayDeque<>(WriteWindow.LENGTH);

    private int readyResends;
    private int readyReads;
    private long nowNs;
    private volatile IntFunction<@Nullable String> missingQuorum = groupId -> null;

    /** The highest log index known to be committed, by group id. */
    private long[] knownIndexes = new long[8];

    /** If present, the indexes that were known to an earlier process, whose writes this one repeats. */
    private volatile @Nullable IntToLongFunction replayedIndexes;

    private final RetryBudget retryBudget = new RetryBudget();
    private final SlotRouter slotRouter = new SlotRouter();
    private final AtomicLong resends = new AtomicLong();
    private final AtomicLong strayReplies = new AtomicLong();

    RequestTracker(
            SessionConfig config,
            RequestPool pool,
            SessionPool sessions,
            CorrelationIds correlationIds,
            WriteWindow window) {
        this.config = config;
        this.pool = pool;
        this.sessions = sessions;
        this.correlationIds = correlationIds;
        this.window = window;
        sessions.reportTo(this);
    }

    /** Starts tracking a submitted request. */
    @HotPath
    void start(RequestSlot slot, long startNs) {
        correlationIds.assign(slot);
        slot.state = RequestSlot.State.READY;
        slot.startNs = startNs;
        slot.nextSendNs = startNs;
        slot.isUncertain = false;
        pool.markInFlight(slot);
        if (slot.isWrite) {
            RequestFields.putLong(slot.buffer, RequestField.CLIENT_ID, config.clientId());
            if (slot.sequence == 0 || window.reserve(slot)) {
                unsentWrites.addLast(slot);
            } else {
                slot.sequence = 0;
                fail(slot, ErrorCode.SEQUENCE_OUT_OF_WINDOW, sequenceMessage(window));
            }
        } else {
            readyReads++;
        }
    }

    /**
     * Sends the requests that are ready: retried writes first, then new writes, then reads.
     *
     * @param cycleNs current monotonic time
     * @return the number of requests sent or completed
     */
    @HotPath
    int sendReady(long cycleNs) {
        nowNs = cycleNs;
        int work = 0;
        if (readyResends > 0) {
            work += resendWrites();
        }
        if (!unsentWrites.isEmpty()) {
            work += sendNewWrites();
        }
        if (readyReads > 0) {
            work += sendReads();
        }
        return work;
    }

    private int resendWrites() {
        int work = 0;
        long end = window.next();
        for (long sequence = window.acknowledgedThrough() + 1; sequence < end; sequence++) {
            RequestSlot slot = window.get(sequence);
            if (slot != null && !slot.isUnsentWrite && isDue(slot)) {
                work += trySend(slot);
            }
        }
        return work;
    }

    private int sendNewWrites() {
        int work = 0;
        // Requeue writes for leaderless groups in order, so that they do not block other groups.
        for (int remaining = unsentWrites.size(); remaining > 0; remaining--) {
            boolean isCancelled = unsentWrites.getFirst().isCancelled(); // Stays queued if this throws.
            RequestSlot slot = unsentWrites.removeFirst();
            if (isCancelled) {
                work += cancel(slot);
            } else if ((slot.sequence == 0 && !window.hasCapacity()) || route(slot) == null) {
                unsentWrites.addLast(slot);
            } else {
                work += sendFirstAttempt(slot);
            }
        }
        return work;
    }

    private int sendFirstAttempt(RequestSlot slot) {
        if (slot.sequence == 0) {
            window.assign(slot);
        }
        slot.isUnsentWrite = false;
        RequestFields.putLong(slot.buffer, RequestField.SEQUENCE, slot.sequence);
        // Set once per group: every retry must carry the same known index as the first attempt.
        RequestFields.putLong(slot.buffer, RequestField.KNOWN_INDEX, knownIndex(slot.groupId));
        readyResends++;
        return trySend(slot);
    }

    private int sendReads() {
        int work = 0;
        for (RequestSlot slot = pool.firstInFlight(); slot != null; slot = pool.nextInFlight(slot)) {
            if (slot.state == RequestSlot.State.READY && !slot.isWrite && isDue(slot)) {
                work += slot.isCancelled() ? cancel(slot) : trySend(slot);
            }
        }
        return work;
    }

    /** Discards a cancelled read or unsent write. Any later reply is ignored. */
    private int cancel(RequestSlot slot) {
        cancelAttempt(slot);
        ReplyHandler handler = slot.requireHandler();
        finish(slot);
        handler.onCancelled();
        return 1;
    }

    /** Stops the latest attempt of a read, if a node may still be executing it. */
    private static void cancelAttempt(RequestSlot slot) {
        if (!slot.isWrite && slot.session != null && (slot.state == RequestSlot.State.SENT || slot.isUncertain)) {
            slot.session.cancel(slot);
        }
    }

    private boolean isDue(RequestSlot slot) {
        return slot.state == RequestSlot.State.READY && nowNs - slot.nextSendNs >= 0;
    }

    private @Nullable NodeSession route(RequestSlot slot) {
        return switch (slot.target) {
            case RequestSlot.LEADER -> sessions.leader(slot.groupId);
            case RequestSlot.ANY_NODE -> sessions.replica(slot.groupId);
            case RequestSlot.BEST_REPLICA -> routeToReplica(slot);
            case RequestSlot.SPREAD ->
                config.prefersFirstEndpoint() ? sessions.replica(slot.groupId) : routeToReplica(slot);
            default -> sessions.openSession(slot.target);
        };
    }

    private @Nullable NodeSession routeToReplica(RequestSlot slot) {
        NodeSession current = slot.replica == null ? null : sessions.openSession(slot.replica.nodeId);
        // A choice is kept only once the read has been sent, because the link may be congested.
        if (current != null && current.isConfirmed() && current.equals(slot.session)) {
            return current;
        }
        slot.releaseReplica();
        NodeSession overloaded = slot.lastCode == ErrorCode.BACK_PRESSURE ? slot.session : null;
        slot.replica = sessions.acquireReplica(slot.groupId, overloaded, nowNs);
        if (slot.replica != null) {
            return sessions.openSession(slot.replica.nodeId);
        }
        slot.stopSelecting();
        return route(slot);
    }

    /** Returns 1 if the request was sent or completed, or 0 if it must wait. */
    private int trySend(RequestSlot slot) {
        if (config.isShared() && slot.credential == null) {
            fail(slot, ErrorCode.AUTHENTICATION_FAILED, "a shared client has no API key; call withCredentials first");
            return 1;
        }
        if (slot.isMisrouted && !reroute(slot)) {
            return 1;
        }
        NodeSession session = route(slot);
        if (session == null) {
            return 0;
        }
        if (slot.length > session.maxMessageLength()) {
            fail(slot, ErrorCode.MESSAGE_TOO_LARGE, tooLongMessage(slot, session.maxMessageLength()));
            return 1;
        }
        long sessionId = session.sessionId();
        RequestFields.putLong(slot.buffer, RequestField.SESSION_ID, sessionId);
        RequestFields.putInt(slot.buffer, RequestField.GROUP_ID, slot.groupId);
        long remainingMs = TimeUnit.NANOSECONDS.toMillis(slot.deadlineNs - nowNs) + 1;
        RequestFields.putInt(slot.buffer, RequestField.TIMEOUT_MS, Math.clamp(remainingMs, 1, Integer.MAX_VALUE));
        if (slot.isWrite) {
            RequestFields.putLong(slot.buffer, RequestField.ACKNOWLEDGED_THROUGH, window.reportedThrough());
            if (slot.isUncertain) {
                // An earlier attempt may be in the log. Epoch 0 defers the ownership check until the write is applied.
                RequestFields.putLong(slot.buffer, RequestField.TABLE_EPOCH, 0);
            } else {
                slot.precheckedCorrelationId = slot.correlationId;
            }
        }
        return switch (session.offer(slot)) {
            case SENT -> {
                onSent(slot, session, sessionId);
                yield 1;
            }
            case BACK_PRESSURED, ADMIN_ACTION -> 0;
            case NOT_CONNECTED, CLOSED, MAX_POSITION_EXCEEDED -> {
                sessions.reconnect(session, nowNs, "link lost");
                yield 0;
            }
            case TOO_LONG -> {
                fail(slot, ErrorCode.MESSAGE_TOO_LARGE, tooLongMessage(slot, MessageLimits.MAX_REQUEST_BYTES));
                yield 1;
            }
        };
    }

    private boolean reroute(RequestSlot slot) {
        int group = slotRouter.groupOf(slot, sessions.table());
        if (group == SlotRouter.MULTIPLE_GROUPS) {
            slotRouter.resplit(slot, this, nowNs);
            return false;
        }
        if (slot.isWrite && group != slot.groupId) {
            RequestFields.putLong(
                    slot.buffer,
                    RequestField.KNOWN_INDEX,
                    knownIndex(group)); // Safe: no attempt was applied in the new group.
        }
        correlationIds.assign(slot); // Ignore late rejections from the previous group.
        slot.groupId = group;
        slot.isMisrouted = false;
        return true;
    }

    private void onSent(RequestSlot slot, NodeSession session, long sessionId) {
        // A node recognizes a retry only within one session.
        if (!session.equals(slot.session) || sessionId != slot.attemptSessionId) {
            cancelAttempt(slot);
        }
        decrementReadyCount(slot);
        slot.state = RequestSlot.State.SENT;
        slot.session = session;
        slot.attemptSessionId = sessionId;
        slot.sentNs = nowNs;
        // Over a slow link, a large write takes seconds to replicate, and every resend would be replicated too.
        long timeouts = (1L << Math.min(slot.attempts, MAX_BACK_OFF_DOUBLINGS)) + slot.length / BYTES_PER_TIMEOUT;
        slot.nextSendNs = nowNs + timeouts * config.attemptTimeoutNs();
        if (slot.attempts++ > 0) {
            resends.getAndIncrement();
        }
    }

    /** Updates the ready counts for a slot that is leaving the READY state. */
    private void decrementReadyCount(RequestSlot slot) {
        if (!slot.isWrite) {
            readyReads--;
        } else if (!slot.isUnsentWrite) {
            readyResends--;
        }
    }

    private void scheduleResend(RequestSlot slot, long notBeforeNs, boolean uncertain) {
        slot.isUncertain |= uncertain;
        slot.nextSendNs = notBeforeNs;
        if (slot.state == RequestSlot.State.SENT) {
            slot.state = RequestSlot.State.READY;
            if (slot.isWrite) {
                readyResends++;
            } else {
                readyReads++;
            }
        }
    }

    /** Thread-safe. */
    void replaySince(IntToLongFunction indexByGroup) {
        replayedIndexes = indexByGroup;
    }

    /** Records a log index that a node reported as committed. */
    @HotPath
    void onKnownIndex(int groupId, long index) {
        if (groupId >= knownIndexes.length) {
            knownIndexes = Arrays.copyOf(knownIndexes, Math.max(groupId + 1, knownIndexes.length * 2));
        }
        if (groupId >= 0 && index > knownIndexes[groupId]) {
            knownIndexes[groupId] = index;
        }
    }

    @HotPath
    private long knownIndex(int groupId) {
        IntToLongFunction replayed = replayedIndexes;
        if (replayed != null) {
            return replayed.applyAsLong(groupId);
        }
        return groupId >= 0 && groupId < knownIndexes.length ? knownIndexes[groupId] : 0;
    }

    /** Returns the in-flight request with this correlation id, or null if there is none. */
    private @Nullable RequestSlot find(long correlationId) {
        int index = CorrelationIds.slot(correlationId);
        RequestSlot slot = index < pool.size() ? pool.get(index) : null;
        return slot != null && slot.inFlight && slot.correlationId == correlationId ? slot : null;
    }

    /** Handles a successful reply. This is the only path by which a request succeeds. */
    void onReply(long correlationId, int templateId, DirectBuffer buffer, int offset, int length, long cycleNs) {
        RequestSlot slot = find(correlationId);
        if (slot == null) {
            strayReplies.getAndIncrement();
            return;
        }
        ReplyHandler handler = slot.requireHandler();
        if (!slot.isWrite) {
            retryBudget.onSuccess();
        }
        if (slot.replica != null && slot.attempts == 1) {
            slot.replica.onReply(cycleNs - slot.sentNs, cycleNs);
        }
        finish(slot);
        handler.onReply(templateId, buffer, offset, length);
    }

    /** Handles an error reply according to {@link RetryPolicy}. */
    void onRejection(Rejection rejection, long cycleNs) {
        nowNs = cycleNs;
        RequestSlot slot = find(rejection.correlationId());
        if (slot == null
                || slot.state != RequestSlot.State.SENT
                || slot.attemptSessionId != rejection.sessionId()
                || slot.session == null) {
            strayReplies.getAndIncrement();
            return;
        }
        slot.lastCode = rejection.code();
        slot.lastMessage = rejection.message();
        RetryPolicy.Action action = RetryPolicy.actionFor(rejection.code(), rejection.retryAfterMs());
        if (slot.replica != null
                && (action == RetryPolicy.Action.FOLLOW_LEADER || rejection.code() == ErrorCode.POSITION_NOT_REACHED)) {
            slot.replica.onFailure(nowNs);
            slot.stopSelecting();
        }
        slot.releaseReplica();
        if (action == RetryPolicy.Action.FOLLOW_LEADER && (config.pinned() || !slot.tryRedirectToLeader())) {
            action = RetryPolicy.Action.FAIL;
        }
        if (!slot.isWrite && rejection.isShed() && !tryRetryShedRead(slot, rejection)) {
            action = RetryPolicy.Action.FAIL;
        }
        boolean isPastHalfTime = nowNs - slot.startNs > slot.deadlineNs - nowNs;
        if (slot.isWrite && rejection.code() == ErrorCode.BACK_PRESSURE && isPastHalfTime) {
            // The leader admits throttled writes in no particular order, so this one could lose until it times out.
            RequestFields.exemptFromIndexingBackpressure(slot.buffer);
        }
        applyRetryAction(action, slot, slot.session, rejection);
    }

    private boolean tryRetryShedRead(RequestSlot slot, Rejection rejection) {
        boolean hasTime = slot.deadlineNs - nowNs > RetryPolicy.backoffNs(rejection, slot.backoffs, false);
        // A continuation draws on the budget too, so that new reads are rejected in its place.
        return hasTime && (retryBudget.tryRetry(nowNs) || slot.requireHandler().isContinuation());
    }

    RetryBudget retryBudget() {
        return retryBudget;
    }

    private void applyRetryAction(
            RetryPolicy.Action action, RequestSlot slot, NodeSession session, Rejection rejection) {
        switch (action) {
            case FAIL -> {
                boolean isKeyRejected = rejection.code() == ErrorCode.AUTHENTICATION_FAILED;
                String message = isKeyRejected ? rejectedKeyMessage(session) : rejection.message();
                fail(slot, new GrapeException(rejection.code(), rejection.details(), message));
            }
            case RETRY_LATER ->
                scheduleResend(slot, nowNs + RetryPolicy.backoffNs(rejection, slot.backoffs++, slot.isWrite), false);
            case FOLLOW_LEADER -> {
                scheduleResend(
                        slot,
                        nowNs + RetryPolicy.redirectDelayNs(slot.redirects++),
                        rejection.code() == ErrorCode.LEADERSHIP_LOST);
                sessions.onNotLeader(session, slot.groupId, rejection.leaderNodeId());
            }
            case FAIL_OVER -> {
                scheduleResend(slot, nowNs, false);
                sessions.suspend(session, nowNs, "node is stopping");
            }
            case REROUTE -> onNotOwner(slot, session);
            case RECONNECT -> {
                scheduleResend(slot, nowNs, false);
                sessions.reconnect(session, nowNs, "session unknown");
            }
        }
    }

    private void onNotOwner(RequestSlot slot, NodeSession session) {
        session.requestRoutes();
        if (slot.isWrite && slot.isUncertain && slot.correlationId == slot.precheckedCorrelationId) {
            // This may be a delayed rejection of the first attempt, and the group may since have committed a resend.
            // Ask again: under a new correlation id, only a reply decided through the log is accepted.
            correlationIds.assign(slot);
            scheduleResend(slot, nowNs, true);
            return;
        }
        // No other attempt is outstanding, or the rejection was decided through the log.
        slot.isMisrouted = true;
        scheduleResend(slot, nowNs + REROUTE_DELAY_NS, false);
    }

    /** Called when a session opens or reopens. Requests previously sent on it may have been lost. */
    void onSessionOpened(NodeSession session) {
        for (RequestSlot slot = pool.firstInFlight(); slot != null; slot = pool.nextInFlight(slot)) {
            if (slot.state == RequestSlot.State.SENT && session.equals(slot.session)) {
                scheduleResend(slot, slot.sentNs, true);
            }
        }
    }

    /** Called when a group's leader changes or becomes unknown. */
    void onLeaderChanged(int groupId) {
        NodeSession leader = sessions.leader(groupId);
        if (leader == null) {
            return;
        }
        for (RequestSlot slot = pool.firstInFlight(); slot != null; slot = pool.nextInFlight(slot)) {
            if (slot.groupId == groupId
                    && slot.target == RequestSlot.LEADER
                    && slot.state == RequestSlot.State.SENT
                    && !leader.equals(slot.session)) {
                scheduleResend(slot, slot.sentNs, true);
            }
        }
    }

    /** Called when a node refuses to open a session with a key. */
    void onCredentialRejected(NodeSession session, Credential credential) {
        for (RequestSlot slot = pool.firstInFlight(); slot != null; slot = pool.nextInFlight(slot)) {
            if (slot.state == RequestSlot.State.READY && credential.equals(slot.credential)) {
                NodeSession target = route(slot);
                if (target == null || target.equals(session)) {
                    fail(slot, ErrorCode.AUTHENTICATION_FAILED, rejectedKeyMessage(session));
                }
            }
        }
    }

    /** Returns the key of an unfinished request that is most likely to open a session, or null if there is none. */
    @Nullable
    Credential bestCredential() {
        Credential best = null;
        for (RequestSlot slot = pool.firstInFlight(); slot != null; slot = pool.nextInFlight(slot)) {
            if (slot.credential != null && (best == null || slot.credential.failedConnects < best.failedConnects)) {
                best = slot.credential;
            }
        }
        return best;
    }

    /** Checks deadlines, cancellations and attempt timeouts. Called about once per millisecond. */
    void tick(long cycleNs) {
        nowNs = cycleNs;
        for (RequestSlot slot = pool.firstInFlight(); slot != null; slot = pool.nextInFlight(slot)) {
            tick(slot);
        }
    }

    private void tick(RequestSlot slot) {
        if (nowNs - slot.deadlineNs >= 0) {
            fail(slot, timeout(slot));
            return;
        }
        if (!slot.isWrite && slot.isCancelled()) {
            cancel(slot);
            return;
        }
        if (config.isShared()) {
            releaseSequenceIfBlocking(slot);
        }
        NodeSession session = slot.session;
        if (slot.state == RequestSlot.State.SENT && session != null) {
            // The replies also distinguish a slow read from an unresponsive node.
            if (nowNs - slot.sentNs >= PROBE_AFTER_NS && slot.target < 0) {
                sessions.probeLeaders(nowNs);
            }
            boolean isLost =
                    session.state() == NodeSession.State.BACKING_OFF || session.state() == NodeSession.State.CLOSED;
            // The request or its reply may be among the fragments in transit, and resending would add to the backlog.
            boolean mayBeInTransit =
                    (!slot.isWrite || slot.length > MessageLimits.PART_BYTES) && session.isTransferring(nowNs);
            if (isLost || (nowNs - slot.nextSendNs >= 0 && !mayBeInTransit)) {
                if (session.isUnresponsive(nowNs)) {
                    sessions.reconnect(session, nowNs, "attempt timed out");
                }
                scheduleResend(slot, nowNs, true);
            } else if (!mayBeInTransit) {
                leaveSilentReplica(slot, session);
            }
        } else if (slot.target == RequestSlot.LEADER) {
            if (sessions.leader(slot.groupId) == null) {
                sessions.probeLeaders(nowNs);
                failIfQuorumIsMissing(slot);
            }
        } else if (slot.target >= 0 && !sessions.isKnown(slot.target)) {
            fail(slot, ErrorCode.INVALID_CONFIGURATION, notMemberMessage(slot));
        }
    }

    /** See {@link io.grape.client.ClientConfig.Builder#failWithoutQuorum}. Thread-safe. */
    void missingQuorum(IntFunction<@Nullable String> reasonByGroup) {
        missingQuorum = reasonByGroup;
    }

    private void failIfQuorumIsMissing(RequestSlot slot) {
        // The probes may still find a leader that has just been elected.
        String reason = nowNs - slot.startNs < PROBE_AFTER_NS ? null : missingQuorum.apply(slot.groupId);
        if (reason != null) {
            fail(slot, ErrorCode.NO_QUORUM, reason);
        }
    }

    private void leaveSilentReplica(RequestSlot slot, NodeSession session) {
        if (slot.replica == null || Math.min(nowNs - slot.sentNs, session.silenceNs(nowNs)) < MAX_SILENCE_NS) {
            return;
        }
        slot.replica.onFailure(nowNs);
        slot.releaseReplica();
        if (!session.equals(routeToReplica(slot))) {
            scheduleResend(slot, nowNs, true);
        }
    }

    /**
     * Lets the window move past a write whose attempts were all refused, so that it does not hold up the writes of other
     * keys. It has had no effect, so it can take a new sequence number.
     */
    private void releaseSequenceIfBlocking(RequestSlot slot) {
        boolean isBlocking = !window.hasCapacity() && slot.sequence == window.acknowledgedThrough() + 1;
        if (isBlocking && slot.state == RequestSlot.State.READY && !slot.isUncertain && !slot.isUnsentWrite) {
            decrementReadyCount(slot);
            window.complete(slot.sequence);
            slot.sequence = 0;
            slot.isUnsentWrite = true;
            correlationIds.assign(slot);
            unsentWrites.addLast(slot);
        }
    }

    void fail(RequestSlot slot, ErrorCode code, String message) {
        fail(slot, new GrapeException(code, message));
    }

    private void fail(RequestSlot slot, GrapeException error) {
        ErrorCode code = error.code();
        ReplyHandler handler = slot.requireHandler();
        if (slot.isUnsentWrite) {
            unsentWrites.remove(slot);
        }
        boolean isOutcomeUnknown = slot.isWrite && mayHaveBeenApplied(slot, code);
        if (isOutcomeUnknown) {
            handler.onOutcomeUnknown();
        }
        finish(slot);
        if (isOutcomeUnknown && !RetryPolicy.leavesOutcomeOpen(code)) {
            // A leader checks keys, quotas and capacity before the log, and therefore before deduplication.
            handler.onError(new GrapeException(
                    ErrorCode.OUTCOME_UNKNOWN,
                    "the write may have been applied, because an earlier attempt received no response;"
                            + " the last attempt failed with " + code + ": " + error.getMessage()));
        } else {
            handler.onError(error);
        }
    }

    private static boolean mayHaveBeenApplied(RequestSlot slot, ErrorCode code) {
        return switch (code) {
            case NOT_OWNER -> false;
            case SESSION_EXPIRED, LEADERSHIP_LOST -> true;
            default -> {
                boolean isUnanswered = slot.state == RequestSlot.State.SENT && code != slot.lastCode;
                yield isUnanswered || (slot.isUncertain && !RetryPolicy.isDeterministic(code));
            }
        };
    }

    void finish(RequestSlot slot) {
        if (slot.state == RequestSlot.State.READY) {
            decrementReadyCount(slot);
        }
        if (slot.sequence != 0) {
            window.complete(slot.sequence);
        }
        release(slot);
    }

    /** Returns a slot to the pool. Called before its handler, so that the handler can submit another request. */
    void release(RequestSlot slot) {
        pool.markCompleted(slot);
        slot.releaseReplica();
        slot.correlationId = 0;
        slot.session = null;
        pool.release(slot);
    }

    /** Fails all in-flight requests, even if some handlers throw. */
    void failAll(ErrorCode code, String message) {
        CallbackInvoker.invokeAll(pool.size(), i -> {
            RequestSlot slot = pool.get(i);
            if (slot.inFlight) {
                fail(slot, code, message);
            }
        });
    }

    /** Returns the total number of resends. Thread-safe. */
    long resends() {
        return resends.get();
    }

    /** Returns the number of replies to completed requests or superseded attempts. Thread-safe. */
    long strayReplies() {
        return strayReplies.get();
    }

    private static String tooLongMessage(RequestSlot slot, int limit) {
        return "request is " + slot.length + " bytes long, but the maximum is " + limit
                + "; split it into smaller requests";
    }

    private GrapeException timeout(RequestSlot slot) {
        boolean isOutcomeUnknown = slot.isUncertain || slot.state == RequestSlot.State.SENT;
        if (slot.isWrite && !isOutcomeUnknown) {
            return new UnappliedWriteTimeout(
                    timeoutMessage(slot, "; the write was not applied"),
                    timeoutMessage(slot, "; this part was not applied"));
        }
        return new GrapeException(
                ErrorCode.TIMED_OUT, timeoutMessage(slot, slot.isWrite ? "; the outcome is unknown" : ""));
    }

    private String timeoutMessage(RequestSlot slot, String outcome) {
        StringBuilder message = new StringBuilder(160);
        message.append(slot.target >= 0 ? "no response from node " + slot.target : "no response")
                .append(" within the deadline");
        message.append(" after ")
                .append(slot.attempts)
                .append(slot.attempts == 1 ? " attempt" : " attempts")
                .append(outcome);
        if (slot.target == RequestSlot.LEADER && sessions.leader(slot.groupId) == null) {
            message.append("; group ").append(slot.groupId).append(" has no reachable leader");
        }
        if (slot.lastCode != ErrorCode.OK) {
            message.append("; the last rejection was ")
                    .append(slot.lastCode)
                    .append(": ")
                    .append(slot.lastMessage);
        }
        return message.append(sessions.describeForeignNodes())
                .append(sessions.describeNetwork())
                .toString();
    }

    private static String rejectedKeyMessage(NodeSession session) {
        return "the node at " + session.endpoint() + " rejected the API key; check that every node has the same keys";
    }

    private static String notMemberMessage(RequestSlot slot) {
        return "node " + slot.target + " is not a member of the cluster, or the client is pinned to another node";
    }

    private static String sequenceMessage(WriteWindow window) {
        return "sequence must be greater than the last sequence (" + window.lastSequence() + ") and at most "
                + WriteWindow.LENGTH + " above the acknowledged sequence (" + window.reportedThrough()
                + "); nothing was sent";
    }

    /** Returns the number of writes that have a sequence number and no outcome yet. */
    @HotPath
    int pendingWrites() {
        return window.pendingCount();
    }
}
