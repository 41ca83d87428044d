package io.grape.client.internal.call;

import io.grape.client.collection.CollectionInfo;
import io.grape.client.internal.routing.ClientRequest;
import io.grape.client.internal.routing.RequestRouter;
import io.grape.client.internal.routing.Splitter;
import io.grape.codecs.GrapeException;
import io.grape.codecs.MessageLimits;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.Payloads;
import io.grape.model.Point;
import io.grape.model.PointId;
import io.grape.model.key.ShardKey;
import io.grape.model.schema.VectorColumn;
import io.grape.model.schema.VectorSpec;
import io.grape.model.update.Update;
import io.grape.model.update.Updates;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the message family of a write, from its operations and the cached schema; see docs/design/transport.md#message-families.
 *
 * <p>A write is plain if it is one upsert or delete by id, concerns at most one dense vector and one shard key, and fits the
 * limits of its message. Every other write is general. That includes every write that does not fit the schema, so the family
 * never determines an error.
 */
public record MessageChoice(RequestRouter router, CollectionInfo collection) {
    private static final int MAX_OPERATION_BYTES = MessageLimits.MAX_ENTRY_BYTES - Splitter.ENVELOPE_BYTES;
    private static final int MAX_PAYLOAD_BYTES = MessageLimits.PART_BYTES + Splitter.ENVELOPE_BYTES;
    /** As many as a part of a divided write can hold, at two bytes each. */
    private static final int MAX_PAYLOAD_VALUES = MAX_PAYLOAD_BYTES / 2;

    /** Encodes one part of a write, whose operations fit the schema and take {@code bytes} in an {@code Update}. */
    ClientRequest write(List<Update> operations, BitSet shards, long bytes) {
        ClientRequest plain = plainWrite(operations, bytes);
        return plain != null ? plain : generalWrite(operations, shards, bytes);
    }

    /**
     * Encodes all operations, which take at most {@code bytes}, as one {@code Update}.
     *
     * @throws GrapeException if a payload is invalid, or with {@code MESSAGE_TOO_LARGE} if they exceed a log entry
     */
    public ClientRequest generalWrite(List<Update> operations, BitSet shards, long bytes) {
        operations.forEach(Updates::checkPayloads);
        if (bytes > MAX_OPERATION_BYTES) {
            List<PointId> ids = Updates.ids(operations.getFirst());
            throw new GrapeException(
                    ErrorCode.MESSAGE_TOO_LARGE,
                    "the operation " + (ids.isEmpty() ? "by filter" : "on point " + ids.getFirst()) + " is " + bytes
                            + " bytes long, but the maximum is " + MAX_OPERATION_BYTES
                            + "; make its vectors, payload or filter smaller");
        }
        return router.request().update(collection, shards, operations, (int) bytes);
    }

    private @Nullable ClientRequest plainWrite(List<Update> operations, long bytes) {
        Update operation = operations.getFirst();
        List<PointId> ids = Updates.ids(operation);
        if (!router.allowsPlainMessages()
                || operations.size() > 1
                || ids.isEmpty()
                || ids.size() > router.maxWritePoints()) {
            return null;
        }
        ShardKey key = Updates.onlyShardKey(operation);
        ClientRequest request = switch (Updates.unkeyed(operation)) {
            case Update.Delete delete -> router.request().delete(collection, key, ids);
            case Update.Upsert upsert
            when bytes <= MAX_PAYLOAD_BYTES || hasSimplePayloads(upsert) -> upsert(upsert, key);
            default -> null;
        };
        return request != null && request.view().length() <= router.maxEntryBytes() ? request : null;
    }

    private @Nullable ClientRequest upsert(Update.Upsert upsert, @Nullable ShardKey key) {
        List<Point> points = upsert.points();
        Set<String> names = points.getFirst().vectors().keySet();
        VectorColumn vector = onlyDenseVector(names);
        boolean isUnconditional =
                upsert.mode() == Update.Mode.UPSERT && upsert.condition().isAll();
        boolean isUniform =
                points.stream().allMatch(point -> point.vectors().keySet().equals(names));
        // An Update stores only the last value of a repeated id.
        boolean hasDistinctIds = new HashSet<>(Updates.ids(upsert)).size() == points.size();
        return vector != null && isUnconditional && isUniform && hasDistinctIds
                ? router.request().upsert(collection, key, vector, points)
                : null;
    }

    /** The leader parses a plain message on its ingress thread, which large or intricate payloads occupy for too long. */
    private static boolean hasSimplePayloads(Update.Upsert upsert) {
        long values = 0;
        for (Point point : upsert.points()) {
            values += Payloads.countValues(point.payload());
            if (values > MAX_PAYLOAD_VALUES || Payloads.size(point.payload()) > MAX_PAYLOAD_BYTES) {
                return false;
            }
        }
        return true;
    }

    /** Returns the vector if there is one name and it is that of a dense vector, or else null. */
    private @Nullable VectorColumn onlyDenseVector(Collection<String> names) {
        VectorColumn vector = names.size() == 1
                ? collection.schema().findColumn(names.iterator().next())
                : null;
        return vector != null && vector.spec().kind() == VectorSpec.Kind.DENSE ? vector : null;
    }
}
