package io.grape.client.internal.routing;

import io.grape.client.bulk.PointBatch;
import io.grape.client.collection.CollectionInfo;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.ModelException;
import io.grape.model.Payloads;
import io.grape.model.Point;
import io.grape.model.PointId;
import io.grape.model.Vector;
import io.grape.model.log.UpdateBatches;
import io.grape.model.rules.ValueRules;
import io.grape.model.update.Update;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.IntToLongFunction;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A plain upsert or delete that must be atomic, but has more points than its message can list. It is sent as one
 * {@code Update}.
 *
 * @param divided the same write as plain messages, for use if the update exceeds a log entry or the cluster gains a group meanwhile
 */
record WholeBatch(CollectionInfo collection, List<PointId> ids, List<Update> updates, List<Write.Part> divided)
        implements Write {

    /** Returns whether a plain write of the given encoded size must not be divided. */
    static boolean isRequired(Splitter splitter, long bytes) {
        return splitter.hasOneGroup() && bytes <= splitter.router().maxEntryBytes();
    }

    /**
     * Returns operations with the effect of a plain write. Its conditions refer to the state before the batch, so each
     * goes to the first occurrence of its id.
     *
     * @param operationAt gives the unconditional operation on the points at some positions
     */
    static List<Update> toUpdates(
            List<PointId> ids, IntToLongFunction versionAt, Function<List<Integer>, Update> operationAt) {
        Map<PointId, Long> conditions = new HashMap<>();
        for (int position = 0; position < ids.size(); position++) {
            long version = versionAt.applyAsLong(position);
            if (version != PointBatch.ANY_VERSION) {
                Long other = conditions.put(ids.get(position), version);
                // No point has version 0, which in an Update would mean that it is absent.
                if (version == 0 || (other != null && other.longValue() != version)) {
                    throw new GrapeException(
                            ErrorCode.VERSION_MISMATCH,
                            "point " + ids.get(position) + " cannot have version " + version
                                    + (other == null ? "" : " and version " + other)
                                    + "; read the point again and use its current version");
                }
            }
        }
        List<Update> result = new ArrayList<>();
        List<Integer> unconditional = new ArrayList<>();
        for (int position = 0; position < ids.size(); position++) {
            Long version = conditions.remove(ids.get(position));
            if (version == null) {
                unconditional.add(position);
            } else {
                long expected = version.longValue() == PointBatch.ABSENT_VERSION ? 0 : version.longValue();
                result.add(operationAt.apply(List.of(position)).ifVersion(expected));
            }
        }
        if (!unconditional.isEmpty()) {
            result.add(operationAt.apply(unconditional));
        }
        return result;
    }

    /** Decodes a point of a batch, with the checks that a leader makes on a plain upsert. */
    static Point pointAt(PointBatch batch, int position) {
        PointId id = new PointId(batch.idHigh(position), batch.id(position));
        float[] vector = new float[batch.dimension()];
        byte[] components = new byte[vector.length * Float.BYTES];
        batch.copyVector(position, new UnsafeBuffer(components), 0);
        ByteBuffer.wrap(components)
                .order(ByteOrder.LITTLE_ENDIAN)
                .asFloatBuffer()
                .get(vector);
        byte[] payload = new byte[batch.payloadLength(position)];
        try {
            if (payload.length > 0) {
                batch.copyPayload(position, new UnsafeBuffer(payload), 0);
                Payloads.checkText(payload);
            }
            return new Point(
                    id, Map.of(Vector.DEFAULT_NAME, ValueRules.check(Vector.dense(vector))), Payloads.parse(payload));
        } catch (ModelException invalid) {
            throw invalid.withMessage("point " + id + ": " + invalid.getMessage());
        }
    }

    @Override
    public List<Part> split(Splitter splitter) {
        long bytes = UpdateBatches.sizeWithin(updates, splitter.entryBytes());
        if (!splitter.hasOneGroup() || bytes > splitter.entryBytes()) {
            return divided.stream()
                    .flatMap(part -> part.contents().split(splitter).stream())
                    .toList();
        }
        Splitter.Slice all = splitter.byOwner(collection.id(), ids).getFirst();
        ClientRequest request = splitter.router().request().update(collection, all.shards(), updates, (int) bytes);
        return List.of(new Part(request.toGroup(all.groupId()), all.shards(), this));
    }
}
