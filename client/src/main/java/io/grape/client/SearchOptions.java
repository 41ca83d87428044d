package io.grape.client;

import io.grape.codecs.sbe.IdFilter;
import io.grape.codecs.sbe.PointIdEncoder;
import io.grape.codecs.sbe.SearchEncoder;
import io.grape.platform.HotPath;
import java.nio.ByteOrder;
import org.agrona.MutableDirectBuffer;

/**
 * What a search may be told besides its vector and k. Immutable, so it can be made once and used for every search.
 */
public final class SearchOptions {
    /** What a search is without options: approximate where the collection has a graph, among all points. */
    public static final SearchOptions DEFAULT =
            new SearchOptions(false, 0, Float.NaN, IdFilter.NONE, PointIds.of(new long[0]));

    /** Compares every point, and is certain to return the nearest. */
    public static final SearchOptions EXACT = DEFAULT.exact();

    /** Most ids that may be allowed or denied. */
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

    /** The same, but comparing every point. */
    public SearchOptions exact() {
        return new SearchOptions(true, ef, scoreLimit, filter, ids);
    }

    /**
     * The same with another width of the search through the graph.
     *
     * @param candidates kept while searching: more is slower and finds more of the true neighbours; 0 for the node's choice
     */
    public SearchOptions withEf(int candidates) {
        return new SearchOptions(exact, candidates, scoreLimit, filter, ids);
    }

    /**
     * The same, returning no point that scores worse.
     *
     * @param worst least inner product or cosine, or largest distance, by the collection's metric; NaN for no limit
     */
    public SearchOptions withScoreLimit(float worst) {
        return new SearchOptions(exact, ef, worst, filter, ids);
    }

    /**
     * The same among these points only.
     *
     * @param allowed numeric ids, 1 to {@value #MAX_IDS}
     */
    public SearchOptions allowing(long... allowed) {
        return allowing(PointIds.of(allowed));
    }

    /** As the other, for ids of any kind. */
    public SearchOptions allowing(PointIds allowed) {
        return new SearchOptions(exact, ef, scoreLimit, IdFilter.ALLOW, allowed);
    }

    /**
     * The same without these points.
     *
     * @param denied numeric ids, 1 to {@value #MAX_IDS}
     */
    public SearchOptions denying(long... denied) {
        return denying(PointIds.of(denied));
    }

    /** As the other, for ids of any kind. */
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

    /**
     * Writes length and ids as a request carries them.
     *
     * @return the offset behind them
     */
    @HotPath
    int encodeIds(MutableDirectBuffer buffer, int offset) {
        int count = ids.size();
        buffer.putInt(offset, count * PointIdEncoder.ENCODED_LENGTH, ByteOrder.LITTLE_ENDIAN);
        int at = offset + SearchEncoder.filterIdsHeaderLength();
        for (int i = 0; i < count; i++) {
            buffer.putLong(at, ids.most()[i], ByteOrder.LITTLE_ENDIAN);
            buffer.putLong(at + Long.BYTES, ids.least()[i], ByteOrder.LITTLE_ENDIAN);
            at += PointIdEncoder.ENCODED_LENGTH;
        }
        return at;
    }
}
