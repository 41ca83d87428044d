package io.grape.simulation.world;

import java.util.HashMap;
import java.util.Map;

/**
 * Which chunks of hand-offs never arrive, in a run that loses any: one in three, until faults end. The first replica that comes to an entry decides for all,
 * and for every replay.
 */
public final class ChunkLoss {
    private static final int ONE_IN = 3;
    private static final long GOLDEN = 0x9E37_79B9_7F4A_7C15L;

    private final Map<Place, Boolean> decided = new HashMap<>();
    private boolean hasEnded;

    private record Place(int groupId, long index) {}

    /** Returns whether the chunk in an entry is lost. */
    public boolean isLost(int groupId, long index) {
        return decided.computeIfAbsent(new Place(groupId, index), _ -> !hasEnded && scattered(index) % ONE_IN == 0);
    }

    /** No further chunk is lost. A sender waits twice as long after each attempt that fails, so without an end no patience would do. */
    public void end() {
        hasEnded = true;
    }

    /** Attempts take equally many entries each: were every third entry lost, it could be the same chunk of all of them. */
    private static long scattered(long index) {
        return (index * GOLDEN) >>> 40;
    }
}
