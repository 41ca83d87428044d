package io.grape.raft.core;

import io.grape.codecs.sbe.AppendOutcome;
import io.grape.codecs.sbe.AppendReplyDecoder;
import io.grape.codecs.sbe.IdentityExchangeDecoder;
import io.grape.codecs.sbe.IdentityVerdict;
import io.grape.platform.HotPath;
import io.grape.raft.core.membership.Membership;
import io.grape.raft.core.progress.Progress;
import io.grape.raft.core.quorum.Quorum;
import java.util.EnumMap;
import java.util.Map;
import org.agrona.collections.IntHashSet;
import org.agrona.collections.Long2LongHashMap;

/**
 * Exchanges storage ids and incarnations with the other members, to establish whether this replica may vote.
 *
 * <p>A replica sends its identity at every startup and retries with exponential backoff. With empty storage, it
 * bootstraps once the initial members confirm that they have no other storage id on record for it (see
 * {@link BootstrapPolicy}). Until then it does not vote. A response that identifies its storage as rolled back
 * excludes it permanently.
 *
 * <p>Confined to the group's pipeline thread.
 */
final class IdentityHandshake {
    private static final int MAY_HAVE_LOST_ENTRIES = 1;
    private static final long NULL_STORAGE_ID = -1;
    private static final int MAX_BACKOFF_SHIFT = 4;
    private static final int MAX_ATTEMPTS_AFTER_BOOTSTRAP = 5;

    private final RaftState state;
    private final RaftPublisher publisher;
    private final IntHashSet respondedPeers = new IntHashSet();
    private final Long2LongHashMap confirmedBy = new Long2LongHashMap(NULL_STORAGE_ID);
    private final Map<IdentityEvent, IntHashSet> reportedEvents = new EnumMap<>(IdentityEvent.class);
    private final long startNs;
    private boolean rejected;
    private boolean done;
    private int attempts;
    private long nextAttemptNs;

    IdentityHandshake(RaftState state, RaftPublisher publisher, long nowNs) {
        this.state = state;
        this.publisher = publisher;
        this.startNs = nowNs;
        this.nextAttemptNs = nowNs;
        this.done = !state.incarnations.isTracked();
    }

    /** Sends any requests that are due, and completes the bootstrap if its conditions are met. */
    void tick(long nowNs, RaftOutput out) {
        if (done) {
            return;
        }
        if (state.incarnations.needsTrustedBootstrap()) {
            state.incarnations.markBootstrapped();
        }
        maybeBootstrap(nowNs, out);
        if (nowNs >= nextAttemptNs) {
            sendRequests(nowNs, out);
        }
    }

    /** Returns the time at which {@link #tick} must next be called. */
    long nextDueNs() {
        return done ? Long.MAX_VALUE : nextAttemptNs;
    }

    private void maybeBootstrap(long nowNs, RaftOutput out) {
        if (needsBootstrap() && !rejected && hasEnoughConfirmations(nowNs)) {
            state.incarnations.markBootstrapped();
            reportEvent(IdentityEvent.BOOTSTRAPPED, state.config.nodeId(), out);
        }
    }

    private void sendRequests(long nowNs, RaftOutput out) {
        boolean allResponded = true;
        Membership membership = state.membership();
        for (int i = 0; i < membership.memberCount(); i++) {
            int nodeId = membership.member(i);
            if (nodeId != state.config.nodeId() && !respondedPeers.contains(nodeId)) {
                allResponded = false;
                sendRequest(nodeId, out);
                if (needsBootstrap() && nowNs - startNs > state.config.timing().electionTimeoutNs()) {
                    reportEvent(IdentityEvent.WAITING_FOR_MEMBER, nodeId, out);
                }
            }
        }
        attempts++;
        done = !needsBootstrap() && (allResponded || attempts >= MAX_ATTEMPTS_AFTER_BOOTSTRAP);
        // The backoff is capped at one or two election timeouts, because this timer also ends the wait for absent
        // members during bootstrap.
        nextAttemptNs =
                nowNs + (state.config.timing().heartbeatIntervalNs() << Math.min(attempts - 1, MAX_BACKOFF_SHIFT));
    }

    private void sendRequest(int nodeId, RaftOutput out) {
        publisher.identityExchange(out.sendNow(), nodeId, IdentityVerdict.REQUEST, 0, 0);
    }

    /** Returns whether this replica is an initial member whose storage has not joined the group yet. */
    private boolean needsBootstrap() {
        return !state.incarnations.isJoined()
                && !state.incarnations.isExcluded()
                && state.membership().storageId(state.config.nodeId()) == 0
                && state.config.members().contains(state.config.nodeId());
    }

    private boolean hasEnoughConfirmations(long nowNs) {
        int peerCount = state.config.members().size() - 1;
        int confirmed = 0;
        for (int nodeId : state.config.members()) {
            boolean isPeer = nodeId != state.config.nodeId();
            confirmed += isPeer && confirmedBy.get(nodeId) == state.incarnations.storageIdOf(nodeId) ? 1 : 0;
        }
        boolean timedOut = nowNs - startNs >= state.config.timing().electionTimeoutNs();
        boolean quorumSuffices = state.config.identity().bootstrapPolicy() == BootstrapPolicy.UNSAFE_QUORUM && timedOut;
        return quorumSuffices
                ? confirmed + 1 >= Quorum.majority(peerCount + 1)
                : state.rules.mayBootstrap(confirmed, peerCount);
    }

    /**
     * Handles a handshake request or response.
     *
     * @return whether this message permanently excluded the local replica from voting
     */
    boolean onMessage(IdentityExchangeDecoder message, long nowNs, RaftOutput out) {
        int source = message.sourceNodeId();
        if (!state.rules.isLocalGroup(message.groupId(), state.config.groupId())
                || source < 0
                || source == state.config.nodeId()) {
            state.counters.foreign++;
            return false;
        }
        if (message.verdict() == IdentityVerdict.REQUEST) {
            onRequest(source, message.storageId(), message.incarnation(), out);
            return false;
        }
        boolean isForThisIncarnation = message.subjectStorageId() == state.config.storageId()
                && message.subjectIncarnation() == state.config.incarnation();
        if (!isForThisIncarnation) {
            return false;
        }
        boolean excluded = onResponse(message.verdict(), source, message.storageId(), message.incarnation(), out);
        maybeBootstrap(nowNs, out);
        return excluded;
    }

    private void onRequest(int source, long storageId, long incarnation, RaftOutput out) {
        IdentityVerdict verdict = state.incarnations.validate(source, storageId, incarnation);
        if (verdict == IdentityVerdict.KNOWN && !state.membership().isMember(source)) {
            verdict = IdentityVerdict.NOT_A_MEMBER;
        }
        if (verdict == IdentityVerdict.KNOWN) {
            state.incarnations.recordIncarnation(source, storageId, incarnation);
            if (!done && !confirmedBy.containsKey(source)) {
                sendRequest(source, out);
            }
        } else if (verdict != IdentityVerdict.NOT_A_MEMBER) {
            reportEvent(eventFor(verdict), source, out);
        }
        publisher.identityExchange(out.sendOnceDurable(), source, verdict, storageId, incarnation);
    }

    private boolean onResponse(IdentityVerdict verdict, int source, long storageId, long incarnation, RaftOutput out) {
        switch (verdict) {
            case KNOWN -> {
                if (state.incarnations.validate(source, storageId, incarnation) == IdentityVerdict.KNOWN) {
                    state.incarnations.recordIncarnation(source, storageId, incarnation);
                    respondedPeers.add(source);
                    confirm(source, storageId);
                }
            }
            case STORAGE_MISMATCH -> {
                rejected = true;
                if (!state.incarnations.isJoined()) {
                    reportEvent(IdentityEvent.LOCAL_STORAGE_MISMATCH, source, out);
                }
            }
            case STALE_INCARNATION, LOST_ACKNOWLEDGED -> {
                boolean newlyExcluded = !state.incarnations.isExcluded();
                if (newlyExcluded) {
                    state.incarnations.excludeSelf();
                }
                reportEvent(IdentityEvent.LOCAL_EXCLUDED, source, out);
                return newlyExcluded;
            }
            default -> {
                // NOT_A_MEMBER: only a membership change can admit this node.
            }
        }
        return false;
    }

    /**
     * Records a confirmation with the sender's storage id. If the sender is wiped before the bootstrap completes, it
     * must confirm again.
     */
    private void confirm(int source, long storageId) {
        confirmedBy.put(source, storageId);
    }

    /**
     * Detects a restarted peer that has lost entries it acknowledged in this term, without reporting a possible loss.
     * Such a peer is notified and excluded.
     *
     * @return whether the peer was excluded
     */
    @HotPath
    boolean detectLostEntries(AppendReplyDecoder reply, Progress peer, RaftOutput out) {
        if (peer.matchBeforeRestart() == 0) {
            return false;
        }
        if (reply.mayHaveLostEntries() == MAY_HAVE_LOST_ENTRIES) {
            peer.clearMatchBeforeRestart();
            return false;
        }
        boolean conflict = reply.outcomeRaw() == AppendOutcome.CONFLICT.value();
        if (!state.rules.hasLostAcknowledged(conflict && peer.isConflictCurrent(reply.requestId()))) {
            return false;
        }
        excludePeer(peer.nodeId(), out);
        return true;
    }

    private void excludePeer(int nodeId, RaftOutput out) {
        long storageId = state.incarnations.storageIdOf(nodeId);
        long incarnation = state.incarnations.incarnationOf(nodeId);
        publisher.identityExchange(
                out.sendOnceDurable(), nodeId, IdentityVerdict.LOST_ACKNOWLEDGED, storageId, incarnation);
        reportEvent(IdentityEvent.PEER_LOST_ACKNOWLEDGED, nodeId, out);
        state.incarnations.exclude(nodeId);
    }

    /** Reports each kind of event at most once per node in this incarnation. */
    private void reportEvent(IdentityEvent kind, int nodeId, RaftOutput out) {
        IntHashSet nodes = reportedEvents.computeIfAbsent(kind, key -> new IntHashSet());
        if (!nodes.contains(nodeId) && out.offerIdentityEvent(kind, state.config.groupId(), nodeId)) {
            nodes.add(nodeId);
        }
    }

    private static IdentityEvent eventFor(IdentityVerdict verdict) {
        return switch (verdict) {
            case STORAGE_MISMATCH -> IdentityEvent.PEER_STORAGE_MISMATCH;
            case STALE_INCARNATION -> IdentityEvent.PEER_STALE_INCARNATION;
            default -> IdentityEvent.PEER_LOST_ACKNOWLEDGED;
        };
    }
}
