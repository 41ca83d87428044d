package io.grape.cluster.migration;

import io.grape.shards.migration.MigrationTable;
import io.grape.shards.migration.ShardHolding;
import io.grape.shards.migration.group.ShardViews;
import io.grape.store.group.HostedGroup;
import io.grape.store.group.OwnedShards;
import io.grape.store.migration.RoundSender;
import io.grape.store.migration.ShardRows;
import io.grape.vectors.model.VectorsException;
import java.util.concurrent.TimeUnit;
import org.agrona.collections.Int2ObjectHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the copy rounds that this node sends, at most one per shard. The destination's leader reads rows from its
 * local replica of the source. If it has none, the source's leader sends the rows to it.
 *
 * <p>Confined to the inbound agent's thread.
 */
final class ShardCopies {
    private static final Logger LOG = LoggerFactory.getLogger(ShardCopies.class);
    /**
     * A round is restarted after this long without progress. The timeout doubles on each attempt, in case the
     * destination is only slow.
     */
    private static final long STALLED_NS = TimeUnit.MILLISECONDS.toNanos(500);

    private static final long LONGEST_STALL_NS = TimeUnit.SECONDS.toNanos(16);

    private final int nodeId;
    private final HandoffProposals proposals;
    private final HandoffMeter meter;
    private final ShardRows shardRows;
    private final int chunkBytes;
    private final Int2ObjectHashMap<Round> rounds = new Int2ObjectHashMap<>();

    /** A round in progress and the last time that its destination made progress. */
    private static final class Round {
        private final RoundSender sender;
        private final int toNode;
        private final long patienceNs;
        private int seenNumber;
        private long movedNs;

        Round(RoundSender sender, int toNode, long patienceNs, long nowNs) {
            this.sender = sender;
            this.patienceNs = patienceNs;
            this.toNode = toNode;
            this.movedNs = nowNs;
        }
    }

    /**
     * @param nodeId the local node id
     * @param proposals proposes or sends the chunks
     * @param meter limits the chunk rate
     * @param shardCount number of shards in the cluster
     * @param chunkBytes size at which a chunk is sent
     */
    ShardCopies(int nodeId, HandoffProposals proposals, HandoffMeter meter, int shardCount, int chunkBytes) {
        this.nodeId = nodeId;
        this.proposals = proposals;
        this.meter = meter;
        this.shardRows = new ShardRows(Integer.numberOfTrailingZeros(shardCount));
        this.chunkBytes = chunkBytes;
    }

    /**
     * Sends at most one chunk of the round that the destination expects.
     *
     * @param here the shard's state in the destination group
     * @param toNode the destination's leader
     * @return the amount of work done
     */
    int send(MigrationTable.Entry entry, HostedGroup source, ShardViews here, int toNode, long nowNs) {
        Round round = rounds.get(entry.shard());
        if (round == null || round.toNode != toNode || isOver(round, here)) {
            round = begin(entry, source, here, toNode, STALLED_NS, nowNs);
        } else if (isStalled(round, here, nowNs)) {
            round = begin(entry, source, here, toNode, Math.min(2 * round.patienceNs, LONGEST_STALL_NS), nowNs);
        }
        try {
            Round sending = round;
            return round.sender.step(here.cursor(), (header, rows, length) -> {
                if (!mayGo(toNode, length, nowNs)) {
                    sending.movedNs = nowNs;
                    return false;
                }
                boolean taken = toNode == nodeId
                        ? proposals.chunk(entry.migration().destination(), header, rows, length)
                        : proposals.chunkTo(toNode, header, rows, length);
                meter.sentBytes().add(taken ? length : 0);
                return taken;
            });
        } catch (VectorsException dropped) {
            LOG.info(
                    "Restarting copy round: shard={} migration={}: {}",
                    entry.shard(),
                    entry.migration().migrationId(),
                    dropped.getMessage());
            end(entry.shard());
            return 1;
        }
    }

    /** Returns whether this node has proposed the last chunk of the round that ends at the seal. */
    boolean isLastProposed(int shard) {
        Round round = rounds.get(shard);
        return round != null && round.toNode == nodeId && round.sender.plan().isSealed() && round.sender.isEnded();
    }

    /** A local copy counts against both the outbound and the inbound rate limit. */
    private boolean mayGo(int toNode, int length, long nowNs) {
        return toNode == nodeId
                ? meter.throttle().takeBoth(length, nowNs)
                : meter.throttle().takeOut(length, nowNs);
    }

    private static boolean isOver(Round round, ShardViews here) {
        RoundSender.Plan plan = round.sender.plan();
        return here.cursor().stagedIndex() != plan.from() || here.cursor().attempt() > plan.attempt();
    }

    private static boolean isStalled(Round round, ShardViews here, long nowNs) {
        RoundSender.Plan plan = round.sender.plan();
        if (here.cursor().attempt() == plan.attempt() && here.cursor().nextNumber() != round.seenNumber) {
            round.seenNumber = here.cursor().nextNumber();
            round.movedNs = nowNs;
        }
        return nowNs - round.movedNs >= round.patienceNs;
    }

    private Round begin(
            MigrationTable.Entry entry, HostedGroup source, ShardViews here, int toNode, long patienceNs, long nowNs) {
        if (!(source.state().commands() instanceof OwnedShards from)) {
            throw new IllegalStateException("group " + source.groupId() + " owns no shards");
        }
        // The destination may not have applied any chunk of the last attempt yet.
        Round last = rounds.get(entry.shard());
        long lastAttempt = Math.max(
                here.cursor().attempt(), last == null ? 0 : last.sender.plan().attempt());
        end(entry.shard());
        // Read the index before any row, so that the round includes every write up to that index.
        long applied = source.appliedIndex().getAsLong();
        ShardHolding holding = from.views(entry.shard()).source().holding();
        boolean sealed = holding.sealedFor() == entry.migration().migrationId();
        RoundSender.Plan plan = new RoundSender.Plan(
                entry.migration().migrationId(),
                entry.shard(),
                here.cursor().stagedIndex(),
                sealed ? holding.sealedIndex() : applied,
                nextAttempt(lastAttempt, toNode == nodeId),
                sealed);
        Round begun = new Round(
                new RoundSender(new GroupSource(source, from), shardRows, plan, chunkBytes), toNode, patienceNs, nowNs);
        rounds.put(entry.shard(), begun);
        return begun;
    }

    /** Local senders use odd attempt numbers and remote senders even ones, so the two never collide. */
    private static long nextAttempt(long last, boolean isMine) {
        long next = last + 1;
        return (next % 2 == 1) == isMine ? next : next + 1;
    }

    /** Stops the shard's current round, if any. */
    void end(int shard) {
        Round round = rounds.remove(shard);
        if (round != null) {
            round.sender.close();
        }
    }
}
