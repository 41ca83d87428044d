package io.grape.client.callback;

import io.grape.codecs.sbe.BooleanType;
import io.grape.codecs.sbe.SearchEncoder;
import io.grape.model.Vector;
import io.grape.model.filter.Filter;
import io.grape.model.key.ShardKey;
import io.grape.model.key.StoredIds;
import io.grape.model.log.SearchFilters;
import io.grape.platform.HotPath;
import org.jspecify.annotations.Nullable;

/**
 * Optional search parameters. Instances are immutable and can be shared; each method returns a modified copy.
 * Prepare them once: the methods validate and encode their arguments, so that a search only copies bytes.
 *
 * <pre>{@code
 * SearchOptions options = SearchOptions.DEFAULT.where(field("year").lt(2000)).withPayload();
 * }</pre>
 */
public final class SearchOptions {
    /** A search that is approximate if the collection has a graph index. */
    public static final SearchOptions DEFAULT =
            new SearchOptions(false, 0, Float.NaN, Filter.all(), Vector.DEFAULT_NAME, GetOptions.DEFAULT);

    /** An exhaustive search, which returns the true nearest neighbors. */
    public static final SearchOptions EXACT = DEFAULT.exact();

    private final boolean exact;
    private final int ef;
    private final float scoreLimit;
    private final Filter filter;
    private final byte[] filterBytes;
    private final String vectorName;

    /** The shard key, vector name and payload flag, which a lookup encodes in the same way. */
    private final GetOptions target;

    private SearchOptions(
            boolean exact, int ef, float scoreLimit, Filter filter, String vectorName, GetOptions target) {
        this.exact = exact;
        this.ef = ef;
        this.scoreLimit = scoreLimit;
        this.filter = filter;
        this.filterBytes = SearchFilters.encode(filter);
        this.vectorName = vectorName;
        this.target = target;
    }

    /**
     * Searches only the points that match a condition, and any conditions that these options already have.
     *
     * @throws io.grape.codecs.GrapeException if the filter is invalid, or with {@code MESSAGE_TOO_LARGE} above 64 KiB
     */
    public SearchOptions where(Filter condition) {
        return new SearchOptions(exact, ef, scoreLimit, filter.and(condition), vectorName, target);
    }

    /** Searches a named dense vector instead of the default one. */
    public SearchOptions using(String name) {
        return new SearchOptions(exact, ef, scoreLimit, filter, name, target.withVector(name));
    }

    /** Searches the points of one shard key, as a collection with custom sharding requires. */
    public SearchOptions withShardKey(ShardKey key) {
        return new SearchOptions(exact, ef, scoreLimit, filter, vectorName, target.withShardKey(key));
    }

    /** Requests the hits' payloads. If one Raft group's exceed 512 KiB, the search fails with {@code MESSAGE_TOO_LARGE}. */
    public SearchOptions withPayload() {
        return new SearchOptions(exact, ef, scoreLimit, filter, vectorName, target.withPayload());
    }

    /**
     * Requests an exhaustive search, which is slower on large collections but returns the true nearest neighbors.
     *
     * @return a modified copy of these options
     */
    public SearchOptions exact() {
        return new SearchOptions(true, ef, scoreLimit, filter, vectorName, target);
    }

    /**
     * Sets {@code ef}, the size of the candidate list in a graph search. Higher values improve recall at the cost of
     * latency. An {@linkplain #exact() exact} search that sets it is rejected with {@code INVALID_EF}.
     *
     * @param candidates the list size, or 0 to let the server choose
     * @return a modified copy of these options
     */
    public SearchOptions withEf(int candidates) {
        return new SearchOptions(exact, candidates, scoreLimit, filter, vectorName, target);
    }

    /**
     * Excludes hits that score worse than a threshold.
     *
     * @param threshold the minimum dot product or cosine similarity, or the maximum Euclidean distance; NaN for no
     *     limit
     * @return a modified copy of these options
     */
    public SearchOptions withScoreLimit(float threshold) {
        return new SearchOptions(exact, ef, threshold, filter, vectorName, target);
    }

    /** Returns whether the search is exhaustive. */
    @HotPath
    public boolean isExact() {
        return exact;
    }

    /** Returns the size of the candidate list, or 0 if the server chooses it. */
    @HotPath
    public int ef() {
        return ef;
    }

    /** Returns the threshold, or NaN if there is none. */
    @HotPath
    public float scoreLimit() {
        return scoreLimit;
    }

    /** Returns the name of the searched vector. */
    public String vectorName() {
        return vectorName;
    }

    /** Returns the shard key with its hash, by which the client routes a request, or null if there is none. */
    public @Nullable StoredIds hashedKey() {
        return target.hashedKey();
    }

    /** Writes these options into a message, up to its query vector. Only the client calls this. */
    @HotPath
    public void encode(SearchEncoder search) {
        search.exact(exact ? BooleanType.TRUE : BooleanType.FALSE).ef(ef).scoreLimit(scoreLimit);
        search.withPayload(target.withPayload ? BooleanType.TRUE : BooleanType.FALSE);
        search.putShardKey(target.keyBytes, 0, target.keyBytes.length);
        search.putVectorName(target.vectorName, 0, target.vectorName.length);
        search.putFilter(filterBytes, 0, filterBytes.length);
    }
}
