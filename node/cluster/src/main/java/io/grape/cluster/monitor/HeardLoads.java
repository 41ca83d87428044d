package io.grape.cluster.monitor;

import io.grape.codecs.sbe.ShardLoadsDecoder.ShardsDecoder;
import io.grape.platform.HotPath;
import io.grape.shards.load.ShardLoad;
import io.grape.shards.load.ShardLoad.Rates;
import java.util.concurrent.atomic.AtomicLongArray;
import org.jspecify.annotations.Nullable;

/**
 * The latest load that one peer reported for each shard. Values are stored in a flat array because they are updated
 * hundreds of times per second and rarely read.
 *
 * <p>Updated only on the inbound agent's thread. Any thread may read, but may see a mix of values from two
 * consecutive reports.
 */
final class HeardLoads {
    // Offsets within a set of rates.
    private static final int READS = 0;
    private static final int WRITES = 1;
    private static final int BYTES = 2;
    private static final int CPU_NS = 3;
    private static final int RATES = 4;

    // Offsets within a shard's fields.
    private static final int IS_HEARD = 0;
    private static final int HEARD_NS = 1;
    private static final int GROUP_ID = 2;
    private static final int ROWS = 3;
    private static final int DELETED_ROWS = 4;
    private static final int HELD_BYTES = 5;
    private static final int NOW = HELD_BYTES + 1;
    private static final int USUAL = NOW + RATES;
    private static final int FIELDS = USUAL + RATES;

    private final AtomicLongArray fields;

    HeardLoads(int shards) {
        this.fields = new AtomicLongArray(shards * FIELDS);
    }

    /** Stores one shard's reported load. The caller must have validated the shard number. */
    @HotPath
    void put(ShardsDecoder told, long nowNs) {
        int at = told.shard() * FIELDS;
        fields.setOpaque(at + HEARD_NS, nowNs);
        fields.setOpaque(at + GROUP_ID, told.groupId());
        fields.setOpaque(at + ROWS, told.rows());
        fields.setOpaque(at + DELETED_ROWS, told.deletedRows());
        fields.setOpaque(at + HELD_BYTES, told.heldBytes());
        putRates(at + NOW, told.reads(), told.writes(), told.bytes(), told.cpuNs());
        putRates(at + USUAL, told.longReads(), told.longWrites(), told.longBytes(), told.longCpuNs());
        fields.setRelease(at + IS_HEARD, 1);
    }

    @HotPath
    private void putRates(int at, double reads, double writes, double bytes, double cpuNs) {
        fields.setOpaque(at + READS, Double.doubleToRawLongBits(reads));
        fields.setOpaque(at + WRITES, Double.doubleToRawLongBits(writes));
        fields.setOpaque(at + BYTES, Double.doubleToRawLongBits(bytes));
        fields.setOpaque(at + CPU_NS, Double.doubleToRawLongBits(cpuNs));
    }

    /** Returns the shard's load if it was reported after {@code sinceNs}, otherwise null. */
    @Nullable
    ShardLoad after(long sinceNs, int shard) {
        int at = shard * FIELDS;
        if (!isAfter(sinceNs, at)) {
            return null;
        }
        return new ShardLoad(
                shard,
                (int) fields.getOpaque(at + GROUP_ID),
                rates(at + NOW),
                rates(at + USUAL),
                fields.getOpaque(at + ROWS),
                fields.getOpaque(at + DELETED_ROWS),
                fields.getOpaque(at + HELD_BYTES));
    }

    /**
     * Merges the long-term CPU rates and stored bytes reported after {@code sinceNs} into the arrays, as
     * {@link ShardLoad#plus} does.
     */
    void addAfter(long sinceNs, double[] cpuNs, long[] heldBytes) {
        for (int shard = 0; shard < cpuNs.length; shard++) {
            int at = shard * FIELDS;
            if (isAfter(sinceNs, at)) {
                cpuNs[shard] += rate(at + USUAL + CPU_NS);
                heldBytes[shard] = Math.max(heldBytes[shard], fields.getOpaque(at + HELD_BYTES));
            }
        }
    }

    private boolean isAfter(long sinceNs, int at) {
        return fields.getAcquire(at + IS_HEARD) != 0 && fields.getOpaque(at + HEARD_NS) - sinceNs > 0;
    }

    private Rates rates(int at) {
        return new Rates(rate(at + READS), rate(at + WRITES), rate(at + BYTES), rate(at + CPU_NS));
    }

    private double rate(int at) {
        return Double.longBitsToDouble(fields.getOpaque(at));
    }
}
