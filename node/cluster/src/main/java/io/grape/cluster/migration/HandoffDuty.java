package io.grape.cluster.migration;

import io.grape.cluster.InboundDuty;
import io.grape.cluster.Proposals;
import io.grape.cluster.metadata.ClusterState;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.HandoffAction;
import io.grape.codecs.sbe.HandoffViewDecoder;
import io.grape.codecs.sbe.MigrationAction;
import io.grape.platform.HotPath;
import io.grape.raft.pipeline.PeerSender;
import io.grape.shards.ShardTable;
import io.grape.shards.migration.ContentDigest;
import io.grape.shards.migration.HandoffCoordinator;
import io.grape.shards.migration.HandoffLimits;
import io.grape.shards.migration.HandoffStep;
import io.grape.shards.migration.MigrationTable;
import io.grape.shards.migration.SourceView;
import io.grape.shards.migration.group.ShardViews;
import io.grape.store.group.HostedGroup;
import io.grape.store.group.HostedGroups;
import io.grape.store.migration.StagedShards;
import io.grape.store.state.Collection;
import io.grape.store.state.StateMachine;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.agrona.collections.IntHashSet;
import org.agrona.collections.Long2LongHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Drives shard migrations on every node. For each migration it reads the applied state of the metadata, source and
 * destination groups, gets the next step from {@link HandoffCoordinator}, and proposes the step if this node leads
 * the group to which it applies.
 *
 * <p>There is no central coordinator: a new leader derives the same step from the replicated state. A step derived
 * from stale state is ignored when applied. The destination's leader reads rows from its local replica of the source.
 * If it has none, the source's leader sends them (see {@link HandoffPeers}).
 *
 * <p>Confined to the inbound agent's thread.
 */
public final class HandoffDuty implements InboundDuty {
    private static final Logger LOG = LoggerFactory.getLogger(HandoffDuty.class);
    /**
     * Base poll interval, added once more for every {@value #SHARDS_A_LOOK} shards polled. Sealed shards block writes
     * for seven more steps, so they are also polled on their own, shorter interval.
     */
    private static final long LOOK_NS = TimeUnit.MILLISECONDS.toNanos(1);

    private static final int SHARDS_A_LOOK = 8;

    private static final ContentDigest NO_COPY = new ContentDigest(-1, 0, 0);

    private final HostedGroups groups;
    private final ClusterState cluster;
    private final HandoffProposals proposals;
    private final HandoffLimits limits;
    private final HandoffMeter meter;
    private final HandoffPeers peers;
    private final ShardCopies copies;
    private final CopyRoom room;
    private final SealWaves waves = new SealWaves(ProposedSteps.AGAIN_NS);
    private final Map<Integer, ShardWish> wishes = new HashMap<>();
    private final ProposedSteps sent = new ProposedSteps();
    /** The unfinished migrations as of the last poll. */
    private List<MigrationTable.Entry> live = List.of();

    /** Maps a shard to the id of the migration to abort, so that later migrations of the shard are unaffected. */
    private final Long2LongHashMap givenUp = new Long2LongHashMap(-1);

    private final IntHashSet sealed = new IntHashSet();
    private long lookedNs;
    private long lookedAtAllNs;
    private boolean looked;
    private volatile long alarms;

    /**
     * @param groups the groups hosted on this node
     * @param cluster state of the metadata group
     * @param proposals proposes the commands
     * @param limits thresholds for sealing a shard and for aborting a migration
     * @param meter throttles chunks and records how long writes are blocked
     * @param network sends messages to other nodes
     */
    public HandoffDuty(
            HostedGroups groups,
            ClusterState cluster,
            Proposals proposals,
            HandoffLimits limits,
            HandoffMeter meter,
            PeerSender network) {
        this.groups = groups;
        this.cluster = cluster;
        this.proposals = new HandoffProposals(proposals, network);
        this.peers = new HandoffPeers(groups, cluster, network);
        this.limits = limits;
        this.room = new CopyRoom(limits);
        this.meter = meter;
        int shards = groups.router().table().shardCount();
        this.copies = new ShardCopies(groups.nodeId(), this.proposals, meter, shards, limits.chunkBytes());
    }

    /**
     * Requests the migration of a shard. The proposal is retried until the metadata group applies it. A new request
     * replaces any pending request for the same shard.
     *
     * @param destination the destination group, or -1 to abort the current migration
     * @param told receives the outcome of an accepted request
     * @return OK if accepted; NOT_LEADER if this node does not lead the metadata group; BACK_PRESSURE if the leader
     *     is not ready or the shard is migrating elsewhere; INVALID_CONFIGURATION if the shard or group does not
     *     exist
     */
    public ErrorCode request(int shard, int destination, ShardMoves.Told told) {
        ShardTable table = groups.router().table();
        if (shard < 0 || shard >= table.shardCount() || !isDestination(destination)) {
            return ErrorCode.INVALID_CONFIGURATION;
        }
        if (!groups.metadata().status().isLeader()) {
            return ErrorCode.NOT_LEADER;
        }
        if (groups.metadata().appliedIndex().getAsLong()
                < groups.metadata().status().readyIndex()) {
            return ErrorCode.BACK_PRESSURE;
        }
        ShardWish wish = ShardWish.of(shard, destination, last(shard), table.groupOf(shard), told);
        if (wish == null) {
            return ErrorCode.BACK_PRESSURE;
        }
        ShardWish before = wishes.put(shard, wish);
        if (before != null) {
            before.told(ErrorCode.BACK_PRESSURE);
        }
        return ErrorCode.OK;
    }

    private boolean isDestination(int groupId) {
        return groupId == ShardWish.GIVE_UP
                || (groupId != HostedGroups.METADATA
                        && groups.router().table().groups().stream().anyMatch(group -> group.groupId() == groupId));
    }

    /**
     * Returns how many times a destination's installed rows differed from the rows that it had verified. Thread-safe.
     */
    public long alarms() {
        return alarms;
    }

    @Override
    @HotPath
    public int doWork(long nowNs) {
        boolean idle =
                wishes.isEmpty() && live.isEmpty() && cluster.liveMigrations().isEmpty();
        if (idle) {
            return 0;
        }
        boolean areAllDue = !looked || nowNs - lookedAtAllNs >= pauseNs(live.size());
        boolean areSealedDue = !sealed.isEmpty() && nowNs - lookedNs >= pauseNs(sealed.size());
        return areAllDue || areSealedDue ? look(nowNs, areAllDue) : 0;
    }

    @HotPath
    private static long pauseNs(int shards) {
        return LOOK_NS * (1 + shards / SHARDS_A_LOOK);
    }

    private int look(long nowNs, boolean atAll) {
        looked = true;
        lookedNs = nowNs;
        lookedAtAllNs = atAll ? nowNs : lookedAtAllNs;
        int work = wishes.isEmpty() ? 0 : bringOnWishes(nowNs);
        List<MigrationTable.Entry> before = live;
        live = cluster.liveMigrations();
        if (!live.equals(before)) {
            forgetFinished(before, nowNs);
        }
        waves.look(nowNs, meter.throttle().clients());
        for (MigrationTable.Entry entry : live) {
            work += atAll || sealed.contains(entry.shard()) ? bringOn(entry, nowNs) : 0;
        }
        return work + proposals.flush();
    }

    private void forgetFinished(List<MigrationTable.Entry> before, long nowNs) {
        IntHashSet going = new IntHashSet();
        live.forEach(entry -> going.add(entry.shard()));
        for (MigrationTable.Entry entry : before) {
            if (!going.contains(entry.shard())) {
                copies.end(entry.shard());
                sent.forget(entry.shard());
                sealed.remove(entry.shard());
                givenUp.remove(entry.shard());
                room.giveBack(entry.shard());
                peers.forget(entry);
                meter.seals().saw(entry.shard(), entry.migration().migrationId(), false, false, nowNs);
            }
        }
    }

    private int bringOnWishes(long nowNs) {
        boolean leads = groups.metadata().status().isLeader();
        int before = wishes.size();
        wishes.values().removeIf(wish -> {
            boolean isDone = wish.isDone(last(wish.shard()));
            boolean isPossible = leads && isDestination(wish.destination());
            if (isDone || !isPossible) {
                ErrorCode refused = leads ? ErrorCode.INVALID_CONFIGURATION : ErrorCode.NOT_LEADER;
                wish.told(isDone ? ErrorCode.OK : refused);
                return true;
            }
            if (wish.isGivingUp()) {
                givenUp.put(wish.shard(), wish.migrationId());
            } else if (wish.isDue(nowNs, ProposedSteps.AGAIN_NS)) {
                proposals.start(wish.shard(), wish.migrationId(), wish.source(), wish.destination());
            }
            return false;
        });
        return before - wishes.size();
    }

    private MigrationTable.@Nullable Entry last(int shard) {
        for (MigrationTable.Entry entry : cluster.migrations()) {
            if (entry.shard() == shard) {
                return entry;
            }
        }
        return null;
    }

    private int bringOn(MigrationTable.Entry entry, long nowNs) {
        SeenShard source = peers.see(entry, entry.migration().source());
        SeenShard destination = peers.see(entry, entry.migration().destination());
        if (source != null) {
            peers.tell(entry, entry.migration().source(), source, nowNs);
        }
        if (destination != null) {
            peers.tell(entry, entry.migration().destination(), destination, nowNs);
        }
        return source == null || destination == null ? 0 : bringOn(entry, source, destination, nowNs);
    }

    private int bringOn(MigrationTable.Entry entry, SeenShard source, SeenShard destination, long nowNs) {
        ShardViews there = source.views();
        ShardViews here = destination.views();
        long id = entry.migration().migrationId();
        boolean isWaiting = there.source().holding().sealedFor() == id
                || here.destination().holding().sealedFor() == id;
        meter.seals().saw(entry.shard(), id, isWaiting, source.isLed() || destination.isLed(), nowNs);
        boolean isGivenUp = givenUp.get(entry.shard()) == id || isTooLarge(entry, here);
        HandoffStep step = HandoffCoordinator.next(entry, there.source(), here.destination(), limits, isGivenUp);
        if (step == HandoffStep.COPY && isQuiet(source, here)) {
            step = HandoffStep.SEAL;
        }
        if (isWaiting && step != HandoffStep.ALARM) {
            waves.saw(entry.migration().source());
            sealed.add(entry.shard());
        } else {
            sealed.remove(entry.shard());
        }
        if (step != HandoffStep.COPY) {
            copies.end(entry.shard());
            return propose(step, entry, source, destination, nowNs);
        }
        if (destination.isLed() && source.local() != null) {
            int work = copies.send(entry, source.local(), here, groups.nodeId(), nowNs);
            // VERIFY follows the last chunk in the same log, so there is no need to wait for the chunk to be applied.
            return copies.isLastProposed(entry.shard())
                    ? work + propose(HandoffStep.VERIFY, entry, source, destination, nowNs)
                    : work;
        }
        // If the destination's leader has no replica of the source, the source's leader sends the rows.
        int to = destination.leaderNodeId();
        boolean isSender = source.isLed()
                && !destination.isLed()
                && to >= 0
                && !peers.holds(to, entry.migration().source());
        if (isSender && source.local() != null) {
            return copies.send(entry, source.local(), here, to, nowNs);
        }
        copies.end(entry.shard());
        return 0;
    }

    /**
     * Requests an abort if the staged copy exceeds a heap limit. Every destination replica holds the copy on its
     * heap, even after a restart. Only the metadata leader checks the limits, because only it can abort: another node
     * with a smaller heap would stall the migration, possibly with the shard sealed.
     */
    private boolean isTooLarge(MigrationTable.Entry entry, ShardViews here) {
        long id = entry.migration().migrationId();
        if (!leads(HostedGroups.METADATA) || here.destination().holding().staging() != id) {
            room.giveBack(entry.shard());
            return false;
        }
        int chunks = here.cursor().nextNumber();
        long mib = limits.maxCopyBytes() >> 20;
        String why;
        if (limits.isTooLarge(chunks)) {
            why = "the staged copy exceeds the heap limit of " + mib + " MiB; raise -Xmx on all nodes";
        } else if (!room.take(entry.shard(), chunks)) {
            why = "the staged copies exceed the total heap limit of " + CopyRoom.COPIES * mib + " MiB; migrate fewer shards at a time";
        } else {
            return false;
        }
        givenUp.put(entry.shard(), id);
        LOG.warn(
                "Aborting migration: shard={} source={}: {}",
                entry.shard(),
                entry.migration().source(),
                why);
        return true;
    }

    /**
     * Returns whether the source has applied nothing since the last copy round, so that another round would be empty.
     */
    private static boolean isQuiet(SeenShard source, ShardViews here) {
        return here.destination().rounds() > 0
                && source.views().source().holding().sealedFor() == 0
                && source.appliedIndex() <= here.cursor().stagedIndex();
    }

    private int propose(
            HandoffStep step, MigrationTable.Entry entry, SeenShard source, SeenShard destination, long nowNs) {
        if (!sent.isDue(entry, step, nowNs)) {
            return 0;
        }
        boolean again = sent.isRepetition(entry, step);
        int from = entry.migration().source();
        int to = entry.migration().destination();
        // The commit increments the epoch, and the local table is at least as recent as the migration entry.
        long epoch = groups.router().table().shardEpoch(entry.shard());
        boolean offered = switch (step) {
            case IMPORT_BEGIN -> leads(to) && proposals.handoff(to, HandoffAction.IMPORT_BEGIN, entry, epoch);
            case EXPORT_BEGIN -> leads(from) && proposals.handoff(from, HandoffAction.EXPORT_BEGIN, entry, epoch);
            case SEAL ->
                leads(from) && waves.mayJoin(from) && proposals.handoff(from, HandoffAction.SEAL, entry, epoch);
            case VERIFY ->
                leads(to)
                        && knowsCollections(source, destination)
                        && proposals.verify(to, entry, sealed(entry, source, destination, again));
            // COMMIT follows READY in the same log, so both can be proposed together.
            case READY ->
                leads(HostedGroups.METADATA)
                        && proposals.migration(MigrationAction.READY, entry)
                        && proposals.migration(MigrationAction.COMMIT, entry);
            case COMMIT -> leads(HostedGroups.METADATA) && proposals.migration(MigrationAction.COMMIT, entry);
            case ABORT -> leads(HostedGroups.METADATA) && proposals.migration(MigrationAction.ABORT, entry);
            case FINISH -> leads(HostedGroups.METADATA) && proposals.migration(MigrationAction.FINISH, entry);
            case OWN -> leads(to) && proposals.handoff(to, HandoffAction.OWN, entry, epoch);
            case DROP -> leads(from) && proposals.handoff(from, HandoffAction.DROP, entry, epoch);
            case OPEN -> leads(to) && proposals.handoff(to, HandoffAction.OPEN, entry, epoch);
            case PURGE -> leads(from) && proposals.handoff(from, HandoffAction.PURGE, entry, epoch);
            case CLEAN_SOURCE -> leads(from) && proposals.handoff(from, HandoffAction.CLEAN, entry, epoch);
            case CLEAN_DESTINATION -> leads(to) && proposals.handoff(to, HandoffAction.CLEAN, entry, epoch);
            case ALARM -> alarm(entry, again);
            case COPY, NONE -> false;
        };
        if (offered || step == HandoffStep.ALARM) {
            sent.proposed(entry, step, nowNs);
        }
        return offered ? 1 : 0;
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // single writer
    private boolean alarm(MigrationTable.Entry entry, boolean again) {
        if (!again) {
            alarms++;
            LOG.error(
                    "Migration halted: shard={} migration={} source={} destination={}: the installed rows" + " differ from the verified rows; the source stays sealed and keeps its rows",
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
    private static boolean knowsCollections(SeenShard source, SeenShard destination) {
        return destination.catalogRevision() >= source.catalogRevision();
    }

    /**
     * Returns the source view against which the staged copy is verified. If the destination lacks capacity, the
     * digest is replaced by one that never matches, which aborts the migration. Capacity is checked now because every
     * replica must accept the rows once the metadata group commits.
     */
    private static SourceView sealed(
            MigrationTable.Entry entry, SeenShard source, SeenShard destination, boolean again) {
        SourceView sealed = source.views().source();
        HostedGroup taker = destination.local();
        if (taker == null || hasRoom(taker.state(), sealed.sealed().rows())) {
            return sealed;
        }
        if (!again) {
            LOG.warn(
                    "Aborting migration: shard={} source={} destination={}: insufficient capacity;" + " raise limits.budget-mib, free disk space or delete points",
                    entry.shard(),
                    entry.migration().source(),
                    entry.migration().destination());
        }
        return new SourceView(sealed.holding(), sealed.isOverfull(), NO_COPY, sealed.awaitsPurge());
    }

    /**
     * Returns whether every collection could hold all incoming rows, since their split between collections is unknown
     * here.
     *
     * @param last row count of this shard, whose last chunk may not have been applied yet
     */
    private static boolean hasRoom(StateMachine destination, long last) {
        long bytes = destination.commands().arrivingBytes();
        for (Collection collection : destination.catalog().all()) {
            long points = last + StagedShards.mostPoints(bytes, collection.dimension());
            if (points > 0 && collection.store().admission(points, bytes) != ErrorCode.OK) {
                return false;
            }
        }
        return true;
    }

    private boolean leads(int groupId) {
        HostedGroup group = groups.get(groupId);
        return group != null && group.status().isLeader();
    }

    /**
     * Handles a migration report or chunk from another node.
     *
     * @return false if back-pressured, in which case the caller must retry
     */
    public boolean onPeerFrame(int templateId, DirectBuffer message, int offset, int length, long nowNs) {
        if (templateId == HandoffViewDecoder.TEMPLATE_ID) {
            peers.heard(message, offset);
            return true;
        }
        int groupId = peers.destinationOf(message, offset);
        return groupId < 0
                || (meter.throttle().takeIn(length, nowNs) && proposals.forward(groupId, message, offset, length));
    }
}
