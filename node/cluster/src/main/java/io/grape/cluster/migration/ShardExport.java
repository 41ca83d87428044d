package io.grape.cluster.migration;

import io.grape.shards.migration.MigrationLimits;
import io.grape.shards.migration.group.ShardViews;
import io.grape.store.group.HostedGroup;
import io.grape.store.migration.ExportDigest;
import io.grape.store.migration.ShardScope;
import io.grape.vectors.model.DamagedPointException;
import io.grape.vectors.model.VectorsException;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows the changes of a shard that the local replica exports in place. Every replica of the source does so, which lets
 * a new leader or sender finish a cutover without scanning the shard. Confined to the inbound agent's thread.
 */
final class ShardExport implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ShardExport.class);
    /** Time between rounds while the seal is pending. The source's leader may see a larger backlog than the sender. */
    private static final long ROUND_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(500);

    private static final long DAMAGE_RETRY_NS = TimeUnit.SECONDS.toNanos(5);

    private final int shard;
    private final HostedGroup source;
    private final ExportDigest digest;
    private final WritePacer pacer;
    private boolean isDigestCurrent;
    private long nextDigestNs;
    private long copiedIndex = -1;
    private long lastRoundNs;

    ShardExport(int shard, HostedGroup source, MigrationLimits limits, long nowNs) {
        this.shard = shard;
        this.source = source;
        this.digest =
                new ExportDigest(new ShardScope(shard, source.data().shards().shardCount()), source.data()::catalog);
        this.pacer = new WritePacer(limits.maxSealCost());
        this.nextDigestNs = nowNs;
    }

    HostedGroup source() {
        return source;
    }

    ExportDigest digest() {
        return digest;
    }

    /** Advances the digest by one step, and throttles or releases the shard's writers. */
    void poll(ShardViews destination, long nowNs) {
        isDigestCurrent = nowNs - nextDigestNs >= 0 && advanceDigest(nowNs);
        if (destination.cursor().stagedIndex() != copiedIndex) {
            copiedIndex = destination.cursor().stagedIndex();
            lastRoundNs = nowNs;
        }
        pacer.onChanged(source.appliedIndex().getAsLong(), digest.changedCost());
        pacer.onCopied(copiedIndex, destination.destination().progress().receivedCost(), nowNs);
        source.data().shards().throttled().set(shard, pacer.isThrottled());
    }

    private boolean advanceDigest(long nowNs) {
        try {
            return digest.advance();
        } catch (DamagedPointException damage) {
            nextDigestNs = nowNs + DAMAGE_RETRY_NS;
            LOG.debug("Shard digest waits for a damaged point: shard={}", shard, damage);
        } catch (VectorsException ex) {
            source.state().quarantine().absorb(ex);
        }
        return false;
    }

    /** Returns whether a final round would be short. */
    boolean isReadyToSeal() {
        return isDigestCurrent && pacer.isBacklogSmall();
    }

    /** Returns whether to copy while the seal is pending. Once true, it stays so until a round completes. */
    boolean needsRound(long nowNs) {
        return !pacer.isBacklogSmall() || nowNs - lastRoundNs >= ROUND_INTERVAL_NS;
    }

    @Override
    public void close() {
        source.data().shards().throttled().set(shard, false);
        digest.close();
    }
}
