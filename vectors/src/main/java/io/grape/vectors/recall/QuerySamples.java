package io.grape.vectors.recall;

import io.grape.platform.HotPath;
import io.grape.vectors.search.SearchParameters;
import java.util.ArrayDeque;
import java.util.concurrent.atomic.AtomicBoolean;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The sampled searches of one kind. Any thread may offer one, and one thread audits them. Nobody waits: whoever finds the samples in
 * use goes without.
 *
 * <p>The newest comes first. Under steady traffic, the next search then takes its place, so each audit sees a current query.
 */
final class QuerySamples {
    private static final int MAX_SAMPLES = 128;

    /** Bounds the memory of long queries and of the bitmaps of filters. */
    private static final long MAX_BYTES = 1 << 20;

    private final AtomicBoolean isInUse = new AtomicBoolean();
    private final ArrayDeque<QuerySample> waiting = new ArrayDeque<>();
    private @Nullable QuerySample spare;
    private @Nullable QuerySample taken;
    private volatile int count;

    boolean isEmpty() {
        return count == 0;
    }

    /** Keeps a copy of a search if there is room. With {@code keepsMany}, that is enough to go on while the searches pause. */
    @HotPath
    void offer(
            DirectBuffer query, int offset, int length, int k, int ef, SearchParameters parameters, boolean keepsMany) {
        int sampled = count;
        if (sampled >= (keepsMany ? MAX_SAMPLES : 1)
                || sampled * sizeOf(length, parameters) > MAX_BYTES
                || !isInUse.compareAndSet(false, true)) {
            return;
        }
        try {
            QuerySample sample = spare == null ? newSample() : spare;
            spare = null;
            sample.set(query, offset, length, k, ef, parameters);
            waiting.addLast(sample);
            count = waiting.size();
        } finally {
            isInUse.set(false);
        }
    }

    @HotPath
    private static long sizeOf(int length, SearchParameters parameters) {
        return length + (parameters.filter() == null ? 0 : parameters.filter().estimate());
    }

    private static QuerySample newSample() {
        return new QuerySample();
    }

    /** Returns the newest sample, which is valid until the next call, or null. Drops the others unless {@code keepsMany}. */
    @Nullable
    QuerySample take(boolean keepsMany) {
        if (!isInUse.compareAndSet(false, true)) {
            return null;
        }
        if (taken != null) {
            spare = taken;
        }
        taken = waiting.pollLast();
        if (!keepsMany) {
            waiting.clear();
        }
        count = waiting.size();
        isInUse.set(false);
        return taken;
    }
}
