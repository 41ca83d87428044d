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
 * Brings hand-offs on, on every node: of each migration it looks at what group 0, the source and the destination have applied
 * here, asks {@link HandoffCoordinator} for the next step, and proposes it if this node leads the group that the step is for.
 *
 * <p>There is no coordinator to lose: whoever leads a group next sees the same records. What a node sees may be old; then it proposes what
 * does not apply any more, and nothing happens. Whoever leads the destination reads the rows from its own replica of the source; where
 * it has none, the source's leader sends them to it ({@link HandoffPeers}).
 *
 * <p>Thread: the inbound agent's.
 */
public final class HandoffDuty implements InboundDuty {
    private static final Logger LOG = LoggerFactory.getLogger(HandoffDuty.class);
    /**
     * Between two looks, and as long again for every {@value #SHARDS_A_LOOK} shards that are looked at. Those that writes wait for have looks of
     * their own in between: they are few, and have seven steps to go.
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
    /** What was going on when it was looked at last. */
    private List<MigrationTable.Entry> live = List.of();

    /** By shard, the migration that somebody wants ended; the next one of the shard is another matter, whoever began it. */
    private final Long2LongHashMap givenUp = new Long2LongHashMap(-1);

    private final IntHashSet sealed = new IntHashSet();
    private long lookedNs;
    private long lookedAtAllNs;
    private boolean looked;
    private volatile long alarms;

    /**
     * @param groups    of this node
     * @param cluster   group 0's
     * @param proposals where commands go
     * @param limits    when a shard is sealed, and when a migration is given up
     * @param meter     how fast chunks may go, and where the waits of writes are noted
     * @param network   the way to other nodes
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
     * Asks for a shard to be handed over. What group 0's log does not say yet is proposed again; a newer wish for a shard takes the
     * place of an older one.
     *
     * @param destination group that is to take it, or -1 to give up the migration that is going on
     * @param told        hears when group 0's log says so
     * @return OK when this node leads group 0 and has taken it up, and the rest is told; NOT_LEADER, BACK_PRESSURE while the shard is on
     *     its way elsewhere, or INVALID_CONFIGURATION for a shard or a group that there is not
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

    /** Returns how often a destination was seen to own other rows than it had compared. Any thread. */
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
            // Behind the last chunk in the same log: it need not have been applied.
            return copies.isLastProposed(entry.shard())
                    ? work + propose(HandoffStep.VERIFY, entry, source, destination, nowNs)
                    : work;
        }
        // Its leader has no replica of the source, so the source's sends the rows.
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
     * A copy lies on the heap of every replica of the destination, and again after each start. Only who may abort judges: another node
     * with less heap would stand still where the rest go on, perhaps with the shard sealed.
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
            why = "it has more than the " + mib + " MiB that a copy may take of the heap; raise -Xmx on all nodes";
        } else if (!room.take(entry.shard(), chunks)) {
            why = "the copies of all shards may take " + CopyRoom.COPIES * mib
                    + " MiB of the heap; move fewer at a time";
        } else {
            return false;
        }
        givenUp.put(entry.shard(), id);
        LOG.warn(
                "shard={} stays with group={}: {}",
                entry.shard(),
                entry.migration().source(),
                why);
        return true;
    }

    /** The source has applied nothing since the last round: another one would copy nothing. */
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
        // The commit has made it one higher; the table here is at least as new as the record that says so.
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
            // The commit stands behind it in the same log.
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

    @SuppressWarnings("NonAtomicVolatileUpdate") // one writer
    private boolean alarm(MigrationTable.Entry entry, boolean again) {
        if (!again) {
            alarms++;
            LOG.error(
                    "shard={} migration={} from={} to={}: the new owner's rows are not those that it compared; the old"
                            + " owner stays sealed and keeps its rows",
                    entry.shard(),
                    entry.migration().migrationId(),
                    entry.migration().source(),
                    entry.migration().destination());
        }
        return false;
    }

    /**
     * Whether the destination has heard of every collection that the source has: rows of one that it does not know could not be
     * made its own. The catalog is on its way to it in any case.
     */
    private static boolean knowsCollections(SeenShard source, SeenShard destination) {
        return destination.catalogRevision() >= source.catalogRevision();
    }

    /**
     * Returns what the copy is to be compared with: what the source has, or something that no copy comes to where the destination has no room
     * for it, so that the migration is given up. Once group 0 has committed, the rows must find room in every replica.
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
                    "shard={} stays with group={}: the stores of group={} have no room for it; raise limits.budget-mib"
                            + ", make room on the disk or delete points",
                    entry.shard(),
                    entry.migration().source(),
                    entry.migration().destination());
        }
        return new SourceView(sealed.holding(), sealed.isOverfull(), NO_COPY, sealed.awaitsPurge());
    }

    /**
     * Whether any collection could take all that is coming in: whose points they are is not known here.
     *
     * @param last rows of the shard at hand, whose last chunk may not have been applied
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
     * Takes what another node says of a hand-off.
     *
     * @return false when there is no room now and it is to be offered again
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
