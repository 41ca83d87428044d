package io.grape.ingest.remote;

import io.grape.mapping.MappingException;
import io.grape.model.ModelException;
import io.grape.model.Point;
import io.grape.model.key.ShardKey;
import io.grape.model.rules.ValueRules;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A point of another database.
 *
 * @param cursor position from which a scan continues with the next point
 * @param shardKey its shard key, or null
 * @param point the point, or null if Grape cannot represent it
 * @param rejection the reason for that, or an empty string
 */
public record RemotePoint(
        String cursor,
        @Nullable ShardKey shardKey,
        @Nullable Point point,
        String rejection) {
    /** Runs a decoder, whose failure rejects only this point. */
    static RemotePoint decode(String cursor, @Nullable ShardKey shardKey, String id, Supplier<Point> decoder) {
        try {
            return new RemotePoint(cursor, shardKey, ValueRules.check(decoder.get()), "");
        } catch (ModelException | MappingException invalid) {
            return new RemotePoint(cursor, shardKey, null, "id '" + id + "': " + invalid.getMessage());
        }
    }
}
