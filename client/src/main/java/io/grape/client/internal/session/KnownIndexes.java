package io.grape.client.internal.session;

import io.grape.platform.HotPath;
import java.util.Arrays;

/** Tracks the highest log index known to be committed in each group. Used only by the polling thread. */
final class KnownIndexes {
    private long[] byGroup = new long[8];

    @HotPath
    void advance(int groupId, long index) {
        if (groupId >= byGroup.length) {
            grow(groupId);
        }
        if (groupId >= 0 && index > byGroup[groupId]) {
            byGroup[groupId] = index;
        }
    }

    @HotPath
    long index(int groupId) {
        return groupId >= 0 && groupId < byGroup.length ? byGroup[groupId] : 0;
    }

    private void grow(int groupId) {
        byGroup = Arrays.copyOf(byGroup, Math.max(groupId + 1, byGroup.length * 2));
    }
}
