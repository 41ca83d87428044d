package io.grape.ingest.remote;

import io.grape.model.key.ShardKey;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The response to a scroll. Offsets are ids as text, because the source can have an id that Grape rejects.
 *
 * @param points the points in id order
 * @param nextOffset the first id of the next page, or empty after the last page
 * @param bytes length of the response
 */
record QdrantPage(List<RemotePoint> points, String nextOffset, long bytes) {
    /** Returns the part of a cursor that precedes the id. It ends with the cursor's only space. */
    static String cursorPrefix(@Nullable ShardKey key) {
        return key == null ? " " : HexFormat.of().formatHex(key.toBytes()) + " ";
    }

    static boolean isUuid(String id) {
        return id.contains("-");
    }
}
