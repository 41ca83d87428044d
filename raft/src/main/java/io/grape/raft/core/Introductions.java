package io.grape.raft.core;

import io.grape.codecs.sbe.AppendOutcome;
import io.grape.codecs.sbe.AppendReplyDecoder;
import io.grape.codecs.sbe.IntroductionDecoder;
import io.grape.codecs.sbe.LifeVerdict;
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
 * {@link Formation}). Until then it does not vote. A response that identifies its storage as rolled back excludes it
 * permanently.
 *
 * <p>Confined to the group's pipeline thread.
 */
final class Introductions {
    private static final int LOSS_KNOWN = 1;
    private static final long NULL_DISK = -1;
    private static final int MAX_BACK_OFF = 4;
    private static final int ATTEMPTS_OF_A_FORMED_REPLICA = 5;

    private final RaftState state;
    private final RaftPublisher publisher;
    private final IntHashSet answered = new IntHashSet();
    private final Long2LongHashMap confirmedBy = new Long2LongHashMap(NULL_DISK);
    private final Map<LifeNotice, IntHashSet> noticed = new EnumMap<>(LifeNotice.class);
    private final long startNs;
    private boolean denied;
    private boolean done;
    private int attempts;
    private long nextNs;

    Introductions(RaftState state, RaftPublisher publisher, long nowNs) {
        this.state = state;
        this.publisher = publisher;
        this.startNs = nowNs;
        this.nextNs = nowNs;
        this.done = !state.lives.isTracked();
    }

    /** Sends any requests that are due, and completes the bootstrap if its conditions are met. */
    void tick(long nowNs, RaftOutput out) {
        if (done) {
            return;
        }
        if (state.lives.isVouchedFor()) {
            state.lives.form();
        }
        formIfAllAreHeard(nowNs, out);
        if (nowNs >= nextNs) {
            introduce(nowNs, out);
        }
    }

    /** Returns the time at which {@link #tick} must next be called. */
    long nextDueNs() {
        return done ? Long.MAX_VALUE : nextNs;
    }

    private void formIfAllAreHeard(long nowNs, RaftOutput out) {
        if (mustForm() && !denied && hasFormed(nowNs)) {
            state.lives.form();
            notice(LifeNotice.FORMED, state.config.nodeId(), out);
        }
    }

    private void introduce(long nowNs, RaftOutput out) {
        boolean allAnswered = true;
        Membership membership = state.membership();
        for (int i = 0; i < membership.memberCount(); i++) {
            int nodeId = membership.member(i);
            if (nodeId != state.config.nodeId() && !answered.contains(nodeId)) {
                allAnswered = false;
                ask(nodeId, out);
                if (mustForm() && nowNs - startNs > state.config.timing().electionTimeoutNs()) {
                    notice(LifeNotice.WAITS_FOR_MEMBER, nodeId, out);
                }
            }
        }
        attempts++;
        done = !mustForm() && (allAnswered || attempts >= ATTEMPTS_OF_A_FORMED_REPLICA);
        // The backoff is capped at one or two election timeouts, because this timer also ends the wait for absent
        // members during bootstrap.
        nextNs = nowNs + (state.config.timing().heartbeatIntervalNs() << Math.min(attempts - 1, MAX_BACK_OFF));
    }

    private void ask(int nodeId, RaftOutput out) {
        publisher.introduction(out.sendNow(), nodeId, LifeVerdict.ASKED, 0, 0);
    }

    /** Returns whether this replica is an initial member whose storage has not joined the group yet. */
    private boolean mustForm() {
        return !state.lives.isJoined()
                && !state.lives.isExcluded()
                && state.membership().diskId(state.config.nodeId()) == 0
                && state.config.members().contains(state.config.nodeId());
    }

    private boolean hasFormed(long nowNs) {
        int others = state.config.members().size() - 1;
        int confirmed = 0;
        for (int nodeId : state.config.members()) {
            boolean isOther = nodeId != state.config.nodeId();
            confirmed += isOther && confirmedBy.get(nodeId) == state.lives.diskOf(nodeId) ? 1 : 0;
        }
        boolean waited = nowNs - startNs >= state.config.timing().electionTimeoutNs();
        boolean mayLeaveOut = state.config.life().formation() == Formation.WITHOUT_ABSENT && waited;
        return mayLeaveOut ? confirmed + 1 >= Quorum.majority(others + 1) : state.rules.hasFormed(confirmed, others);
    }

    /**
     * Handles a handshake request or response.
     *
     * @return whether this message permanently excluded the local replica from voting
     */
    boolean onIntroduction(IntroductionDecoder message, long nowNs, RaftOutput out) {
        int source = message.sourceNodeId();
        if (!state.rules.isOurGroup(message.groupId(), state.config.groupId())
                || source < 0
                || source == state.config.nodeId()) {
            state.counters.foreign++;
            return false;
        }
        if (message.verdict() == LifeVerdict.ASKED) {
            answer(source, message.diskId(), message.incarnation(), out);
            return false;
        }
        boolean aboutThisLife = message.subjectDiskId() == state.config.diskId()
                && message.subjectIncarnation() == state.config.incarnation();
        if (!aboutThisLife) {
            return false;
        }
        boolean excluded = learn(message.verdict(), source, message.diskId(), message.incarnation(), out);
        formIfAllAreHeard(nowNs, out);
        return excluded;
    }

    private void answer(int source, long diskId, long incarnation, RaftOutput out) {
        LifeVerdict verdict = state.lives.judge(source, diskId, incarnation);
        if (verdict == LifeVerdict.KNOWN && !state.membership().isMember(source)) {
            verdict = LifeVerdict.NOT_A_MEMBER;
        }
        if (verdict == LifeVerdict.KNOWN) {
            state.lives.remember(source, diskId, incarnation);
            if (!done && !confirmedBy.containsKey(source)) {
                ask(source, out);
            }
        } else if (verdict != LifeVerdict.NOT_A_MEMBER) {
            notice(noticeOf(verdict), source, out);
        }
        publisher.introduction(out.sendOnceDurable(), source, verdict, diskId, incarnation);
    }

    private boolean learn(LifeVerdict verdict, int source, long diskId, long incarnation, RaftOutput out) {
        switch (verdict) {
            case KNOWN -> {
                if (state.lives.judge(source, diskId, incarnation) == LifeVerdict.KNOWN) {
                    state.lives.remember(source, diskId, incarnation);
                    answered.add(source);
                    confirm(source, diskId);
                }
            }
            case OTHER_DISK -> {
                denied = true;
                if (!state.lives.isJoined()) {
                    notice(LifeNotice.SELF_HAS_OTHER_DISK, source, out);
                }
            }
            case LATER_LIFE, LOST_ACKNOWLEDGED -> {
                boolean first = !state.lives.isExcluded();
                if (first) {
                    state.lives.excludeSelf();
                }
                notice(LifeNotice.SELF_IS_EXCLUDED, source, out);
                return first;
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
    private void confirm(int source, long diskId) {
        confirmedBy.put(source, diskId);
    }

    /**
     * Detects a restarted peer that has lost entries it acknowledged in this term, without reporting a possible loss.
     * Such a peer is notified and excluded.
     *
     * @return whether the peer was excluded
     */
    @HotPath
    boolean noticesLoss(AppendReplyDecoder reply, Progress peer, RaftOutput out) {
        if (peer.ackedBefore() == 0) {
            return false;
        }
        if (reply.lossKnown() == LOSS_KNOWN) {
            peer.forgive();
            return false;
        }
        boolean conflict = reply.outcomeRaw() == AppendOutcome.CONFLICT.value();
        if (!state.rules.hasLostAcknowledged(conflict && peer.conflictStands(reply.requestId()))) {
            return false;
        }
        accuse(peer.nodeId(), out);
        return true;
    }

    private void accuse(int nodeId, RaftOutput out) {
        long diskId = state.lives.diskOf(nodeId);
        long incarnation = state.lives.incarnationOf(nodeId);
        publisher.introduction(out.sendOnceDurable(), nodeId, LifeVerdict.LOST_ACKNOWLEDGED, diskId, incarnation);
        notice(LifeNotice.PEER_LOST_ACKNOWLEDGED, nodeId, out);
        state.lives.exclude(nodeId);
    }

    /** Reports each kind of event at most once per node in this incarnation. */
    private void notice(LifeNotice kind, int nodeId, RaftOutput out) {
        IntHashSet nodes = noticed.computeIfAbsent(kind, key -> new IntHashSet());
        if (!nodes.contains(nodeId) && out.notice(kind, state.config.groupId(), nodeId)) {
            nodes.add(nodeId);
        }
    }

    private static LifeNotice noticeOf(LifeVerdict verdict) {
        return switch (verdict) {
            case OTHER_DISK -> LifeNotice.PEER_HAS_OTHER_DISK;
            case LATER_LIFE -> LifeNotice.PEER_HAS_OLD_COPY;
            default -> LifeNotice.PEER_LOST_ACKNOWLEDGED;
        };
    }
}
