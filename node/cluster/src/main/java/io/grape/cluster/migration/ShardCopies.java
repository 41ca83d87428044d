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
 * The rounds of copying that this node sends, one for each shard: whoever leads the destination reads the rows from its own replica of the
 * source, and where it has none, the source's leader sends them to it. Thread: the inbound agent's.
 */
final class ShardCopies {
    private static final Logger LOG = LoggerFactory.getLogger(ShardCopies.class);
    /** After which a round that does not arrive is begun again; each further attempt has twice as long, since it may only be slow. */
    private static final long STALLED_NS = TimeUnit.MILLISECONDS.toNanos(500);

    private static final long LONGEST_STALL_NS = TimeUnit.SECONDS.toNanos(16);

    private final int nodeId;
    private final HandoffProposals proposals;
    private final HandoffMeter meter;
    private final ShardRows shardRows;
    private final int chunkBytes;
    private final Int2ObjectHashMap<Round> rounds = new Int2ObjectHashMap<>();

    /** A round that is being sent, and when its destination was last seen to move. */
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
     * @param nodeId     of this node
     * @param proposals  where chunks go
     * @param meter      how fast they may go
     * @param shardCount of the cluster
     * @param chunkBytes a chunk is sent once it holds so many
     */
    ShardCopies(int nodeId, HandoffProposals proposals, HandoffMeter meter, int shardCount, int chunkBytes) {
        this.nodeId = nodeId;
        this.proposals = proposals;
        this.meter = meter;
        this.shardRows = new ShardRows(Integer.numberOfTrailingZeros(shardCount));
        this.chunkBytes = chunkBytes;
    }

    /**
     * Sends at most one chunk of the round that the destination waits for.
     *
     * @param here   what the destination has
     * @param toNode who leads it
     * @return work done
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
                    "shard={} migration={}: a round is begun again: {}",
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

    /** A node that reads the rows and takes them spends of both directions. */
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
        // The destination may not have seen the last attempt yet.
        Round last = rounds.get(entry.shard());
        long lastAttempt = Math.max(
                here.cursor().attempt(), last == null ? 0 : last.sender.plan().attempt());
        end(entry.shard());
        // Read before any row is: whatever is applied up to it is in what the round reads.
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

    /** Two senders that do not know of each other never use the same number: who reads its own replica has the odd ones. */
    private static long nextAttempt(long last, boolean isMine) {
        long next = last + 1;
        return (next % 2 == 1) == isMine ? next : next + 1;
    }

    /** Nothing of a shard is to be copied now. */
    void end(int shard) {
        Round round = rounds.remove(shard);
        if (round != null) {
            round.sender.close();
        }
    }
}
