package io.grape.cluster.migration;

import io.grape.cluster.PeriodicTask;
import io.grape.cluster.Proposer;
import io.grape.cluster.metadata.ClusterState;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.GroupMigrationAction;
import io.grape.codecs.sbe.MigrationAction;
import io.grape.codecs.sbe.MigrationReportDecoder;
import io.grape.platform.HotPath;
import io.grape.raft.pipeline.PeerSender;
import io.grape.shards.ShardTable;
import io.grape.shards.migration.ContentDigest;
import io.grape.shards.migration.MigrationCoordinator;
import io.grape.shards.migration.MigrationLimits;
import io.grape.shards.migration.MigrationStep;
import io.grape.shards.migration.MigrationTable;
import io.grape.shards.migration.SourceView;
import io.grape.shards.migration.group.ShardViews;
import io.grape.store.apply.DataStateMachine;
import io.grape.store.catalog.Collection;
import io.grape.store.group.HostedGroup;
import io.grape.store.group.HostedGroups;
import io.grape.store.migration.ShardImport;
import io.grape.store.ownership.OwnedShards;
import io.grape.store.storage.CollectionStore;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.collections.IntHashSet;
import org.agrona.collections.Long2LongHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Drives shard migrations on every node. For each migration it reads the applied state of the metadata, source and
 * destination groups, gets the next step from {@link MigrationCoordinator}, and proposes the step if this node leads
 * the group to which it applies.
 *
 * <p>There is no central coordinator: a new leader derives the same step from the replicated state. A step derived
 * from stale state is ignored when applied. The destination's leader reads rows from its local replica of the source.
 * If it has none, the source's leader sends them (see {@link MigrationPeers}).
 *
 * <p>Confined to the inbound agent's thread.
 */
public final class MigrationDriver implements PeriodicTask {
    private static final Logger LOG = LoggerFactory.getLogger(MigrationDriver.class);
    /**
     * Base poll interval, added once more for every {@value #SHARDS_PER_INTERVAL} shards polled. Sealed shards block
     * writes for seven more steps, so they are also polled on their own, shorter interval.
     */
    private static final long POLL_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(1);

    private static final int SHARDS_PER_INTERVAL = 8;

    private final HostedGroups groups;
    private final ClusterState cluster;
    private final MigrationProposer proposer;
    private final MigrationLimits limits;
    private final MigrationMeter meter;
    private final MigrationPeers peers;
    private final ShardCopier copies;

    private final CutoverBatcher cutoverBatcher = new CutoverBatcher(ProposedSteps.RETRY_INTERVAL_NS);
    private final Map<Integer, PendingMigrationRequest> pendingRequests = new HashMap<>();
    /** When the start that each pending request asks for was last proposed, by shard. */
    private final Map<Integer, Long> startProposedNs = new HashMap<>();

    private final ProposedSteps proposedSteps = new ProposedSteps();
    private final Map<Integer, MigrationWork> workByShard = new HashMap<>();
    /** The unfinished migrations as of the last poll. */
    private List<MigrationTable.Entry> activeMigrations = List.of();

    /** Maps a shard to the id of the migration to abort, so that later migrations of the shard are unaffected. */
    private final Long2LongHashMap abortRequests = new Long2LongHashMap(-1);

    private final IntHashSet sealedShards = new IntHashSet();
    private long lastPollNs;
    private long lastFullPollNs;
    private boolean hasPolled;

    /**
     * @param groups the groups hosted on this node
     * @param cluster state of the metadata group
     * @param proposer proposes the commands
     * @param limits thresholds for sealing a shard and for aborting a migration
     * @param meter throttles chunks and records how long writes are blocked
     * @param network sends messages to other nodes
     */
    public MigrationDriver(
            HostedGroups groups,
            ClusterState cluster,
            Proposer proposer,
            MigrationLimits limits,
            MigrationMeter meter,
            PeerSender network) {
        this.groups = groups;
        this.cluster = cluster;
        this.proposer = new MigrationProposer(proposer, network, groupId -> isHeld(groups.get(groupId)));
        this.peers = new MigrationPeers(groups, cluster, network);
        this.limits = limits;

        this.meter = meter;
        int shards = groups.router().table().shardCount();
        this.copies = new ShardCopier(groups.nodeId(), this.proposer, meter, shards, limits.chunkBytes());
    }

    /**
     * Requests the migration of a shard. The proposal is retried until the metadata group applies it. A new request
     * replaces any pending request for the same shard.
     *
     * @param destination the destination group, or -1 to abort the current migration
     * @param callback receives the outcome of an accepted request on this thread: OK once the metadata group has applied it,
     *     or an error. After NOT_LEADER the outcome is unknown.
     * @return OK if accepted; NOT_LEADER if this node does not lead the metadata group; BACK_PRESSURE if the leader
     *     is not ready or the shard is migrating elsewhere; INVALID_CONFIGURATION if the shard or group does not
     *     exist
     */
    public ErrorCode request(int shard, int destination, Consumer<ErrorCode> callback) {
        ShardTable table = groups.router().table();
        if (shard < 0 || shard >= table.shardCount() || !isValidDestination(destination)) {
            return ErrorCode.INVALID_CONFIGURATION;
        }
        if (!groups.metadata().status().isLeader()) {
            return ErrorCode.NOT_LEADER;
        }
        if (!groups.metadata().isReadyLeader()) {
            return ErrorCode.BACK_PRESSURE;
        }
        PendingMigrationRequest request =
                PendingMigrationRequest.of(shard, destination, latestMigration(shard), table.groupOf(shard), callback);
        if (request == null) {
            return ErrorCode.BACK_PRESSURE;
        }
        PendingMigrationRequest previous = pendingRequests.put(shard, request);
        startProposedNs.remove(shard);
        if (previous != null) {
            previous.callback().accept(ErrorCode.BACK_PRESSURE);
        }
        return ErrorCode.OK;
    }

    private boolean isValidDestination(int groupId) {
        return groupId == PendingMigrationRequest.ABORT
                || (groupId != HostedGroups.METADATA
                        && groups.router().table().groups().stream().anyMatch(group -> group.groupId() == groupId));
    }

    @Override
    @HotPath
    public int doWork(long nowNs) {
        boolean idle = pendingRequests.isEmpty()
                && activeMigrations.isEmpty()
                && cluster.activeMigrations().isEmpty();
        if (idle) {
            return 0;
        }
        boolean isFullPollDue = !hasPolled || nowNs - lastFullPollNs >= pollIntervalNs(activeMigrations.size());
        boolean isSealedPollDue = !sealedShards.isEmpty() && nowNs - lastPollNs >= pollIntervalNs(sealedShards.size());
        return isFullPollDue || isSealedPollDue ? poll(nowNs, isFullPollDue) : 0;
    }

    @HotPath
    private static long pollIntervalNs(int shards) {
        return POLL_INTERVAL_NS * (1 + shards / SHARDS_PER_INTERVAL);
    }

    private int poll(long nowNs, boolean isFullPoll) {
        hasPolled = true;
        lastPollNs = nowNs;
        lastFullPollNs = isFullPoll ? nowNs : lastFullPollNs;
        int work = pendingRequests.isEmpty() ? 0 : processRequests(nowNs);
        List<MigrationTable.Entry> previous = activeMigrations;
        activeMigrations = cluster.activeMigrations();
        if (!activeMigrations.equals(previous)) {
            cleanUpFinished(previous, nowNs);
        }
        cutoverBatcher.startPoll(nowNs, meter.throttle().pressure().clientLoad());
        for (MigrationTable.Entry entry : activeMigrations) {
            work += isFullPoll || sealedShards.contains(entry.shard()) ? advance(entry, nowNs) : 0;
        }
        return work + proposer.flush();
    }

    private void cleanUpFinished(List<MigrationTable.Entry> previous, long nowNs) {
        IntHashSet activeShards = new IntHashSet();
        activeMigrations.forEach(entry -> activeShards.add(entry.shard()));
        for (MigrationTable.Entry entry : previous) {
            if (!activeShards.contains(entry.shard())) {
                copies.stop(entry.shard());
                proposedSteps.remove(entry.shard());
                CloseHelper.close(workByShard.remove(entry.shard()));
                sealedShards.remove(entry.shard());
                abortRequests.remove(entry.shard());

                peers.remove(entry);
                meter.seals().observe(entry.shard(), entry.migration().migrationId(), false, false, nowNs);
            }
        }
    }

    private int processRequests(long nowNs) {
        boolean isMetadataLeader = groups.metadata().status().isLeader();
        int sizeBefore = pendingRequests.size();
        pendingRequests.values().removeIf(request -> {
            boolean isDone = request.isApplied(latestMigration(request.shard()));
            boolean canProceed = isMetadataLeader && isValidDestination(request.destination());
            if (isDone || !canProceed) {
                ErrorCode error = isMetadataLeader ? ErrorCode.INVALID_CONFIGURATION : ErrorCode.NOT_LEADER;
                request.callback().accept(isDone ? request.outcome(latestMigration(request.shard())) : error);
                return true;
            }
            Long proposedNs = startProposedNs.get(request.shard());
            if (request.isAbort()) {
                abortRequests.put(request.shard(), request.migrationId());
            } else if (proposedNs == null || nowNs - proposedNs >= ProposedSteps.RETRY_INTERVAL_NS) {
                startProposedNs.put(request.shard(), nowNs);
                proposer.proposeStart(request.shard(), request.migrationId(), request.source(), request.destination());
            }
            return false;
        });
        return sizeBefore - pendingRequests.size();
    }

    private MigrationTable.@Nullable Entry latestMigration(int shard) {
        for (MigrationTable.Entry entry : cluster.migrations()) {
            if (entry.shard() == shard) {
                return entry;
            }
        }
        return null;
    }

    private MigrationWork workOf(MigrationTable.Entry entry) {
        MigrationWork work = workByShard.get(entry.shard());
        if (work == null || work.migrationId() != entry.migration().migrationId()) {
            CloseHelper.close(work);
            work = new MigrationWork(entry, limits);
            workByShard.put(entry.shard(), work);
        }
        return work;
    }

    private int advance(MigrationTable.Entry entry, long nowNs) {
        MigrationWork work = workOf(entry);
        ShardObservation source = peers.observe(entry, entry.migration().source());
        ShardObservation destination =
                work.withIndexing(peers.observe(entry, entry.migration().destination()), nowNs);
        work.pollExport(source, destination, nowNs);
        if (source != null) {
            peers.sendReport(entry, entry.migration().source(), source, nowNs);
        }
        if (destination != null) {
            peers.sendReport(entry, entry.migration().destination(), destination, nowNs);
        }
        return source == null || destination == null ? 0 : advance(entry, source, destination, nowNs);
    }

    private int advance(MigrationTable.Entry entry, ShardObservation source, ShardObservation destination, long nowNs) {
        ShardViews sourceViews = source.views();
        ShardViews destinationViews = destination.views();
        long id = entry.migration().migrationId();
        boolean blocksWrites = sourceViews.source().ownership().sealedFor() == id
                || destinationViews.destination().ownership().sealedFor() == id;
        meter.seals()
                .observe(entry.shard(), id, blocksWrites, source.isLocalLeader() || destination.isLocalLeader(), nowNs);
        boolean shouldAbort = abortRequests.get(entry.shard()) == id;
        MigrationStep step = MigrationCoordinator.next(
                entry, sourceViews.source(), destinationViews.destination(), limits, shouldAbort);
        if (step == MigrationStep.COPY && isSourceUnchanged(source, destinationViews)) {
            step = MigrationStep.SEAL;
        }
        if (blocksWrites && step != MigrationStep.ALARM) {
            cutoverBatcher.onSealed(entry.migration().source());
            sealedShards.add(entry.shard());
        } else {
            sealedShards.remove(entry.shard());
        }
        if (step == MigrationStep.COPY) {
            return copy(entry, source, destination, nowNs);
        }
        if (step == MigrationStep.SEAL) {
            return seal(entry, source, destination, nowNs);
        }
        copies.stop(entry.shard());
        boolean isReady = switch (step) {
            case PURGE -> workOf(entry).purge(source, proposer, nowNs);
            case PURGE_DESTINATION -> workOf(entry).purge(destination, proposer, nowNs);
            default -> true;
        };
        return isReady ? propose(step, entry, source, destination, nowNs) : 0;
    }

    /** Proposes the seal once the cutover would be short, and keeps copying until it has been applied. */
    private int seal(MigrationTable.Entry entry, ShardObservation source, ShardObservation destination, long nowNs) {
        ShardExport export = workOf(entry).export();
        if (export == null) {
            // This node sends nothing, but may have to reject the copy for lack of capacity.
            return copy(entry, source, destination, nowNs);
        }
        boolean isReady = export.isReadyToSeal()
                && !destination.views().destination().progress().isIndexing();
        int work = isReady ? propose(MigrationStep.SEAL, entry, source, destination, nowNs) : 0;
        if (export.needsRound(nowNs) && !isSourceUnchanged(source, destination.views())) {
            return work + copy(entry, source, destination, nowNs);
        }
        copies.stop(entry.shard());
        return work;
    }

    private int copy(MigrationTable.Entry entry, ShardObservation source, ShardObservation destination, long nowNs) {
        if (isOutOfCapacity(destination)) {
            // Rejects the copy now, because a committed chunk must be stored.
            copies.stop(entry.shard());
            return propose(MigrationStep.VERIFY, entry, source, destination, nowNs);
        }
        ShardExport export = workOf(entry).export();
        if (export == null) {
            copies.stop(entry.shard());
            return 0;
        }
        // A new leader knows its free capacity only after it has applied the chunks of earlier terms.
        HostedGroup local = destination.localGroup();
        if (local != null && local.isReadyLeader()) {
            int work = copies.send(entry, export.source(), export.digest(), destination, groups.nodeId(), nowNs);
            // VERIFY follows the last chunk in the same log, so there is no need to wait for the chunk to be applied.
            return copies.isFinalChunkProposed(entry.shard())
                    ? work + propose(MigrationStep.VERIFY, entry, source, destination, nowNs)
                    : work;
        }
        // If the destination's leader has no replica of the source, the source's leader sends the rows.
        int to = destination.leaderNodeId();
        boolean isSender = source.isLocalLeader()
                && !destination.isLocalLeader()
                && to >= 0
                && !peers.hostsReplica(to, entry.migration().source());
        if (isSender) {
            return copies.send(entry, export.source(), export.digest(), destination, to, nowNs);
        }
        copies.stop(entry.shard());
        return 0;
    }

    /**
     * Returns whether the source has applied nothing since the last copy round, so that another round would be empty.
     */
    private static boolean isSourceUnchanged(ShardObservation source, ShardViews destinationViews) {
        return destinationViews.destination().rounds() > 0
                && source.views().source().ownership().sealedFor() == 0
                && source.appliedIndex() <= destinationViews.cursor().stagedIndex();
    }

    private int propose(
            MigrationStep step,
            MigrationTable.Entry entry,
            ShardObservation source,
            ShardObservation destination,
            long nowNs) {
        if (!proposedSteps.isDue(entry, step, nowNs)) {
            return 0;
        }
        boolean isRetry = proposedSteps.isRetry(entry, step);
        int from = entry.migration().source();
        int to = entry.migration().destination();

        boolean offered = switch (step) {
            case IMPORT_BEGIN ->
                hasCurrentFeatures(to) && proposeIfLeader(to, GroupMigrationAction.IMPORT_BEGIN, entry);
            case EXPORT_BEGIN -> proposeIfLeader(from, GroupMigrationAction.EXPORT_BEGIN, entry);
            case SEAL ->
                isLeaderOf(from)
                        && cutoverBatcher.tryAdd(from)
                        && proposer.proposeSeal(
                                entry, destination.views().cursor().stagedIndex(), limits.maxSealRows());
            case VERIFY ->
                isLeaderOf(to)
                        && isCatalogUpToDate(source, destination)
                        && proposer.proposeVerify(to, entry, verificationTarget(entry, source, destination, isRetry));
            // COMMIT follows READY in the same log, so both can be proposed together.
            case READY ->
                proposeIfLeader(MigrationAction.READY, entry)
                        && proposer.proposeToMetadata(MigrationAction.COMMIT, entry);
            case COMMIT -> proposeIfLeader(MigrationAction.COMMIT, entry);
            case ABORT -> proposeIfLeader(MigrationAction.ABORT, entry);
            case FINISH -> proposeIfLeader(MigrationAction.FINISH, entry);
            case OWN -> proposeIfLeader(to, GroupMigrationAction.OWN, entry);
            case DROP -> proposeIfLeader(from, GroupMigrationAction.DROP, entry);
            case OPEN -> proposeIfLeader(to, GroupMigrationAction.OPEN, entry);
            case PURGE -> proposeIfLeader(from, GroupMigrationAction.PURGE, entry);
            case PURGE_DESTINATION -> proposeIfLeader(to, GroupMigrationAction.PURGE, entry);
            case CLEAN_SOURCE -> proposeIfLeader(from, GroupMigrationAction.CLEAN, entry);
            case CLEAN_DESTINATION -> proposeIfLeader(to, GroupMigrationAction.CLEAN, entry);
            case ALARM -> raiseAlarm(entry, isRetry);
            case COPY, NONE -> false;
        };
        if (offered || step == MigrationStep.ALARM) {
            proposedSteps.onProposed(entry, step, nowNs);
        }
        return offered ? 1 : 0;
    }

    private boolean proposeIfLeader(int groupId, GroupMigrationAction action, MigrationTable.Entry entry) {
        // The commit increments the epoch, and the local table is at least as recent as the migration entry.
        long epoch = groups.router().table().shardEpoch(entry.shard());
        return isLeaderOf(groupId) && proposer.proposeToGroup(groupId, action, entry, epoch);
    }

    private boolean proposeIfLeader(MigrationAction action, MigrationTable.Entry entry) {
        return isLeaderOf(HostedGroups.METADATA) && proposer.proposeToMetadata(action, entry);
    }

    private boolean raiseAlarm(MigrationTable.Entry entry, boolean isRetry) {
        if (!isRetry) {
            LOG.error(
                    "Migration halted: shard={} migration={} source={} destination={}: the installed rows"
                            + " differ from the verified rows; the source stays sealed and keeps its rows",
                    entry.shard(),
                    entry.migration().migrationId(),
                    entry.migration().source(),
                    entry.migration().destination());
        }
        return false;
    }

    /**
     * Returns whether the destination's catalog is at least as recent as the source's. Rows of an unknown collection
     * cannot be installed, so verification waits for catalog propagation.
     */
    private static boolean isCatalogUpToDate(ShardObservation source, ShardObservation destination) {
        return destination.catalogRevision() >= source.catalogRevision();
    }

    /**
     * Returns the source view against which the copy is verified. If the destination lacks capacity, the
     * digest is replaced by one that never matches, which aborts the migration. Capacity is checked now because every
     * replica must accept the rows once the metadata group commits.
     */
    private static SourceView verificationTarget(
            MigrationTable.Entry entry, ShardObservation source, ShardObservation destination, boolean isRetry) {
        SourceView view = source.views().source();
        HostedGroup destinationGroup = destination.localGroup();
        if (destinationGroup == null || hasCapacity(destinationGroup.data())) {
            return view;
        }
        if (!isRetry) {
            LOG.warn(
                    "Aborting migration: shard={} source={} destination={}: insufficient capacity;"
                            + " raise limits.budget-mib, free disk space or delete points",
                    entry.shard(),
                    entry.migration().source(),
                    entry.migration().destination());
        }
        return new SourceView(view.ownership(), ContentDigest.UNMATCHABLE, view.isPurgePending());
    }

    private static boolean isOutOfCapacity(ShardObservation destination) {
        HostedGroup group = destination.localGroup();
        return destination.isLocalLeader() && group != null && !hasCapacity(group.data());
    }

    /** Returns whether every collection can hold its incoming rows, besides the writes in flight. */
    private static boolean hasCapacity(DataStateMachine destination) {
        OwnedShards shards = destination.shards();
        for (Collection collection : destination.catalog().allIncludingDropped()) {
            long points = shards.incomingRows(collection);
            CollectionStore store = collection.store();
            long pendingBytes = destination.pendingWrites().bytes();
            long bytes = shards.incomingBytes() + pendingBytes;
            long allPoints = points + pendingBytes / ShardImport.minRowBytes(collection);
            if (points > 0
                    && (store.checkCapacity(allPoints, bytes) != ErrorCode.OK
                            || !store.disk().fits(store.growthBytes(allPoints, bytes)))) {
                return false;
            }
        }
        return true;
    }

    /** A new group starts at the baseline feature version, and must catch up before it receives a shard. */
    private boolean hasCurrentFeatures(int groupId) {
        HostedGroup group = groups.get(groupId);
        return group != null
                && group.state().featureVersion() >= groups.metadata().state().featureVersion();
    }

    private static boolean isHeld(@Nullable HostedGroup group) {
        return group != null
                && group.groupId() != HostedGroups.METADATA
                && group.state().writeHold().isActive();
    }

    private boolean isLeaderOf(int groupId) {
        HostedGroup group = groups.get(groupId);
        return group != null && group.status().isLeader();
    }

    /**
     * Handles a migration report or chunk from another node.
     *
     * @return false if back-pressured, in which case the caller must retry
     */
    public boolean onPeerFrame(int templateId, DirectBuffer message, int offset, int length, long nowNs) {
        if (templateId == MigrationReportDecoder.TEMPLATE_ID) {
            peers.onReport(message, offset);
            return true;
        }
        HostedGroup group = peers.destinationOf(message, offset);
        if (group == null || !group.isReadyLeader() || !hasCapacity(group.data())) {
            // The sender restarts the round, unless the next poll rejects the copy.
            return true;
        }
        boolean isSealed = sealedShards.contains(peers.shardOf(message, offset));
        return (meter.throttle().tryAcquireInbound(length, nowNs) || isSealed)
                && proposer.forward(group.groupId(), message, offset, length);
    }
}
