package io.grape.raft.core.quorum;

import io.grape.platform.HotPath;

/**
 * Majority quorum arithmetic (Raft paper, section 5.3; for joint consensus, section 6).
 *
 * <p>An empty voter set imposes no constraint, so a joint result is always the minimum over both sets, even if one is
 * empty.
 */
public final class Quorum {
    private Quorum() {}

    /** Returns the size of a majority of {@code voters}. */
    public static int majority(int voters) {
        return voters / 2 + 1;
    }

    /**
     * Returns the greatest value that a majority has reached.
     *
     * @param values one per voter; sorted in place
     * @param count  number of voters
     * @return the value, or {@link Long#MAX_VALUE} without voters
     */
    @HotPath
    public static long majorityValue(long[] values, int count) {
        if (count == 0) {
            return Long.MAX_VALUE;
        }
        for (int i = 1; i < count; i++) {
            long value = values[i];
            int j = i - 1;
            while (j >= 0 && values[j] > value) {
                values[j + 1] = values[j];
                j--;
            }
            values[j + 1] = value;
        }
        return values[count - majority(count)];
    }
}
