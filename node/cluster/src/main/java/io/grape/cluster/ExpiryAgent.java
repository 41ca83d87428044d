package io.grape.cluster;

import io.grape.model.PayloadPath;
import io.grape.platform.HotPath;
import io.grape.store.catalog.Collection;
import io.grape.store.expiry.ExpiryBatch;
import io.grape.store.expiry.ExpiryScan;
import io.grape.store.group.HostedGroup;
import io.grape.store.group.PerReplica;
import io.grape.vectors.model.VectorsException;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.NanoClock;

/**
 * Deletes expired points through the logs of the groups that this node leads.
 *
 * <p>A <em>round</em> reads a bounded number of a group's points and proposes those that have expired. The next round
 * waits until these entries are applied, so clients' writes never queue behind a backlog. Proposals are not repeated: if
 * one is lost, this leader or the next finds its points again.
 *
 * <p>The monitor thread runs this agent, and the ingress thread its {@link #proposingAgent}.
 */
public final class ExpiryAgent implements Agent {
    /** The entries of a round count as lost after this time. */
    static final long ROUND_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(2);

    private final PerReplica<HostedGroup, GroupExpiry> groups;
    private final NanoClock clock;
    private final EpochClock wallClock;

    /** Holds at most one round of each group. */
    private final Queue<Proposal> proposals = new ConcurrentLinkedQueue<>();

    private boolean isBusy;

    private record Proposal(HostedGroup group, DirectBuffer command) {}

    /**
     * @param dataGroups returns the same list until the local replicas change
     * @param clock schedules the work
     * @param wallClock decides which points have expired; a time that a majority of the nodes have reached
     */
    public ExpiryAgent(Supplier<List<HostedGroup>> dataGroups, NanoClock clock, EpochClock wallClock) {
        this.clock = clock;
        this.wallClock = wallClock;
        this.groups = new PerReplica<>(dataGroups, GroupExpiry::new);
    }

    @Override
    public int doWork() {
        if (proposals.isEmpty()) {
            isBusy = false;
            long nowNs = clock.nanoTime();
            List<GroupExpiry> current = groups.get();
            for (int i = 0; i < current.size(); i++) {
                isBusy |= current.get(i).poll(nowNs);
            }
        }
        return 0;
    }

    /** Returns whether the next duty cycle should follow soon. Call only from the agent's thread. */
    public boolean isBusy() {
        return isBusy;
    }

    @Override
    public String roleName() {
        return "expiry";
    }

    /** Returns the agent that passes the entries to the pipelines. It discards those of a group that a backup holds. */
    public Agent proposingAgent(Proposer proposer) {
        return new Agent() {
            @Override
            @HotPath
            public int doWork() {
                Proposal next = proposals.poll();
                if (next == null) {
                    return 0;
                }
                if (!next.group().state().writeHold().isActive()) {
                    proposer.offer(
                            next.group().groupId(),
                            next.command(),
                            next.command().capacity());
                }
                return 1;
            }

            @Override
            public String roleName() {
                return "expiry-proposer";
            }
        };
    }

    /** The scans of one replica, and its last round. */
    private final class GroupExpiry {
        private final HostedGroup group;

        /** A change of schema or store creates a new {@link Collection}, and therefore a new scan. */
        private final PerReplica<Collection, Optional<ExpiryScan>> scans;

        private int nextScan;
        private long roundNs;
        private long roundCommitIndex;
        private long expectedEntries;

        GroupExpiry(HostedGroup group) {
            this.group = group;
            this.scans = new PerReplica<>(() -> group.data().catalog().live(), this::newScan);
        }

        private Optional<ExpiryScan> newScan(Collection collection) {
            PayloadPath field = collection.schema().expiryField();
            return field == null
                    ? Optional.empty()
                    : Optional.of(new ExpiryScan(collection, field, group.data().shards()));
        }

        /** Runs a round if one is due, and returns whether work remains. */
        boolean poll(long nowNs) {
            // A follower does this too, so that it retains no dropped store.
            List<Optional<ExpiryScan>> current = scans.get();
            if (!mayPropose()) {
                return false;
            }
            if (group.data().expiryEntries() < expectedEntries && nowNs - roundNs < ROUND_TIMEOUT_NS) {
                return true;
            }
            try {
                return isAnyDue(current, nowNs) && runRound(current, nowNs);
            } catch (VectorsException ex) {
                group.state().quarantine().absorb(ex);
                // The store has left the catalog, or the replica is now quarantined.
                return false;
            }
        }

        /** A replica whose apply has stalled would propose the same points after every timeout. */
        private boolean mayPropose() {
            return group.status().isLeader()
                    && !group.isQuarantined()
                    && group.appliedIndex().getAsLong()
                            >= Math.max(group.status().readyIndex(), roundCommitIndex);
        }

        private static boolean isAnyDue(List<Optional<ExpiryScan>> current, long nowNs) {
            for (int i = 0; i < current.size(); i++) {
                ExpiryScan scan = current.get(i).orElse(null);
                if (scan != null && scan.isDue(nowNs)) {
                    return true;
                }
            }
            return false;
        }

        /** Continues after the collection that used up the previous budget, so that a backlog starves no other. */
        private boolean runRound(List<Optional<ExpiryScan>> current, long nowNs) {
            roundNs = nowNs;
            roundCommitIndex = group.status().commitIndex();
            expectedEntries = group.data().expiryEntries();
            var budget = new ExpiryScan.Budget();
            for (int i = 0; i < current.size() && !budget.isExhausted(); i++) {
                nextScan = (nextScan + 1) % current.size();
                ExpiryScan scan = current.get(nextScan).orElse(null);
                ExpiryBatch batch =
                        scan != null && scan.isDue(nowNs) ? scan.step(nowNs, wallClock.time(), budget) : null;
                if (batch != null) {
                    expectedEntries++;
                    proposals.add(new Proposal(group, batch.encode()));
                }
            }
            return budget.isExhausted();
        }
    }
}
