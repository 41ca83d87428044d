package io.grape.raft.core.progress;

import io.grape.platform.HotPath;

/**
 * The leader's view of one peer's replication progress in the current term.
 *
 * <p>Invariant: {@code 0 <= match < next}. Within one term and peer incarnation, {@code match} decreases only if the
 * peer discards its log, and
 * {@code next} decreases only to {@code match + 1} or to a higher conflict hint. Rejections of requests sent before
 * the last decrease are ignored, so reordered responses cannot undo progress.
 *
 * <p>Not thread-safe.
 */
public final class Progress {
    private final int nodeId;
    private final InflightWindow inflight;
    private final RoundTripEstimator roundTrip = new RoundTripEstimator();
    private final SlowStart slowStart = new SlowStart();
    private ProgressState state = ProgressState.PROBE;
    private long match;
    private long next = 1;
    private long firstRequestId = 1;
    private boolean probeOutstanding;
    private int probeRetries;
    private long lastSentNs;
    private long lastAppendNs;
    private long lastHeartbeatNs;
    private long lastContactNs;
    private long commitSent;
    private boolean isCommitRequested;
    private long readIdAcked;
    private long ackedRequestSentNs;
    private long storageId;
    private long incarnation = RoundTripEstimator.UNKNOWN;
    private long matchBeforeRestart;
    private boolean hasAnsweredAppend;
    private boolean supportsLease;
    private boolean hibernating;
    private boolean behind;
    private boolean underRepair;
    private boolean hasOtherStorage;
    private long hibernationRequestId = Long.MAX_VALUE;
    private long snapshotIndex;
    private long snapshotOffset;

    /**
     * Creates the progress for a peer.
     *
     * @param nodeId the peer's node id
     * @param maxAppends maximum number of in-flight appends
     * @param maxBytes maximum in-flight payload bytes
     */
    public Progress(int nodeId, int maxAppends, long maxBytes) {
        this.nodeId = nodeId;
        this.inflight = new InflightWindow(maxAppends, maxBytes);
    }

    /** Disables the lost-entry check, after the peer has reported that it may have lost acknowledged entries. */
    public void clearMatchBeforeRestart() {
        matchBeforeRestart = 0;
    }

    /** Forgets what the peer has acknowledged, because it has discarded its log. */
    public void onLogDiscarded() {
        match = 0;
    }

    /** Records a response with the peer's node id and a different storage id. */
    public void onOtherStorage() {
        hasOtherStorage = true;
    }

    /** Returns whether the latest response came from a different storage than the member's. */
    public boolean hasOtherStorage() {
        return hasOtherStorage;
    }

    /** Resets the progress for a new term, and starts probing after the leader's last index. */
    public void reset(long lastIndex, long initialRoundTripNs, long nowNs) {
        roundTrip.reset(initialRoundTripNs);
        slowStart.reset();
        hasOtherStorage = false;
        match = 0;
        matchBeforeRestart = 0;
        next = lastIndex + 1;
        commitSent = 0;
        readIdAcked = 0;
        ackedRequestSentNs = RoundTripEstimator.UNKNOWN;
        lastContactNs = nowNs;
        lastSentNs = nowNs;
        lastHeartbeatNs = nowNs;
        resetHibernation();
        becomeProbe(next);
    }

    /** Enters the probe state at {@code newNext} or {@code match + 1}, whichever is higher. */
    public void becomeProbe(long newNext) {
        state = ProgressState.PROBE;
        next = Math.max(match + 1, newNext);
        inflight.clear();
        probeOutstanding = false;
        probeRetries = 0;
        firstRequestId = roundTrip.lastRequestId() + 1;
    }

    /** Enters the snapshot state, because the entries that the peer needs have been compacted. */
    public void becomeSnapshot(long index) {
        state = ProgressState.SNAPSHOT;
        snapshotIndex = index;
        snapshotOffset = 0;
        inflight.clear();
        probeOutstanding = false;
        probeRetries = 0;
    }

    /** Records a sent snapshot chunk and returns its request id. */
    public long sentChunk(int bytes, long nowNs) {
        long requestId = sentEmpty(nowNs);
        if (bytes > 0) {
            firstRequestId = requestId;
        }
        return requestId;
    }

    /**
     * Records the snapshot offset that the peer expects next. Responses to requests that precede the last non-empty
     * chunk are stale and ignored.
     */
    public void onChunkStored(long requestId, long index, long nextOffset) {
        if (state == ProgressState.SNAPSHOT && index == snapshotIndex && requestId >= firstRequestId) {
            snapshotOffset = nextOffset;
            probeOutstanding = false;
            probeRetries = 0;
        }
    }

    /**
     * Records that the peer's state is durable up to {@code index} and resumes log replication. Returns whether the
     * match index advanced.
     */
    public boolean onSnapshotInstalled(long index) {
        boolean advanced = index > match;
        match = Math.max(match, index);
        if (match >= matchBeforeRestart) {
            matchBeforeRestart = 0;
        }
        if (state == ProgressState.SNAPSHOT && index >= snapshotIndex) {
            becomeProbe(match + 1);
        }
        next = Math.max(next, match + 1);
        return advanced;
    }

    /**
     * Records the peer's storage id and incarnation. If either changed, resets the match index and probes again,
     * because the peer may have lost acknowledged entries.
     */
    @HotPath
    public void updateIdentity(long messageStorageId, long messageIncarnation) {
        hasOtherStorage = false;
        if (messageIncarnation == incarnation && messageStorageId == storageId) {
            return;
        }
        boolean restarted = incarnation != RoundTripEstimator.UNKNOWN;
        incarnation = messageIncarnation;
        storageId = messageStorageId;
        if (restarted) {
            long probeIndex = match + 1;
            matchBeforeRestart = Math.max(matchBeforeRestart, match);
            match = 0;
            ackedRequestSentNs = RoundTripEstimator.UNKNOWN;
            hasAnsweredAppend = false;
            supportsLease = false;
            resetHibernation();
            becomeProbe(probeIndex);
        }
    }

    /**
     * Returns the index that an earlier incarnation of the peer acknowledged in this term, or 0 if there is none left
     * to verify. The first probe after a restart checks this entry, so a rejection means that the peer lost it.
     */
    @HotPath
    public long matchBeforeRestart() {
        return matchBeforeRestart;
    }

    /** Records a sent non-empty append and returns its request id. */
    @HotPath
    public long sentEntries(long lastIndex, int bytes, long nowNs) {
        if (state == ProgressState.REPLICATE) {
            inflight.add(lastIndex, bytes, nowNs);
            slowStart.onSend((int) (lastIndex + 1 - next), bytes);
            next = lastIndex + 1;
        } else {
            probeOutstanding = true;
        }
        lastSentNs = nowNs;
        lastAppendNs = nowNs;
        return roundTrip.onSend(nowNs);
    }

    /** Restarts the retransmit timer when an empty append is sent to check on overdue responses. */
    @HotPath
    public void sentRetransmitProbe(long nowNs) {
        lastAppendNs = nowNs;
    }

    /** Records a sent request without entries and returns its request id. */
    @HotPath
    public long sentEmpty(long nowNs) {
        if (state != ProgressState.REPLICATE) {
            if (probeOutstanding) {
                probeRetries++;
            }
            probeOutstanding = true;
        }
        lastSentNs = nowNs;
        return roundTrip.onSend(nowNs);
    }

    /**
     * Records a coalesced heartbeat and returns its request id.
     *
     * @param replacesAppend whether it carries all that an empty append would
     */
    @HotPath
    public long sentHeartbeat(long nowNs, boolean replacesAppend) {
        lastHeartbeatNs = nowNs;
        return replacesAppend ? sentEmpty(nowNs) : roundTrip.onSend(nowNs);
    }

    /** Returns the time of the last coalesced heartbeat. */
    public long lastHeartbeatNs() {
        return lastHeartbeatNs;
    }

    /**
     * Records that the peer has durably replicated the log up to {@code matchIndex}.
     *
     * @return whether the match index advanced
     */
    @HotPath
    public boolean onAccepted(long requestId, long matchIndex) {
        boolean advanced = matchIndex > match;
        match = Math.max(match, matchIndex);
        if (match >= matchBeforeRestart) {
            matchBeforeRestart = 0;
        }
        next = Math.max(next, match + 1);
        inflight.freeThrough(match);
        if (state == ProgressState.PROBE && requestId >= firstRequestId) {
            state = ProgressState.REPLICATE;
            next = match + 1;
            probeRetries = 0;
            probeOutstanding = false;
            firstRequestId = requestId;
        }
        return advanced;
    }

    /**
     * Returns whether a rejection refers to a request that has not been superseded. If so, the caller passes the new
     * next index to {@link #becomeProbe}.
     */
    @HotPath
    public boolean isConflictCurrent(long requestId) {
        return requestId >= firstRequestId && requestId <= roundTrip.lastRequestId() && state != ProgressState.SNAPSHOT;
    }

    /**
     * Records any response in the current term. Returns the request's send time, or
     * {@link RoundTripEstimator#UNKNOWN}.
     */
    @HotPath
    public long onResponse(long requestId, long readId, long nowNs) {
        lastContactNs = nowNs;
        readIdAcked = Math.max(readIdAcked, readId);
        long sentNs = roundTrip.onResponse(requestId, nowNs);
        ackedRequestSentNs = Math.max(ackedRequestSentNs, sentNs);
        return sentNs;
    }

    /** Records that this incarnation of the peer has answered an append. Until then, it is sent empty appends. */
    @HotPath
    public void onAppendReply() {
        hasAnsweredAppend = true;
    }

    /**
     * Returns whether coalesced heartbeats may replace empty appends. A peer under repair needs the appends, because
     * only their responses report, durably, that the repair has ended.
     */
    public boolean mayCoalesce() {
        return hasAnsweredAppend && !underRepair;
    }

    /** Records whether the peer is recovering its log. */
    @HotPath
    public void isUnderRepair(boolean isUnderRepair) {
        underRepair = isUnderRepair;
    }

    /** Returns whether the peer last reported that it is recovering its log, and therefore cannot vote. */
    public boolean isUnderRepair() {
        return underRepair;
    }

    /** Sets whether the peer's current incarnation withholds votes for as long as the leader's lease requires. */
    @HotPath
    public void supportsLease(boolean supported) {
        supportsLease = supported;
    }

    /** Records a hibernation request, which stays valid until {@link #resetHibernation}. */
    @HotPath
    public void sentHibernationRequest(long requestId) {
        hibernationRequestId = Math.min(hibernationRequestId, requestId);
    }

    /** Handles a hibernation acknowledgement, and returns whether the peer has acknowledged a valid request. */
    @HotPath
    public boolean onHibernationAck(long requestId) {
        hibernating = hibernating || (requestId >= hibernationRequestId && requestId <= roundTrip.lastRequestId());
        return hibernating;
    }

    /** Returns whether the peer has acknowledged hibernation. */
    public boolean isHibernating() {
        return hibernating;
    }

    /** Cancels any hibernation request and marks the peer as awake. */
    public void resetHibernation() {
        hibernating = false;
        hibernationRequestId = Long.MAX_VALUE;
    }

    /** Advances the last contact time without a response, to discount hibernation or a process pause. */
    public void recordContact(long nowNs) {
        lastContactNs = Math.max(lastContactNs, nowNs);
    }

    /** Records the commit index sent to the peer. */
    public void commitSent(long commitIndex) {
        commitSent = Math.max(commitSent, commitIndex);
        isCommitRequested = false;
    }

    /** Records that reads on the peer are waiting for the commit index. */
    public void onCommitRequested() {
        isCommitRequested = true;
    }

    /** Returns whether the peer has asked for the commit index since it was last sent. */
    public boolean isCommitRequested() {
        return isCommitRequested;
    }

    /** Sets whether the peer reported that its state machine is lagging. */
    @HotPath
    public void isBehind(boolean reportedBehind) {
        behind = reportedBehind;
    }

    /** Returns whether the peer last reported that its state machine is lagging. */
    public boolean isBehind() {
        return behind;
    }

    /** Returns the peer's node id. */
    public int nodeId() {
        return nodeId;
    }

    /** Returns the replication state. */
    public ProgressState state() {
        return state;
    }

    /** Returns the highest index known to be durable at the peer. */
    public long match() {
        return match;
    }

    /** Returns the index of the next entry to send. */
    public long next() {
        return next;
    }

    /** Returns the window of in-flight appends. */
    public InflightWindow inflight() {
        return inflight;
    }

    /** Returns the rate limiter that applies while the peer catches up as a learner. */
    @HotPath
    public SlowStart slowStart() {
        return slowStart;
    }

    /** Returns whether a probe is awaiting a response. */
    public boolean probeOutstanding() {
        return probeOutstanding;
    }

    /** Returns the number of consecutive probe retries. */
    public int probeRetries() {
        return probeRetries;
    }

    /** Returns the id of the latest request to the peer. */
    public long lastRequestId() {
        return roundTrip.lastRequestId();
    }

    /** Returns the smoothed round-trip time in nanoseconds. */
    public long roundTripNs() {
        return roundTrip.smoothedNs();
    }

    /** Returns the time of the last message sent to the peer. */
    public long lastSentNs() {
        return lastSentNs;
    }

    /** Returns the time at which entries or a retransmit probe were last sent. Heartbeats are excluded. */
    public long lastAppendNs() {
        return lastAppendNs;
    }

    /** Returns the time of the peer's last response in this term. */
    public long lastContactNs() {
        return lastContactNs;
    }

    /** Returns the highest commit index sent to the peer. */
    public long commitSent() {
        return commitSent;
    }

    /** Returns the latest ReadIndex round that the peer acknowledged. */
    public long readIdAcked() {
        return readIdAcked;
    }

    /**
     * Returns the send time of the latest acknowledged request, or {@link RoundTripEstimator#UNKNOWN} if there is
     * none or the peer does not support the lease.
     */
    public long leaseStartNs() {
        return supportsLease ? ackedRequestSentNs : RoundTripEstimator.UNKNOWN;
    }

    /** Returns the index of the snapshot being sent. Valid only in {@link ProgressState#SNAPSHOT}. */
    public long snapshotIndex() {
        return snapshotIndex;
    }

    /** Returns the offset of the next snapshot chunk. */
    public long snapshotOffset() {
        return snapshotOffset;
    }
}
