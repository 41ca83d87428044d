package io.grape.simulation.world;

import java.util.HashMap;
import java.util.Map;

/**
 * Selects the migration chunks to drop in runs with chunk loss: one in three until the cluster is healed. The
 * decision is made when an entry is first applied, and is reused for all replicas and replays.
 */
public final class ChunkLoss {
    private static final int DROP_ONE_IN = 3;
    private static final long GOLDEN_RATIO = 0x9E37_79B9_7F4A_7C15L;

    private final Map<EntryId, Boolean> decisions = new HashMap<>();
    private boolean isStopped;

    private record EntryId(int groupId, long index) {}

    /** Returns whether the chunk in an entry is lost. */
    public boolean isLost(int groupId, long index) {
        return decisions.computeIfAbsent(
                new EntryId(groupId, index), _ -> !isStopped && hash(index) % DROP_ONE_IN == 0);
    }

    /** Stops dropping chunks. Senders back off exponentially, so continued loss could exceed any liveness timeout. */
    public void stop() {
        isStopped = true;
    }

    /**
     * Hashes the index. Each attempt uses the same number of entries, so dropping every third entry could drop the
     * same chunk every time.
     */
    private static long hash(long index) {
        return (index * GOLDEN_RATIO) >>> 40;
    }
}
