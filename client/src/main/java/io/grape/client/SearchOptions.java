package io.grape.client;

import io.grape.codecs.sbe.IdFilter;
import io.grape.codecs.sbe.PointIdEncoder;
import io.grape.codecs.sbe.SearchEncoder;
import io.grape.platform.HotPath;
import java.nio.ByteOrder;
import org.agrona.MutableDirectBuffer;

/**
 * Optional search parameters. Instances are immutable and can be shared; each method returns a modified copy.
 *
 * <pre>{@code
 * SearchOptions options = SearchOptions.DEFAULT.withEf(200).withScoreLimit(0.8f).denying(42);
 * }</pre>
 */
public final class SearchOptions {
    /** An unfiltered search, which is approximate if the collection has a graph index. */
    public static final SearchOptions DEFAULT =
            new SearchOptions(false, 0, Float.NaN, IdFilter.NONE, PointIds.of(new long[0]));

    /** An unfiltered, exhaustive search, which returns the true nearest neighbors. */
    public static final SearchOptions EXACT = DEFAULT.exact();

    /** The maximum number of ids in a filter. A search with more fails with {@code INVALID_FILTER}. */
    public static final int MAX_IDS = 4096;

    private final boolean exact;
    private final int ef;
    private final float scoreLimit;
    private final IdFilter filter;
    private final PointIds ids;

    private SearchOptions(boolean exact, int ef, float scoreLimit, IdFilter filter, PointIds ids) {
        this.exact = exact;
        this.ef = ef;
        this.scoreLimit = scoreLimit;
        this.filter = filter;
        this.ids = ids;
    }

    /**
     * Requests an exhaustive search, which is slower on large collections but returns the true nearest neighbors.
     *
     * @return a modified copy of these options
     */
    public SearchOptions exact() {
        return new SearchOptions(true, ef, scoreLimit, filter, ids);
    }

    /**
     * Sets {@code ef}, the size of the candidate list in a graph search. Higher values improve recall at the cost of
     * latency. An {@linkplain #exact() exact} search that sets it is rejected with {@code INVALID_EF}.
     *
     * @param candidates the list size, or 0 to let the server choose
     * @return a modified copy of these options
     */
    public SearchOptions withEf(int candidates) {
        return new SearchOptions(exact, candidates, scoreLimit, filter, ids);
    }

    /**
     * Excludes hits that score worse than a threshold.
     *
     * @param threshold the minimum dot product or cosine similarity, or the maximum Euclidean distance; NaN for no
     *     limit
     * @return a modified copy of these options
     */
    public SearchOptions withScoreLimit(float threshold) {
        return new SearchOptions(exact, ef, threshold, filter, ids);
    }

    /**
     * Restricts the search to the given points, replacing any previous id filter.
     *
     * @param allowed 1 to {@value #MAX_IDS} numeric ids; copied
     * @return a modified copy of these options
     */
    public SearchOptions allowing(long... allowed) {
        return allowing(PointIds.of(allowed));
    }

    /**
     * Restricts the search to the given points, replacing any previous id filter.
     *
     * @param allowed 1 to {@value #MAX_IDS} numeric ids or UUIDs
     * @return a modified copy of these options
     */
    public SearchOptions allowing(PointIds allowed) {
        return new SearchOptions(exact, ef, scoreLimit, IdFilter.ALLOW, allowed);
    }

    /**
     * Excludes the given points from the search, replacing any previous id filter.
     *
     * @param denied 1 to {@value #MAX_IDS} numeric ids; copied
     * @return a modified copy of these options
     */
    public SearchOptions denying(long... denied) {
        return denying(PointIds.of(denied));
    }

    /**
     * Excludes the given points from the search, replacing any previous id filter.
     *
     * @param denied 1 to {@value #MAX_IDS} numeric ids or UUIDs
     * @return a modified copy of these options
     */
    public SearchOptions denying(PointIds denied) {
        return new SearchOptions(exact, ef, scoreLimit, IdFilter.DENY, denied);
    }

    @HotPath
    boolean isExact() {
        return exact;
    }

    @HotPath
    int ef() {
        return ef;
    }

    @HotPath
    float scoreLimit() {
        return scoreLimit;
    }

    @HotPath
    IdFilter filter() {
        return filter;
    }

    @HotPath
    int idCount() {
        return ids.size();
    }

    /** Encodes the filter's ids with a length prefix, and returns the end offset. */
    @HotPath
    int encodeIds(MutableDirectBuffer buffer, int offset) {
        int count = ids.size();
        buffer.putInt(offset, count * PointIdEncoder.ENCODED_LENGTH, ByteOrder.LITTLE_ENDIAN);
        int position = offset + SearchEncoder.filterIdsHeaderLength();
        for (int i = 0; i < count; i++) {
            buffer.putLong(position, ids.high()[i], ByteOrder.LITTLE_ENDIAN);
            buffer.putLong(position + Long.BYTES, ids.low()[i], ByteOrder.LITTLE_ENDIAN);
            position += PointIdEncoder.ENCODED_LENGTH;
        }
        return position;
    }
}
