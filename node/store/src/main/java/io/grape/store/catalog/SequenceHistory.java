package io.grape.store.catalog;

import io.grape.platform.HotPath;

/**
 * Translates log indices into the sequence numbers of one store, so that apply can find the rows changed since an index.
 *
 * <p>Old marks are thinned out as in an exponential histogram (Datar et al., 2002): the gap that this leaves is never longer
 * than its distance from the newest mark. A lookup therefore at most doubles the number of changes. Apply thread only.
 */
public final class SequenceHistory {
    /** The result for an index that precedes the history. */
    public static final long UNKNOWN = -1;

    /** After thinning, the distance doubles with every second mark, so this suffices for 2^60 writes. */
    private static final int CAPACITY = 128;

    private final long[] indices = new long[CAPACITY];
    private final long[] sequences = new long[CAPACITY];
    private int count;

    SequenceHistory() {}

    /** Records the store's sequence number after the entry at an index. Entries may be left out. */
    @HotPath
    void record(long index, long sequence) {
        if (count > 0 && sequences[count - 1] == sequence) {
            return;
        }
        if (count == CAPACITY) {
            thinOut();
        }
        indices[count] = index;
        sequences[count] = sequence;
        count++;
    }

    @HotPath
    private void thinOut() {
        int newest = count - 1;
        int kept = 1;
        for (int i = 1; i <= newest; i++) {
            if (i == newest || sequences[i + 1] - sequences[kept - 1] > sequences[newest] - sequences[i + 1]) {
                indices[kept] = indices[i];
                sequences[kept] = sequences[i];
                kept++;
            }
        }
        count = kept;
    }

    /** Returns a sequence number that precedes the writes of all entries after an index, or {@link #UNKNOWN}. */
    public long sequenceAt(long index) {
        for (int i = count - 1; i >= 0; i--) {
            if (indices[i] <= index) {
                return sequences[i];
            }
        }
        return UNKNOWN;
    }
}
