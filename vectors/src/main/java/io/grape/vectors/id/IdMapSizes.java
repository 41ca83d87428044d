package io.grape.vectors.id;

import io.grape.platform.HotPath;
import java.util.stream.IntStream;

/**
 * The sizes through which an {@link IdMap} grows, numbered by stage.
 *
 * <p>Up to stage {@value #LAST_UNDIVIDED}, the map is one table of {@code 2^stage} entries. The next stage divides it
 * into {@value #PARTS} parts whose capacities form a geometric series. Each later stage quadruples the smallest part, which
 * continues the series.
 *
 * <p>The parts hold equal shares of the ids, so the stage depends only on the number of ids. A leader can therefore
 * tell how much memory a write needs on every replica.
 */
final class IdMapSizes {
    static final int PARTS = 20;
    static final int PART_GROWTH_FACTOR = 4;

    /** Holds far more ids than a store can have rows. */
    static final int LAST_STAGE = 256;

    private static final int LAST_UNDIVIDED = 16;
    private static final int FIRST_DIVIDED = LAST_UNDIVIDED + 1;
    private static final long FIRST_DIVIDED_IDS = 80_000;

    /** A small table fills quickly, so its successor is created earlier. */
    private static final int UNDIVIDED_GROW_AT_PERCENT = 60;

    /** Creating all parts takes tens of milliseconds. */
    private static final int DIVIDE_AT_PERCENT = 40;

    private static final int GROW_AT_PERCENT = 80;
    private static final int FULL_AT_PERCENT = 95;

    /** By stage, the number of ids in the whole map at which its smallest table reaches its capacity. */
    private static final long[] NOMINAL_IDS = IntStream.range(0, LAST_STAGE + PARTS)
            .mapToLong(IdMapSizes::nominalIds)
            .toArray();

    private IdMapSizes() {}

    private static long nominalIds(int stage) {
        double rounds = (double) (stage - FIRST_DIVIDED) / PARTS;
        return isDivided(stage) ? (long) (FIRST_DIVIDED_IDS * StrictMath.pow(PART_GROWTH_FACTOR, rounds)) : 1L << stage;
    }

    @HotPath
    static boolean isDivided(int stage) {
        return stage >= FIRST_DIVIDED;
    }

    /** Returns the number of ids at which growth to the next stage should begin. */
    @HotPath
    static long growAtIds(int stage) {
        int undividedPercent = stage == LAST_UNDIVIDED ? DIVIDE_AT_PERCENT : UNDIVIDED_GROW_AT_PERCENT;
        return NOMINAL_IDS[stage] * (isDivided(stage) ? GROW_AT_PERCENT : undividedPercent) / 100;
    }

    /** Returns the maximum number of ids. */
    @HotPath
    static long maxIds(int stage) {
        return Math.ceilDiv(NOMINAL_IDS[stage] * FULL_AT_PERCENT, 100);
    }

    /** Returns the part whose table the next stage replaces. */
    @HotPath
    static int smallestPart(int stage) {
        return isDivided(stage) ? (stage - FIRST_DIVIDED) % PARTS : 0;
    }

    /** Returns the capacity of one part of a divided map. */
    @HotPath
    static long partCapacity(int stage, int part) {
        return NOMINAL_IDS[stage + Math.floorMod(part - smallestPart(stage), PARTS)] / PARTS;
    }

    /** Returns the total capacity of the tables. */
    @HotPath
    static long capacity(int stage) {
        if (!isDivided(stage)) {
            return NOMINAL_IDS[stage];
        }
        long capacity = 0;
        for (int part = 0; part < PARTS; part++) {
            capacity += partCapacity(stage, part);
        }
        return capacity;
    }

    /** Returns the memory of all tables. */
    @HotPath
    static long bytes(int stage) {
        return capacity(stage) * IdTable.BYTES_PER_ENTRY;
    }

    /** Returns the memory of the tables that growth to the next stage creates. */
    @HotPath
    static long growthBytes(int stage) {
        return isDivided(stage)
                ? partCapacity(stage + 1, smallestPart(stage)) * IdTable.BYTES_PER_ENTRY
                : bytes(stage + 1);
    }
}
