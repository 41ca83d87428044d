package io.grape.node.assembly;

import io.grape.cluster.metadata.MetadataMembershipReconciler;
import io.grape.cluster.metadata.ReplicaView;
import io.grape.platform.HotPath;
import io.grape.raft.core.RaftGroup;
import io.grape.raft.journal.GroupLog;
import io.grape.raft.journal.Journal;
import io.grape.raft.pipeline.ConsensusAgent;
import io.grape.shards.replicas.GroupPhase;
import io.grape.shards.replicas.GroupReplicas;
import io.grape.store.group.HostedGroup;
import io.grape.store.group.HostedGroups;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import org.agrona.concurrent.Agent;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates and deletes the replicas of one pipeline as the metadata group's placement changes. A quarantined replica is
 * repaired by deleting it and creating an empty one.
 *
 * <p>A replica is deleted only if the last committed membership that its leader reported excludes this node, and the
 * replica has no later configuration that {@linkplain RaftGroup#mayBeMemberAfter may add it again}.
 * That is safe however stale the local metadata is: a member that was added again
 * holds a later configuration before it counts towards a quorum, and a majority of the reported voters holds everything
 * committed earlier. The journal keeps the term and the vote; see {@link GroupLog#beginRepair}.
 *
 * <p>No progress is recorded. After a crash, startup opens what is left and the same rule applies again. Confined to the
 * pipeline thread, which it never blocks, unless noted otherwise.
 */
public final class ReplicaLifecycle implements Agent {
    /** The result of {@link #awaitedGroup} if there is none. */
    public static final int NONE = -1;

    private static final Logger LOG = LoggerFactory.getLogger(ReplicaLifecycle.class);
    private static final long INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(5);
    private static final long RECHECK_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long RETRY_INTERVAL_NS = TimeUnit.SECONDS.toNanos(5);

    private final LocalReplicas replicas;
    private final ConsensusAgent consensus;
    private final Journal journal;
    private final LongSupplier durablePosition;
    private final BooleanSupplier isMetadataCurrent;
    private final int nodeId;
    private final int pipelineId;
    private final AtomicLong repairs = new AtomicLong();

    /** The creations and deletions in progress by group. Polling one advances it, and returns whether it is complete. */
    private final Map<Integer, BooleanSupplier> changes = new TreeMap<>();

    private @Nullable ReplicaView lastView;
    private long lastPollNs;
    private long lastCheckNs;
    private volatile int awaitedGroup = HostedGroups.METADATA;

    /** @param isMetadataCurrent whether the applied metadata refers to this node's current storage */
    ReplicaLifecycle(
            LocalReplicas replicas,
            ConsensusAgent consensus,
            Journal journal,
            LongSupplier durablePosition,
            BooleanSupplier isMetadataCurrent) {
        this.replicas = replicas;
        this.consensus = consensus;
        this.journal = journal;
        this.durablePosition = durablePosition;
        this.isMetadataCurrent = isMetadataCurrent;
        this.nodeId = replicas.settings.nodeId();
        this.pipelineId = journal.config().pipelineId();
        this.lastPollNs = replicas.clock.nanoTime();
    }

    /**
     * Returns an assigned group in which this node has not been an up-to-date replica since it started or began a repair, or
     * {@link #NONE}. Groups that are assigned after that point do not count. Thread-safe.
     */
    public int awaitedGroup() {
        return awaitedGroup;
    }

    /** Returns the number of quarantined replicas that have been discarded. Thread-safe. */
    public long repairs() {
        return repairs.get();
    }

    @Override
    @HotPath
    public int doWork() {
        long nowNs = replicas.clock.nanoTime();
        // An empty batch has space for the records of a deletion, and shows that the previous ones have been written.
        if (nowNs - lastPollNs < INTERVAL_NS || journal.hasStaged()) {
            return 0;
        }
        lastPollNs = nowNs;
        ReplicaView view = replicas.cluster().replicas();
        if (!view.equals(lastView) || nowNs - lastCheckNs >= RECHECK_INTERVAL_NS) {
            lastView = view;
            lastCheckNs = nowNs;
            for (int i = 0; i < view.groups().size(); i++) {
                reconcile(view.groups().get(i));
            }
        }
        if (awaitedGroup != NONE && isMetadataCurrent.getAsBoolean()) {
            awaitedGroup = findAwaitedGroup();
        }
        return changes.isEmpty() ? 0 : advanceChanges();
    }

    private int advanceChanges() {
        if (!changes.values().removeIf(BooleanSupplier::getAsBoolean)) {
            return 0;
        }
        lastView = null;
        return 1;
    }

    private void reconcile(GroupReplicas placement) {
        int groupId = placement.groupId();
        HostedGroup local = replicas.groups().get(groupId);
        boolean isAssigned = placement.references(nodeId);
        boolean isSettled = local == null ? !isAssigned : isAssigned && !local.isQuarantined();
        if (isSettled || replicas.layout.pipelineOf(groupId) != pipelineId || changes.containsKey(groupId)) {
            return;
        }
        if (local == null) {
            CompletableFuture<?> prepared = replicas.storage.prepare(groupId);
            long retryNs = lastPollNs + RETRY_INTERVAL_NS;
            changes.put(groupId, () -> tryOpen(groupId, prepared, retryNs));
        } else if (replicas.get(groupId).storage().isStarted()
                && isRemoved(placement, nodeId, replicas.get(groupId).raft()::mayBeMemberAfter)) {
            if (isAssigned) {
                awaitedGroup = groupId;
                repairs.incrementAndGet();
            }
            LocalReplicas.Replica replica = replicas.get(groupId);
            changes.put(groupId, new Deletion(replica, placement.configurationIndex(), isAssigned));
            replica.storage().tryStop();
            replicas.remove(groupId);
            consensus.onGroupsChanged();
        }
    }

    static boolean isRemoved(GroupReplicas placement, int nodeId, LongPredicate mayBeMemberAfter) {
        return placement.phase() == GroupPhase.LOST
                || (placement.isReported()
                        && !mayBeMemberAfter.test(placement.configurationIndex())
                        && !placement.voters().contains(nodeId)
                        && !placement.learners().contains(nodeId));
    }

    private boolean tryOpen(int groupId, CompletableFuture<?> prepared, long retryNs) {
        if (prepared.isCompletedExceptionally() && lastPollNs - retryNs >= 0) {
            LOG.error(
                    "Cannot create a replica, retrying. Check the disk: node={} group={}",
                    nodeId,
                    groupId,
                    prepared.exceptionNow());
            return true;
        }
        if (prepared.state() != Future.State.SUCCESS) {
            return false;
        }
        replicas.open(groupId);
        consensus.onGroupsChanged();
        LOG.info("Replica created: node={} group={}", nodeId, groupId);
        return true;
    }

    private int findAwaitedGroup() {
        if (pipelineId == 0
                && MetadataMembershipReconciler.isPromotionPending(
                        replicas.get(HostedGroups.METADATA).raft())) {
            return HostedGroups.METADATA;
        }
        for (GroupReplicas placement : replicas.cluster().replicas().groups()) {
            int groupId = placement.groupId();
            if (replicas.layout.pipelineOf(groupId) == pipelineId
                    && placement.phase().isInTable()
                    && placement.isAssignedTo(nodeId)
                    && !(replicas.contains(groupId) && holdsData(replicas.get(groupId), placement))) {
                return groupId;
            }
        }
        return NONE;
    }

    private boolean holdsData(LocalReplicas.Replica replica, GroupReplicas placement) {
        RaftGroup raft = replica.raft();
        return raft.isParticipating()
                && (raft.committedMembership().votesInEverySet(nodeId)
                        || (placement.nonVoters().contains(nodeId)
                                && raft.committedMembership().isMember(nodeId)))
                && replica.slot().appliedIndex() >= raft.configurationIndex()
                && replicas.groups().isMember(replica.groupId());
    }

    @Override
    public String roleName() {
        return "replica-lifecycle";
    }

    /** What a deletion is waiting for. */
    private enum Step {
        APPLY_STOPPED,
        LOG_WRITTEN,
        LOG_DURABLE,
        FILES_DELETED
    }

    /** Resets the log durably before it deletes any file, so that the log never continues a missing checkpoint. */
    private final class Deletion implements BooleanSupplier {
        private final LocalReplicas.Replica replica;
        private final long removalIndex;
        private final boolean isRepair;
        private Step step = Step.APPLY_STOPPED;
        private long resetPosition;
        private CompletableFuture<?> deleted = new CompletableFuture<>();

        Deletion(LocalReplicas.Replica replica, long removalIndex, boolean isRepair) {
            this.replica = replica;
            this.removalIndex = removalIndex;
            this.isRepair = isRepair;
        }

        @Override
        public boolean getAsBoolean() {
            if (step == Step.APPLY_STOPPED
                    && !journal.hasStaged()
                    && replica.storage().tryStop()) {
                GroupLog log = replica.slot().log();
                // No quorum has counted later entries, so the next replica need not reach their index before it votes.
                log.truncateFrom(Math.max(removalIndex, replica.raft().commitIndex()) + 1);
                log.beginRepair(log.lastIndex());
                step = Step.LOG_WRITTEN;
            } else if (step == Step.LOG_WRITTEN) {
                resetPosition = journal.writtenPosition();
                step = Step.LOG_DURABLE;
            } else if (step == Step.LOG_DURABLE && durablePosition.getAsLong() >= resetPosition) {
                deleted = replica.storage().delete(isRepair);
                step = Step.FILES_DELETED;
            } else if (deleted.isDone()) {
                deleted.join();
                LOG.info(
                        "Replica deleted: node={} group={} reason={}",
                        nodeId,
                        replica.groupId(),
                        isRepair ? "repair" : "moved");
                return true;
            }
            return false;
        }
    }
}
