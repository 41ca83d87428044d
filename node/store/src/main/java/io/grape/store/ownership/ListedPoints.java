package io.grape.store.ownership;

import io.grape.codecs.RequestView;
import io.grape.model.PointId;
import io.grape.model.key.KeyedId;
import io.grape.model.key.ShardKey;
import io.grape.model.key.StoredIds;
import io.grape.model.rules.ValueRules;
import io.grape.platform.HotPath;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A flyweight that translates the ids of an {@code Upsert}, {@code Delete} or {@code Get} to stored ids. The two differ
 * only under a shard key, and only then does this class allocate. Not thread-safe.
 */
public final class ListedPoints {
    private static final PointId[] NO_IDS = {};

    private RequestView request = new RequestView();
    private @Nullable StoredIds key;
    /** Filled on demand, because a UUID must be hashed. */
    private @Nullable PointId[] storedIds = NO_IDS;

    /**
     * Points this flyweight at a request, and returns it.
     *
     * @throws io.grape.codecs.GrapeException if the shard key is malformed
     */
    @HotPath
    public ListedPoints wrap(RequestView listing) {
        return wrap(listing, listing.hasShardKey() ? readKey(listing) : null);
    }

    /** Like {@link #wrap(RequestView)}, given the request's decoded shard key. */
    public ListedPoints wrap(RequestView listing, @Nullable StoredIds shardKey) {
        request = listing;
        key = shardKey;
        storedIds = shardKey == null ? NO_IDS : new PointId[count()];
        return this;
    }

    /** Like {@link #wrap}, for a request that has not entered the log, whose shard key must also meet the rules. */
    @HotPath
    public ListedPoints wrapChecked(RequestView listing) {
        wrap(listing);
        if (key != null) {
            ValueRules.check(key.key());
        }
        return this;
    }

    private static StoredIds readKey(RequestView listing) {
        byte[] encoded = listing.shardKey();
        return new StoredIds(ShardKey.fromBytes(encoded, 0, encoded.length));
    }

    /** Returns the number of points. */
    @HotPath
    public int count() {
        return request.pointCount();
    }

    /** Returns the shard key of all points, or null. */
    public @Nullable StoredIds key() {
        return key;
    }

    /** Returns the upper 64 bits of a point's stored id. */
    @HotPath
    public long idHigh(int point) {
        return key == null ? request.idHigh(point) : storedId(key, point).high();
    }

    /** Returns the lower 64 bits of a point's stored id. */
    @HotPath
    public long idLow(int point) {
        return key == null ? request.idLow(point) : storedId(key, point).low();
    }

    /** Returns the shard of a point. */
    @HotPath
    public int shard(int point, OwnedShards shards) {
        int representative = key == null ? point : 0;
        return shards.shardOf(request.collectionId(), idHigh(representative), idLow(representative));
    }

    /** Returns the key and the application's id of a point. The request must have a key. */
    public KeyedId keyedId(int point) {
        return new KeyedId(Objects.requireNonNull(key).key(), new PointId(request.idHigh(point), request.idLow(point)));
    }

    private PointId storedId(StoredIds ids, int point) {
        PointId stored = storedIds[point];
        if (stored == null) {
            stored = ids.of(keyedId(point).id());
            storedIds[point] = stored;
        }
        return stored;
    }
}
