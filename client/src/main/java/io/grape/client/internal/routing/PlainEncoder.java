package io.grape.client.internal.routing;

import io.grape.client.bulk.PointBatch;
import io.grape.client.callback.GetOptions;
import io.grape.client.callback.IdList;
import io.grape.client.callback.SearchOptions;
import io.grape.codecs.Operation;
import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.BooleanType;
import io.grape.codecs.sbe.DeleteEncoder;
import io.grape.codecs.sbe.GetEncoder;
import io.grape.codecs.sbe.GroupSizeEncodingEncoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.SearchEncoder;
import io.grape.codecs.sbe.UpsertEncoder;
import io.grape.model.Point;
import io.grape.model.PointId;
import io.grape.model.Vector;
import io.grape.model.key.ShardKey;
import io.grape.model.schema.VectorColumn;
import io.grape.model.update.Updates;
import io.grape.platform.HotPath;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the plain messages at the start of a buffer, and returns their lengths.
 *
 * <p>Writes have two sources. The callback and bulk APIs pass primitives, for which nothing is allocated. The collection API
 * passes model objects, which it has checked against its cached schema. Not thread-safe.
 */
final class PlainEncoder {
    private static final ByteOrder ORDER = ByteOrder.LITTLE_ENDIAN;
    private static final VarHandle FLOATS = MethodHandles.byteArrayViewVarHandle(float[].class, ORDER);
    private static final byte[] EMPTY = {};
    private static final GetOptions WITH_VALUES =
            GetOptions.DEFAULT.withVector(Vector.DEFAULT_NAME).withPayload();

    private final ExpandableArrayBuffer buffer;
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final UpsertEncoder upsert = new UpsertEncoder();
    private final DeleteEncoder delete = new DeleteEncoder();
    private final GetEncoder get = new GetEncoder();
    private final SearchEncoder search = new SearchEncoder();

    PlainEncoder(ExpandableArrayBuffer buffer) {
        this.buffer = buffer;
    }

    @HotPath
    int upsert(PointBatch batch, int @Nullable [] positions, boolean isBulk) {
        int count = positions == null ? batch.size() : positions.length;
        upsert.wrapAndApplyHeader(buffer, 0, header)
                .isChecked(BooleanType.FALSE)
                .isBulk(flag(isBulk));
        UpsertEncoder.PointsEncoder entries =
                upsert.dimension(batch.dimension()).pointsCount(count);
        for (int i = 0; i < count; i++) {
            int point = positions == null ? i : positions[i];
            entries.next().id().high(batch.idHigh(point)).low(batch.id(point));
            entries.payloadLength(batch.payloadLength(point)).expectedVersion(batch.expectedVersion(point));
        }
        int vectors = upsert.putShardKey(EMPTY, 0, 0).putVectorName(EMPTY, 0, 0).limit();
        int payloads = putDataLength(vectors, count * batch.dimension() * Float.BYTES);
        int vectorOffset = vectors + Integer.BYTES;
        int payloadBytes = 0;
        for (int i = 0; i < count; i++) {
            int point = positions == null ? i : positions[i];
            payloadBytes += batch.copyPayload(point, buffer, payloads + Integer.BYTES + payloadBytes);
            vectorOffset += batch.copyVector(point, buffer, vectorOffset);
        }
        return putDataLength(payloads, payloadBytes);
    }

    int upsert(@Nullable ShardKey key, VectorColumn vector, List<Point> points, boolean isBulk) {
        int dimension = vector.spec().dimension();
        upsert.wrapAndApplyHeader(buffer, 0, header).isChecked(BooleanType.TRUE).isBulk(flag(isBulk));
        UpsertEncoder.PointsEncoder entries = upsert.dimension(dimension).pointsCount(points.size());
        List<byte[]> payloads = new ArrayList<>(points.size());
        for (Point point : points) {
            payloads.add(Updates.storedForm("point " + point.id(), point.payload()));
            entries.next().id().high(point.id().high()).low(point.id().low());
            entries.payloadLength(payloads.getLast().length).expectedVersion(PointBatch.ANY_VERSION);
        }
        byte[] keyBytes = bytesOf(key);
        int vectors = upsert.putShardKey(keyBytes, 0, keyBytes.length)
                .vectorName(vector.name())
                .limit();
        int payloadsOffset = putDataLength(vectors, points.size() * dimension * Float.BYTES);
        int end = putDataLength(
                payloadsOffset,
                payloads.stream().mapToInt(payload -> payload.length).sum());
        int offset = vectors + Integer.BYTES;
        for (Point point : points) {
            var dense = (Vector.Dense) Objects.requireNonNull(point.vectors().get(vector.name()));
            offset = putFloats(offset, dense.values());
        }
        offset += Integer.BYTES;
        for (byte[] payload : payloads) {
            buffer.putBytes(offset, payload);
            offset += payload.length;
        }
        return end;
    }

    @HotPath
    int delete(long[] ids, long @Nullable [] versions) {
        delete.wrapAndApplyHeader(buffer, 0, header).isChecked(BooleanType.FALSE);
        DeleteEncoder.PointsEncoder entries = delete.pointsCount(ids.length);
        for (int i = 0; i < ids.length; i++) {
            entries.next().expectedVersion(versions == null ? PointBatch.ANY_VERSION : versions[i]);
            entries.id().high(0).low(ids[i]);
        }
        return delete.putShardKey(EMPTY, 0, 0).limit();
    }

    int delete(@Nullable ShardKey key, List<PointId> ids) {
        delete.wrapAndApplyHeader(buffer, 0, header).isChecked(BooleanType.TRUE);
        DeleteEncoder.PointsEncoder entries = delete.pointsCount(ids.size());
        for (PointId id : ids) {
            entries.next().expectedVersion(PointBatch.ANY_VERSION);
            entries.id().high(id.high()).low(id.low());
        }
        byte[] keyBytes = bytesOf(key);
        return delete.putShardKey(keyBytes, 0, keyBytes.length).limit();
    }

    @HotPath
    int get(long[] ids, boolean withValues) {
        GetEncoder.PointsEncoder entries = beginGet(ids.length);
        for (long id : ids) {
            entries.next().id().high(0).low(id);
        }
        (withValues ? WITH_VALUES : GetOptions.DEFAULT).encode(get);
        return get.limit();
    }

    @HotPath
    int get(IdList ids, GetOptions options) {
        GetEncoder.PointsEncoder entries = beginGet(ids.size());
        for (int i = 0; i < ids.size(); i++) {
            entries.next().id().high(ids.idHigh(i)).low(ids.id(i));
        }
        options.encode(get);
        return get.limit();
    }

    @HotPath
    private GetEncoder.PointsEncoder beginGet(int count) {
        get.wrapAndApplyHeader(buffer, 0, header).isChecked(BooleanType.FALSE).maxBytes(0);
        return get.isOnlyVector(BooleanType.FALSE).pointsCount(count);
    }

    @HotPath
    int search(float[] vector, int k, SearchOptions options) {
        search.wrapAndApplyHeader(buffer, 0, header).isChecked(BooleanType.FALSE);
        options.encode(search.k(k));
        putDataLength(search.limit(), vector.length * Float.BYTES);
        return putFloats(search.limit() + Integer.BYTES, vector);
    }

    private static byte[] bytesOf(@Nullable ShardKey key) {
        return key == null ? EMPTY : key.toBytes();
    }

    /** Copies the encoded request with only the points that one group owns, and returns the length of the copy. */
    @HotPath
    int writePoints(RequestView view, MutableDirectBuffer out, int group, int[] owners) {
        int groupHeader = MessageHeaderEncoder.ENCODED_LENGTH
                + buffer.getChar(MessageHeaderEncoder.blockLengthEncodingOffset(), ORDER);
        int entryLength = buffer.getChar(groupHeader + GroupSizeEncodingEncoder.blockLengthEncodingOffset(), ORDER);
        int entries = groupHeader + GroupSizeEncodingEncoder.ENCODED_LENGTH;
        out.putBytes(0, buffer, 0, entries);
        int end = copyOwned(view.pointCount(), entries, out, entries, group, owners, entryLength);
        int points = (end - entries) / entryLength;
        out.putShort(groupHeader + GroupSizeEncodingEncoder.numInGroupEncodingOffset(), (short) points, ORDER);

        int from = entries + view.pointCount() * entryLength;
        if (view.operation() == Operation.UPSERT) {
            int vectorName = from + Integer.BYTES + buffer.getInt(from, ORDER);
            int keyAndNameLength = vectorName + Integer.BYTES + buffer.getInt(vectorName, ORDER) - from;
            out.putBytes(end, buffer, from, keyAndNameLength);
            from += keyAndNameLength;
            int vectors = end + keyAndNameLength + Integer.BYTES;
            end = copyOwned(
                    view.pointCount(),
                    from + Integer.BYTES,
                    out,
                    vectors,
                    group,
                    owners,
                    buffer.getInt(from, ORDER) / view.pointCount());
            out.putInt(vectors - Integer.BYTES, end - vectors, ORDER);
            from += 2 * Integer.BYTES + buffer.getInt(from, ORDER);

            int payloads = end + Integer.BYTES;
            int payloadLengths = entries + UpsertEncoder.PointsEncoder.payloadLengthEncodingOffset();
            end = payloads;
            for (int point = 0, count = view.pointCount(); point < count; point++) {
                int length = buffer.getInt(payloadLengths + point * entryLength, ORDER);
                if (owners[point] == group) {
                    out.putBytes(end, buffer, from, length);
                    end += length;
                }
                from += length;
            }
            out.putInt(payloads - Integer.BYTES, end - payloads, ORDER);
        }
        // Any remaining fields apply to all points.
        out.putBytes(end, buffer, from, view.length() - from);
        return end + view.length() - from;
    }

    /** Copies the group's share of consecutive values, one per point, and returns the end offset in {@code out}. */
    @HotPath
    private int copyOwned(
            int count, int from, MutableDirectBuffer out, int to, int group, int[] owners, int valueLength) {
        for (int point = 0; point < count; point++) {
            if (owners[point] == group) {
                out.putBytes(to, buffer, from + point * valueLength, valueLength);
                to += valueLength;
            }
        }
        return to;
    }

    /** Writes the header of a variable-length field, and returns the offset after its data. */
    @HotPath
    int putDataLength(int offset, int length) {
        buffer.putInt(offset, length, ORDER);
        return offset + Integer.BYTES + length;
    }

    @HotPath
    private int putFloats(int offset, float[] values) {
        int end = offset + values.length * Float.BYTES;
        buffer.checkLimit(end);
        byte[] bytes = buffer.byteArray();
        for (int i = 0; i < values.length; i++) {
            FLOATS.set(bytes, offset + i * Float.BYTES, values[i]);
        }
        return end;
    }

    static BooleanType flag(boolean value) {
        return value ? BooleanType.TRUE : BooleanType.FALSE;
    }
}
