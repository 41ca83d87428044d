package io.grape.client.callback;

import io.grape.codecs.sbe.BooleanType;
import io.grape.codecs.sbe.GetEncoder;
import io.grape.model.Vector;
import io.grape.model.key.ShardKey;
import io.grape.model.key.StoredIds;
import io.grape.model.rules.ValueRules;
import io.grape.platform.HotPath;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** Optional lookup parameters. Instances are immutable and can be shared; each method returns a modified copy. */
public final class GetOptions {
    /** A lookup that returns only ids and versions. */
    public static final GetOptions DEFAULT = new GetOptions(false, false, new byte[0], null);

    final boolean withPayload;
    final byte[] vectorName;
    final byte[] keyBytes;
    private final boolean withVector;
    private final @Nullable StoredIds key;

    private GetOptions(boolean withPayload, boolean withVector, byte[] vectorName, @Nullable StoredIds key) {
        this.withPayload = withPayload;
        this.withVector = withVector;
        this.vectorName = vectorName;
        this.key = key;
        this.keyBytes = key == null ? new byte[0] : key.key().toBytes();
    }

    /** Requests each point's payload. */
    public GetOptions withPayload() {
        return new GetOptions(true, withVector, vectorName, key);
    }

    /** Requests one dense vector of each point. The default vector is named {@link Vector#DEFAULT_NAME}. */
    public GetOptions withVector(String name) {
        return new GetOptions(withPayload, true, name.getBytes(StandardCharsets.UTF_8), key);
    }

    /** Reads the points of one shard key, as a collection with custom sharding requires. */
    public GetOptions withShardKey(ShardKey shardKey) {
        return new GetOptions(withPayload, withVector, vectorName, new StoredIds(ValueRules.check(shardKey)));
    }

    /** Returns the shard key with its hash, by which the client routes a request, or null if there is none. */
    public @Nullable StoredIds hashedKey() {
        return key;
    }

    /** Completes a message whose ids have been written. Only the client calls this. */
    @HotPath
    public void encode(GetEncoder get) {
        get.withPayload(withPayload ? BooleanType.TRUE : BooleanType.FALSE);
        get.withVectors(withVector ? BooleanType.TRUE : BooleanType.FALSE);
        get.putShardKey(keyBytes, 0, keyBytes.length).putVectorName(vectorName, 0, vectorName.length);
    }
}
