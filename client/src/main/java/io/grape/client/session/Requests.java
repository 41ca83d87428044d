package io.grape.client.session;

import io.grape.codecs.RequestField;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.platform.HotPath;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Sends, retries and completes in-flight requests. Runs on the polling thread.
 *
 * <p>A write is assigned a sequence number when it is first sent. It keeps that number across reconnects and leader
 * changes until it is committed, is rejected or times out, so that the cluster can deduplicate the attempts. Writes
 * are sent and resent in sequence order.
 */
final class Requests implements Sessions.Listener {
    private static final long PROBE_AFTER_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long REROUTE_NS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final int MAX_BACK_OFF_DOUBLINGS = 3;

    private final SessionConfig config;
    private final RequestPool pool;
    private final Sessions sessions;
    private final CorrelationIds correlationIds;
    private final WriteWindow window;
    /** Writes awaiting their first attempt, in submission order. */
    private final ArrayDeque<RequestSlot> freshWrites = new ArrayDeque<>(WriteWindow.LENGTH);

    private int readyResends;
    private int readyReads;
    private long nowNs;
    private final KnownIndexes known = new KnownIndexes();
    private final SlotRoute slotRoute;
    private final AtomicLong resends = new AtomicLong();
    private final AtomicLong strayReplies = new AtomicLong();

    Requests(
            SessionConfig config,
            RequestPool pool,
            Sessions sessions,
            CorrelationIds correlationIds,
            WriteWindow window,
            SlotRoute slotRoute) {
        this.config = config;
        this.slotRoute = slotRoute;
        this.pool = pool;
        this.sessions = sessions;
        this.correlationIds = correlationIds;
        this.window = window;
        sessions.listener(this);
    }

    /** Starts tracking a submitted request. */
    @HotPath
    void start(RequestSlot slot, long startNs) {
        correlationIds.renew(slot);
        slot.state = RequestSlot.State.READY;
        slot.actionNs = startNs;
        slot.isUncertain = false;
        pool.began(slot);
        if (slot.isWrite) {
            RequestFields.putLong(slot.buffer, RequestField.CLIENT_ID, config.clientId());
            if (slot.sequence == 0 || window.reserve(slot)) {
                freshWrites.addLast(slot);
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
            work += sendAgain();
        }
        if (!freshWrites.isEmpty()) {
            work += sendFresh();
        }
        if (readyReads > 0) {
            work += sendReads();
        }
        return work;
    }

    private int sendAgain() {
        int work = 0;
        long end = window.next();
        for (long sequence = window.acknowledgedThrough() + 1; sequence < end; sequence++) {
            RequestSlot slot = window.at(sequence);
            if (slot != null && !slot.isFresh && isDue(slot)) {
                work += trySend(slot);
            }
        }
        return work;
    }

    private int sendFresh() {
        int work = 0;
        // Requeue writes for leaderless groups in order, so that they do not block other groups.
        for (int left = freshWrites.size(); left > 0; left--) {
            boolean isCancelled = freshWrites.getFirst().isCancelled(); // Stays queued if this throws.
            RequestSlot slot = freshWrites.removeFirst();
            if (isCancelled) {
                work += cancel(slot);
            } else if ((slot.sequence == 0 && !window.isOpen()) || route(slot) == null) {
                freshWrites.addLast(slot);
            } else {
                work += sendFirst(slot);
            }
        }
        return work;
    }

    private int sendFirst(RequestSlot slot) {
        if (slot.sequence == 0) {
            window.assign(slot);
        }
        slot.isFresh = false;
        RequestFields.putLong(slot.buffer, RequestField.SEQUENCE, slot.sequence);
        // Set once per group: every retry must carry the same known index as the first attempt.
        RequestFields.putLong(slot.buffer, RequestField.KNOWN_INDEX, known.index(slot.groupId));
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
        ReplyHandler handler = slot.requireHandler();
        finish(slot);
        handler.onCancelled();
        return 1;
    }

    private boolean isDue(RequestSlot slot) {
        return slot.state == RequestSlot.State.READY && nowNs - slot.actionNs >= 0;
    }

    private @Nullable NodeSession route(RequestSlot slot) {
        return switch (slot.target) {
            case RequestSlot.LEADER -> sessions.leader(slot.groupId);
            case RequestSlot.ANY_NODE -> sessions.replica(slot.groupId);
            default -> sessions.openSession(slot.target);
        };
    }

    /** Returns 1 if the request was sent or completed, or 0 if it must wait. */
    private int trySend(RequestSlot slot) {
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
        RequestFields.putLong(slot.buffer, RequestField.SESSION_ID, session.sessionId());
        RequestFields.putInt(slot.buffer, RequestField.GROUP_ID, slot.groupId);
        if (slot.isWrite) {
            RequestFields.putLong(slot.buffer, RequestField.ACKNOWLEDGED_THROUGH, window.toldThrough());
            if (slot.isUncertain) {
                // An earlier attempt may be in the log. Epoch 0 defers the ownership check until the write is applied.
                RequestFields.putLong(slot.buffer, RequestField.TABLE_EPOCH, 0);
            }
        }
        return switch (session.offer(slot.buffer, slot.length)) {
            case SENT -> {
                onSent(slot, session);
                yield 1;
            }
            case BACK_PRESSURED, ADMIN_ACTION -> 0;
            case NOT_CONNECTED, CLOSED, MAX_POSITION_EXCEEDED -> {
                sessions.reconnect(session, nowNs, "link lost");
                yield 0;
            }
            case TOO_LONG -> {
                int limit = AeronNetwork.REQUEST_TERM_LENGTH / 8;
                fail(slot, ErrorCode.MESSAGE_TOO_LARGE, tooLongMessage(slot, limit));
                yield 1;
            }
        };
    }

    private boolean reroute(RequestSlot slot) {
        int group = slotRoute.groupOf(slot, sessions.table());
        if (group == SlotRoute.SEVERAL) {
            slotRoute.divide(slot, this, nowNs);
            return false;
        }
        if (slot.isWrite && group != slot.groupId) {
            RequestFields.putLong(slot.buffer, RequestField.KNOWN_INDEX, known.index(group)); // Safe: no attempt was applied in the new group.
        }
        correlationIds.renew(slot); // Ignore late rejections from the previous group.
        slot.groupId = group;
        slot.isMisrouted = false;
        return true;
    }

    private void onSent(RequestSlot slot, NodeSession session) {
        uncount(slot);
        slot.state = RequestSlot.State.SENT;
        slot.session = session;
        slot.attemptSessionId = session.sessionId();
        slot.sentNs = nowNs;
        slot.actionNs = nowNs + (config.attemptTimeoutNs() << Math.min(slot.attempts, MAX_BACK_OFF_DOUBLINGS));
        if (slot.attempts++ > 0) {
            resends.getAndIncrement();
        }
    }

    /** Updates the ready counts for a slot that is leaving the READY state. */
    private void uncount(RequestSlot slot) {
        if (!slot.isWrite) {
            readyReads--;
        } else if (!slot.isFresh) {
            readyResends--;
        }
    }

    private void resend(RequestSlot slot, long notBeforeNs, boolean uncertain) {
        slot.isUncertain |= uncertain;
        slot.actionNs = notBeforeNs;
        if (slot.state == RequestSlot.State.SENT) {
            slot.state = RequestSlot.State.READY;
            if (slot.isWrite) {
                readyResends++;
            } else {
                readyReads++;
            }
        }
    }

    /** Records a log index that a node reported as committed. */
    @HotPath
    void onKnownIndex(int groupId, long index) {
        known.raise(groupId, index);
    }

    /** Returns the in-flight request with this correlation id, or null if there is none. */
    private @Nullable RequestSlot find(long correlationId) {
        int index = CorrelationIds.slot(correlationId);
        RequestSlot slot = index < pool.size() ? pool.at(index) : null;
        return slot != null && slot.inFlight && slot.correlationId == correlationId ? slot : null;
    }

    /** Handles a successful reply. This is the only path by which a request succeeds. */
    void onReply(long correlationId, int templateId, DirectBuffer buffer, int offset, int length) {
        RequestSlot slot = find(correlationId);
        if (slot == null) {
            strayReplies.getAndIncrement();
            return;
        }
        if (!SlotRoute.isWhole(slot, templateId, buffer, offset)) {
            slotRoute.divide(slot, this, nowNs);
            return;
        }
        ReplyHandler handler = slot.requireHandler();
        finish(slot);
        handler.onReply(templateId, buffer, offset, length);
    }

    /** Handles an error reply according to {@link RetryPolicy}. */
    void onRefusal(Refusal refusal, long cycleNs) {
        nowNs = cycleNs;
        RequestSlot slot = find(refusal.correlationId());
        if (slot == null
                || slot.state != RequestSlot.State.SENT
                || slot.attemptSessionId != refusal.sessionId()
                || slot.session == null) {
            strayReplies.getAndIncrement();
            return;
        }
        slot.lastCode = refusal.code();
        slot.lastText = refusal.text();
        RetryPolicy.Action action = RetryPolicy.onError(refusal.code(), refusal.retryAfterMs());
        if (action == RetryPolicy.Action.FOLLOW_LEADER && (config.pinned() || !slot.followsLeader())) {
            action = RetryPolicy.Action.FAIL;
        }
        act(action, slot, slot.session, refusal);
    }

    private void act(RetryPolicy.Action action, RequestSlot slot, NodeSession session, Refusal refusal) {
        switch (action) {
            case FAIL -> {
                boolean unknown = slot.isWrite && slot.isUncertain && !RetryPolicy.isDeterministic(refusal.code());
                fail(slot, refusal.code(), refusalMessage(refusal, unknown));
            }
            case RETRY_LATER -> resend(slot, nowNs + RetryPolicy.pauseNs(refusal, slot.pauses++, slot.isWrite), false);
            case FOLLOW_LEADER -> {
                resend(slot, nowNs + RetryPolicy.bounceNs(slot.bounces++), refusal.code() == ErrorCode.LEADERSHIP_LOST);
                sessions.onNotLeader(session, slot.groupId, refusal.leaderNodeId());
            }
            case LEAVE_NODE -> {
                resend(slot, nowNs, false);
                sessions.leave(session, nowNs, "node is stopping");
            }
            case REROUTE -> {
                // Rerouting is safe: a node sends NOT_OWNER only if no earlier attempt can be in its log, or if the
                // rejection itself was decided through the log.
                slot.isMisrouted = true;
                resend(slot, nowNs + REROUTE_NS, false);
                sessions.askRoutes(session);
            }
            case RECONNECT -> {
                resend(slot, nowNs, false);
                sessions.reconnect(session, nowNs, "session unknown");
            }
        }
    }

    @Override
    public void onSessionOpened(NodeSession session) {
        for (RequestSlot slot = pool.firstInFlight(); slot != null; slot = pool.nextInFlight(slot)) {
            if (slot.state == RequestSlot.State.SENT && session.equals(slot.session)) {
                resend(slot, slot.sentNs, true);
            }
        }
    }

    @Override
    public void onLeaderChanged(int groupId) {
        NodeSession leader = sessions.leader(groupId);
        if (leader == null) {
            return;
        }
        for (RequestSlot slot = pool.firstInFlight(); slot != null; slot = pool.nextInFlight(slot)) {
            if (slot.groupId == groupId
                    && slot.target == RequestSlot.LEADER
                    && slot.state == RequestSlot.State.SENT
                    && !leader.equals(slot.session)) {
                resend(slot, slot.sentNs, true);
            }
        }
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
            fail(slot, ErrorCode.TIMED_OUT, timeoutMessage(slot));
            return;
        }
        if (!slot.isWrite && slot.isCancelled()) {
            cancel(slot);
            return;
        }
        NodeSession session = slot.session;
        if (slot.state == RequestSlot.State.SENT && session != null) {
            if (nowNs - slot.sentNs >= PROBE_AFTER_NS && slot.target == RequestSlot.LEADER) {
                sessions.probe(nowNs);
            }
            boolean isLost =
                    session.state() == NodeSession.State.BACKING_OFF || session.state() == NodeSession.State.CLOSED;
            if (isLost || nowNs - slot.actionNs >= 0) {
                if (session.isSilent(nowNs)) {
                    sessions.reconnect(session, nowNs, "attempt timed out");
                }
                resend(slot, nowNs, true);
            }
        } else if (slot.target == RequestSlot.LEADER) {
            if (sessions.leader(slot.groupId) == null) {
                sessions.probe(nowNs);
            }
        } else if (slot.target >= 0 && !sessions.isKnown(slot.target)) {
            fail(slot, ErrorCode.INVALID_CONFIGURATION, notMemberMessage(slot));
        }
    }

    void fail(RequestSlot slot, ErrorCode code, String text) {
        ReplyHandler handler = slot.requireHandler();
        if (slot.isFresh) {
            freshWrites.remove(slot);
        }
        finish(slot);
        handler.onError(code, text);
    }

    void finish(RequestSlot slot) {
        if (slot.state == RequestSlot.State.READY) {
            uncount(slot);
        }
        if (slot.sequence != 0) {
            window.answered(slot.sequence);
        }
        release(slot);
    }

    /** Returns a slot to the pool. Called before its handler, so that the handler can submit another request. */
    void release(RequestSlot slot) {
        pool.ended(slot);
        slot.correlationId = 0;
        slot.session = null;
        pool.release(slot);
    }

    /** Fails all in-flight requests, even if some handlers throw. */
    void failAll(ErrorCode code, String text) {
        EvenIfOneThrows.forEach(pool.size(), i -> {
            RequestSlot slot = pool.at(i);
            if (slot.inFlight) {
                fail(slot, code, text);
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
        return "request is " + slot.length + " bytes long, but the maximum is " + limit + "; split it into smaller requests";
    }

    private static String timeoutMessage(RequestSlot slot) {
        StringBuilder text = new StringBuilder(160);
        boolean isOpenEnded = slot.isUncertain || slot.state == RequestSlot.State.SENT;
        text.append(slot.target >= 0 ? "no response from node " + slot.target : "no response")
                .append(" within the deadline");
        text.append(" after ").append(slot.attempts).append(" attempts");
        if (slot.isWrite) {
            text.append(isOpenEnded ? "; the outcome is unknown" : "; the write was not applied");
        }
        if (slot.lastCode != ErrorCode.OK) {
            text.append("; the last rejection was ")
                    .append(slot.lastCode)
                    .append(": ")
                    .append(slot.lastText);
        }
        return text.toString();
    }

    private static String refusalMessage(Refusal refusal, boolean isEarlierAttemptOpen) {
        return isEarlierAttemptOpen
                ? refusal.text() + "; an earlier attempt received no response, so its outcome is unknown"
                : refusal.text();
    }

    private static String notMemberMessage(RequestSlot slot) {
        return "node " + slot.target + " is not a member of the cluster, or the client is pinned to another node";
    }

    private static String sequenceMessage(WriteWindow window) {
        return "sequence must be greater than the last sequence (" + window.lastSequence() + ") and at most " + WriteWindow.LENGTH + " above the acknowledged sequence (" + window.toldThrough() + "); nothing was sent";
    }
}
