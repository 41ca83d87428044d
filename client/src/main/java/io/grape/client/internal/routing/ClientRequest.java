package io.grape.client.internal.routing;

import io.grape.client.bulk.EncodedRow;
import io.grape.client.bulk.PointBatch;
import io.grape.client.callback.SearchOptions;
import io.grape.client.collection.CollectionInfo;
import io.grape.client.collection.Consistency;
import io.grape.client.collection.Position;
import io.grape.client.internal.session.RequestFields;
import io.grape.client.internal.session.RequestSlot;
import io.grape.codecs.Operation;
import io.grape.codecs.PublishRequest;
import io.grape.codecs.RequestField;
import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.AlterCollectionEncoder;
import io.grape.codecs.sbe.BooleanType;
import io.grape.codecs.sbe.ChangeNodeEncoder;
import io.grape.codecs.sbe.ChangePinEncoder;
import io.grape.codecs.sbe.ChangePlacementEncoder;
import io.grape.codecs.sbe.CompactCollectionEncoder;
import io.grape.codecs.sbe.CreateCollectionEncoder;
import io.grape.codecs.sbe.DeleteEncoder;
import io.grape.codecs.sbe.DropCollectionEncoder;
import io.grape.codecs.sbe.ExportPinnedRowsEncoder;
import io.grape.codecs.sbe.ExportRowsEncoder;
import io.grape.codecs.sbe.GetEncoder;
import io.grape.codecs.sbe.GroupSizeEncodingEncoder;
import io.grape.codecs.sbe.ImportRowsEncoder;
import io.grape.codecs.sbe.JoinClusterEncoder;
import io.grape.codecs.sbe.ListCollectionsEncoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.MoveShardEncoder;
import io.grape.codecs.sbe.NamedDeleteEncoder;
import io.grape.codecs.sbe.NamedGetEncoder;
import io.grape.codecs.sbe.NamedSearchEncoder;
import io.grape.codecs.sbe.NamedUpsertEncoder;
import io.grape.codecs.sbe.PinAction;
import io.grape.codecs.sbe.PlacementOperation;
import io.grape.codecs.sbe.PlacementQueryEncoder;
import io.grape.codecs.sbe.PublishCollectionEncoder;
import io.grape.codecs.sbe.QueryEncoder;
import io.grape.codecs.sbe.ReadChangesEncoder;
import io.grape.codecs.sbe.RebalanceOperation;
import io.grape.codecs.sbe.RebalanceRequestEncoder;
import io.grape.codecs.sbe.RebuildCollectionEncoder;
import io.grape.codecs.sbe.RenameCollectionEncoder;
import io.grape.codecs.sbe.SearchEncoder;
import io.grape.codecs.sbe.StatusEncoder;
import io.grape.codecs.sbe.UpdateAliasesEncoder;
import io.grape.codecs.sbe.UpdateEncoder;
import io.grape.codecs.sbe.UpsertEncoder;
import io.grape.model.Point;
import io.grape.model.PointId;
import io.grape.model.Vector;
import io.grape.model.json.CatalogCodec;
import io.grape.model.json.SchemaCodec;
import io.grape.model.json.Trees;
import io.grape.model.log.UpdateBatches;
import io.grape.model.query.QueryRequest;
import io.grape.model.schema.AliasAction;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.SchemaChange;
import io.grape.model.update.Update;
import io.grape.model.update.Updates;
import io.grape.platform.HotPath;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * An encoded request and its routing arguments. Every API builds its requests here, so each operation is
 * encoded in one method.
 *
 * <p>Obtain an instance from {@link RequestRouter#request}, call one operation method and pass the result to the
 * router, which recycles it. The request is encoded as if there were only one group; {@link #writeTo} derives each
 * group's part. The polling thread fills in the session and deduplication fields. Not thread-safe.
 */
public final class ClientRequest {
    /** The {@link #groupId} of a request that is routed by its descriptor. */
    static final int NO_GROUP = Integer.MIN_VALUE;

    private static final ByteOrder ORDER = ByteOrder.LITTLE_ENDIAN;
    private static final VarHandle FLOATS = MethodHandles.byteArrayViewVarHandle(float[].class, ORDER);

    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer(1024);
    private final RequestView view = new RequestView();
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final UpsertEncoder upsert = new UpsertEncoder();
    private final DeleteEncoder delete = new DeleteEncoder();
    private final GetEncoder get = new GetEncoder();
    private final SearchEncoder search = new SearchEncoder();

    private boolean isBulk;
    private boolean isContinuation;
    private @Nullable CollectionInfo collection;
    private @Nullable BitSet readShards;
    private Consistency consistency = Consistency.LINEARIZABLE;
    private int target;
    private int groupId;

    /** Sets whether the next write is exempt from indexing back-pressure. */
    ClientRequest bulk(boolean value) {
        isBulk = value;
        return this;
    }

    /** Sets whether the encoded read is a later stage of a query, which overload delays but does not reject. */
    public ClientRequest continuation(boolean value) {
        isContinuation = value;
        return this;
    }

    boolean isContinuation() {
        return isContinuation;
    }

    /** Encodes the points of a batch at the given positions, or all of them if that is null. */
    @HotPath
    public ClientRequest upsert(CollectionInfo collection, PointBatch batch, int @Nullable [] positions) {
        int count = positions == null ? batch.size() : positions.length;
        upsert.wrapAndApplyHeader(buffer, 0, header)
                .dimension(batch.dimension())
                .isBulk(flag(isBulk));
        UpsertEncoder.PointsEncoder points = upsert.pointsCount(count);
        int vectors = upsert.limit() + count * UpsertEncoder.PointsEncoder.sbeBlockLength();
        int payloads = putDataLength(vectors, count * batch.dimension() * Float.BYTES);
        int vectorOffset = vectors + Integer.BYTES;
        int payloadBytes = 0;
        for (int i = 0; i < count; i++) {
            int point = positions == null ? i : positions[i];
            points.next().id().high(batch.idHigh(point)).low(batch.id(point));
            points.payloadLength(batch.payloadLength(point)).expectedVersion(batch.expectedVersion(point));
            payloadBytes += batch.copyPayload(point, buffer, payloads + Integer.BYTES + payloadBytes);
            vectorOffset += batch.copyVector(point, buffer, vectorOffset);
        }
        return finishEncoding(putDataLength(payloads, payloadBytes)).inCollection(collection);
    }

    /** Encodes points whose only vector is the dense default vector. */
    public ClientRequest namedUpsert(CollectionInfo collection, List<Point> points) {
        var encoder = new NamedUpsertEncoder().wrapAndApplyHeader(buffer, 0, header);
        encoder.dimension(collection.dimension()).isBulk(flag(isBulk));
        NamedUpsertEncoder.PointsEncoder entries = encoder.pointsCount(points.size());
        int vectors = encoder.limit() + points.size() * NamedUpsertEncoder.PointsEncoder.sbeBlockLength();
        int payloads = putDataLength(vectors, points.size() * collection.dimension() * Float.BYTES);
        int vectorOffset = vectors + Integer.BYTES;
        int payloadBytes = 0;
        for (Point point : points) {
            byte[] payload = Updates.storedForm("point " + point.id(), point.payload());
            entries.next().id().high(point.id().high()).low(point.id().low());
            entries.payloadLength(payload.length).expectedVersion(PointBatch.ANY_VERSION);
            buffer.putBytes(payloads + Integer.BYTES + payloadBytes, payload);
            payloadBytes += payload.length;
            var vector = (Vector.Dense) Objects.requireNonNull(point.vectors().get(Vector.DEFAULT_NAME));
            vectorOffset = putFloats(vectorOffset, vector.values());
        }
        return finishEncoding(putDataLength(payloads, payloadBytes)).inCollection(collection);
    }

    /** Encodes a delete, which is unconditional if {@code versions} is null. */
    @HotPath
    public ClientRequest delete(CollectionInfo collection, long[] ids, long @Nullable [] versions) {
        DeleteEncoder.PointsEncoder points =
                delete.wrapAndApplyHeader(buffer, 0, header).pointsCount(ids.length);
        for (int i = 0; i < ids.length; i++) {
            points.next().expectedVersion(versions == null ? PointBatch.ANY_VERSION : versions[i]);
            points.id().high(0).low(ids[i]);
        }
        return finishEncoding(delete.limit()).inCollection(collection);
    }

    public ClientRequest namedDelete(CollectionInfo collection, List<PointId> ids) {
        var encoder = new NamedDeleteEncoder().wrapAndApplyHeader(buffer, 0, header);
        NamedDeleteEncoder.PointsEncoder points = encoder.pointsCount(ids.size());
        for (PointId id : ids) {
            points.next().expectedVersion(PointBatch.ANY_VERSION);
            points.id().high(id.high()).low(id.low());
        }
        return finishEncoding(encoder.limit()).inCollection(collection);
    }

    /** Encodes operations that take at most {@code maxBytes}. */
    public ClientRequest update(CollectionInfo collection, BitSet shards, List<Update> operations, int maxBytes) {
        long vectorPoints = operations.stream()
                .flatMap(operation -> Updates.points(operation).stream())
                .filter(point -> !point.vectors().isEmpty())
                .count();
        byte[] bits = shards.toByteArray();
        var encoder = new UpdateEncoder().wrapAndApplyHeader(buffer, 0, header);
        encoder.storageLimit(0).isDiskLimit(BooleanType.FALSE).vectorPoints(isBulk ? 0 : (int) vectorPoints);
        int body = encoder.putShards(bits, 0, bits.length).limit() + Integer.BYTES;
        buffer.checkLimit(body + maxBytes);
        int length = UpdateBatches.write(operations, buffer, body);
        return finishEncoding(putDataLength(encoder.limit(), length)).inCollection(collection);
    }

    @HotPath
    public ClientRequest get(CollectionInfo collection, long[] ids, boolean withVectors) {
        get.wrapAndApplyHeader(buffer, 0, header).withVectors(flag(withVectors));
        GetEncoder.PointsEncoder points = get.pointsCount(ids.length);
        for (int i = 0; i < ids.length; i++) {
            points.next().id().high(0).low(ids[i]);
        }
        return finishEncoding(get.limit()).inCollection(collection);
    }

    public ClientRequest namedGet(
            CollectionInfo collection, Set<PointId> ids, boolean withPayload, boolean withVector) {
        var encoder = new NamedGetEncoder().wrapAndApplyHeader(buffer, 0, header);
        encoder.withPayload(flag(withPayload)).withVectors(flag(withVector));
        NamedGetEncoder.PointsEncoder points = encoder.pointsCount(ids.size());
        ids.forEach(id -> points.next().id().high(id.high()).low(id.low()));
        return finishEncoding(encoder.limit()).inCollection(collection);
    }

    @HotPath
    public ClientRequest search(CollectionInfo collection, float[] query, int k, SearchOptions options) {

        search.wrapAndApplyHeader(buffer, 0, header)
                .k(k)
                .exact(flag(options.isExact()))
                .ef(options.ef())
                .scoreLimit(options.scoreLimit());
        return finishEncoding(putQuery(search.limit(), query, collection)).inCollection(collection);
    }

    public ClientRequest namedSearch(
            CollectionInfo collection, float[] query, QueryRequest options, boolean withPayload) {
        var encoder = new NamedSearchEncoder().wrapAndApplyHeader(buffer, 0, header);
        encoder.k(options.limit()).exact(flag(options.exact())).ef(options.exact() ? 0 : options.ef());
        encoder.scoreLimit(Float.NaN).withPayload(flag(withPayload));
        return finishEncoding(putQuery(encoder.limit(), query, collection)).inCollection(collection);
    }

    public ClientRequest query(CollectionInfo collection, byte[] stages) {
        var encoder = new QueryEncoder().wrapAndApplyHeader(buffer, 0, header);
        encoder.putBody(stages, 0, stages.length);
        return finishEncoding(encoder.limit()).inCollection(collection);
    }

    public ClientRequest readChanges(Position from, int pageBytes) {
        var encoder = new ReadChangesEncoder().wrapAndApplyHeader(buffer, 0, header);
        encoder.fromIndex(from.index()).maxBytes(pageBytes);
        return finishEncoding(encoder.limit()).toGroup(from.groupId()).toNode(RequestSlot.ANY_NODE);
    }

    public ClientRequest exportRows(CollectionInfo collection, ExportRange range) {
        var encoder = new ExportRowsEncoder().wrapAndApplyHeader(buffer, 0, header);
        encoder.from().high(range.from().high()).low(range.from().low());
        encoder.until().high(range.until().high()).low(range.until().low());
        encoder.pageBytes(range.pageBytes()).withRows(flag(range.withRows()));
        return finishEncoding(encoder.limit()).inCollection(collection);
    }

    /** @param omittedShards bitmap of the pinned shards to leave out */
    public ClientRequest exportPinnedRows(
            CollectionInfo collection, ExportRange range, long pinId, long pinIndex, byte[] omittedShards) {
        var encoder = new ExportPinnedRowsEncoder().wrapAndApplyHeader(buffer, 0, header);
        encoder.from().high(range.from().high()).low(range.from().low());
        encoder.until().high(range.until().high()).low(range.until().low());
        encoder.pageBytes(range.pageBytes()).withRows(flag(range.withRows()));
        encoder.pinId(pinId).pinIndex(pinIndex).putOmittedShards(omittedShards, 0, omittedShards.length);
        return finishEncoding(encoder.limit()).inCollection(collection);
    }

    public ClientRequest changePin(long pinId, PinAction action) {
        var encoder = new ChangePinEncoder().wrapAndApplyHeader(buffer, 0, header);
        return finishEncoding(encoder.pinId(pinId).action(action).limit());
    }

    public ClientRequest importRows(CollectionInfo collection, List<EncodedRow> rows) {
        byte[] bytes = EncodedRow.join(rows);
        var encoder = new ImportRowsEncoder().wrapAndApplyHeader(buffer, 0, header);
        encoder.rowCount(rows.size()).putRows(bytes, 0, bytes.length);
        return finishEncoding(encoder.limit()).inCollection(collection);
    }

    public ClientRequest createCollection(String name, CollectionSchema schema, boolean mustBeNew) {
        var encoder = new CreateCollectionEncoder().wrapAndApplyHeader(buffer, 0, header);
        encoder.mustBeNew(flag(mustBeNew)).name(name).schema(CatalogCodec.encodeSchema(schema));
        return finishEncoding(encoder.limit());
    }

    public ClientRequest alterCollection(CollectionInfo collection, List<SchemaChange> changes) {
        var encoder = new AlterCollectionEncoder().wrapAndApplyHeader(buffer, 0, header);
        return finishEncoding(
                        encoder.changes(CatalogCodec.encodeChanges(changes)).limit())
                .inCollection(collection);
    }

    public ClientRequest updateAliases(List<AliasAction> actions) {
        var encoder = new UpdateAliasesEncoder().wrapAndApplyHeader(buffer, 0, header);
        return finishEncoding(encoder.actions(Trees.toJson(SchemaCodec.encodeAliasActions(actions)))
                .limit());
    }

    public ClientRequest dropCollection(CollectionInfo collection) {
        var encoder = new DropCollectionEncoder().wrapAndApplyHeader(buffer, 0, header);
        return finishEncoding(encoder.limit()).inCollection(collection);
    }

    public ClientRequest renameCollection(CollectionInfo collection, String name) {
        var encoder = new RenameCollectionEncoder().wrapAndApplyHeader(buffer, 0, header);
        encoder.name(Objects.requireNonNull(name, "name"));
        return finishEncoding(encoder.limit()).inCollection(collection);
    }

    public ClientRequest publishCollection(CollectionInfo collection, PublishRequest request) {
        var encoder = new PublishCollectionEncoder().wrapAndApplyHeader(buffer, 0, header);
        encoder.mayReplace(request.mayReplace() ? BooleanType.TRUE : BooleanType.FALSE);
        var entries = encoder.aliasesCount(request.aliases().size());
        request.aliases().forEach(alias -> entries.next().alias(alias));
        return finishEncoding(encoder.name(request.name()).limit()).inCollection(collection);
    }

    /** Encodes a request for the collection with the given name or alias, or for all if it is empty. */
    public ClientRequest listCollections(String name) {
        var encoder = new ListCollectionsEncoder().wrapAndApplyHeader(buffer, 0, header);
        return finishEncoding(encoder.name(name).limit());
    }

    public ClientRequest compact(CollectionInfo collection, long requestId, long afterIndex) {
        var encoder = new CompactCollectionEncoder().wrapAndApplyHeader(buffer, 0, header);
        encoder.requestId(requestId).afterIndex(afterIndex);
        return finishEncoding(encoder.limit()).inCollection(collection);
    }

    public ClientRequest rebuild(CollectionInfo collection, long requestId, long afterIndex) {
        var encoder = new RebuildCollectionEncoder().wrapAndApplyHeader(buffer, 0, header);
        encoder.requestId(requestId).afterIndex(afterIndex);
        return finishEncoding(encoder.limit()).inCollection(collection);
    }

    public ClientRequest status(int group) {
        var encoder = new StatusEncoder().wrapAndApplyHeader(buffer, 0, header);
        return finishEncoding(encoder.limit()).toGroup(group);
    }

    /** Encodes a request to add a node, or to remove it if the endpoint is empty. */
    public ClientRequest changeNode(int nodeId, String endpoint, boolean isForced) {
        var encoder = new ChangeNodeEncoder().wrapAndApplyHeader(buffer, 0, header);
        encoder.nodeId(nodeId).isForced(flag(isForced)).endpoint(endpoint);
        return finishEncoding(encoder.limit());
    }

    public ClientRequest moveShard(int shard, int destination) {
        var encoder = new MoveShardEncoder().wrapAndApplyHeader(buffer, 0, header);
        return finishEncoding(encoder.shard(shard).destination(destination).limit());
    }

    public ClientRequest rebalance(RebalanceOperation action) {
        var encoder = new RebalanceRequestEncoder().wrapAndApplyHeader(buffer, 0, header);
        return finishEncoding(encoder.operation(action).limit());
    }

    public ClientRequest changePlacement(PlacementOperation action, int group, int fromNodeId, int toNodeId) {
        var encoder = new ChangePlacementEncoder().wrapAndApplyHeader(buffer, 0, header);
        encoder.operation(action).groupId(group).fromNodeId(fromNodeId).toNodeId(toNodeId);
        return finishEncoding(encoder.limit());
    }

    public ClientRequest joinCluster(String endpoint, String zone, double weight, int featureVersion) {
        var encoder = new JoinClusterEncoder().wrapAndApplyHeader(buffer, 0, header);
        encoder.weight(weight).featureVersion(featureVersion).endpoint(endpoint).zone(zone);
        return finishEncoding(encoder.limit());
    }

    public ClientRequest placementQuery() {
        var encoder = new PlacementQueryEncoder().wrapAndApplyHeader(buffer, 0, header);
        return finishEncoding(encoder.limit());
    }

    /** Restores a write from its frame. */
    ClientRequest restore(DirectBuffer frame) {
        buffer.putBytes(0, frame, 0, frame.capacity());
        return finishEncoding(frame.capacity());
    }

    /** Copies the points at the given ascending positions of an encoded upsert or delete. */
    ClientRequest partOf(ClientRequest whole, int[] positions) {
        int selected = 1;
        int[] marks = new int[whole.view.pointCount()];
        Arrays.stream(positions).forEach(position -> marks[position] = selected);
        return finishEncoding(whole.writePoints(buffer, selected, marks));
    }

    /** Makes the groups check that the collection still has the name, if the message can carry it. */
    @HotPath
    public ClientRequest withNameHash(long nameHash) {
        RequestFields.putLong(buffer, RequestField.NAME_HASH, nameHash);
        return this;
    }

    /** Sets a read's consistency level, and its node unless that is {@link RequestSlot#ANY_NODE}. */
    @HotPath
    public ClientRequest readAt(Consistency level, int node) {
        withConsistency(level);
        return node == RequestSlot.ANY_NODE ? this : toNode(node);
    }

    /**
     * Sets a read's consistency level. Linearizable reads of points are spread over the replicas. Other linearizable
     * requests go to the leader, because successive calls depend on the state of one replica, such as its indexing backlog.
     */
    @HotPath
    public ClientRequest withConsistency(Consistency level) {
        consistency = Objects.requireNonNull(level, "consistency");
        if (view.has(RequestField.CONSISTENCY)) {
            short value = encode(level).value();
            buffer.putByte(operation().offsetOf(RequestField.CONSISTENCY), (byte) value);
        }
        if (level.kind() != Consistency.Kind.LINEARIZABLE) {
            return toNode(RequestSlot.ANY_NODE);
        }
        return toNode(operation().isSheddable() ? RequestSlot.BEST_REPLICA : RequestSlot.LEADER);
    }

    /**
     * Sets the recipient: a node id, {@link RequestSlot#LEADER} or {@link RequestSlot#ANY_NODE}. Call it after
     * {@link #withConsistency}.
     */
    public ClientRequest toNode(int node) {
        target = node;
        return this;
    }

    /** Sends the request to one group, regardless of the operation's routing rule. */
    public ClientRequest toGroup(int group) {
        groupId = group;
        return this;
    }

    /** Sends a query only to the owners of the given shards, or of all shards if that is null. */
    public ClientRequest toShards(@Nullable BitSet shards) {
        readShards = shards;
        return this;
    }

    @Nullable
    BitSet readShards() {
        return readShards;
    }

    public RequestView view() {
        return view;
    }

    Operation operation() {
        return view.operation();
    }

    boolean isWrite() {
        return operation().kind() == Operation.Kind.WRITE;
    }

    CollectionInfo collection() {
        return Objects.requireNonNull(collection, "collection");
    }

    Consistency consistency() {
        return consistency;
    }

    int target() {
        return target;
    }

    int groupId() {
        return groupId;
    }

    /**
     * Writes the frame for one group and returns its length.
     *
     * @param owners the owning group of each point, to write only this group's points; null to write the whole request
     */
    @HotPath
    int writeTo(MutableDirectBuffer out, int group, long tableEpoch, int @Nullable [] owners) {
        RequestFields.putLong(buffer, RequestField.TABLE_EPOCH, tableEpoch);
        RequestFields.putLong(buffer, RequestField.MIN_POSITION, consistency.minPosition(group));
        if (owners != null) {
            return writePoints(out, group, owners);
        }
        out.putBytes(0, buffer, 0, view.length());
        return view.length();
    }

    @HotPath
    private int writePoints(MutableDirectBuffer out, int group, int[] owners) {
        int groupHeader = MessageHeaderEncoder.ENCODED_LENGTH
                + buffer.getChar(MessageHeaderEncoder.blockLengthEncodingOffset(), ORDER);
        int entryLength = buffer.getChar(groupHeader + GroupSizeEncodingEncoder.blockLengthEncodingOffset(), ORDER);
        int entries = groupHeader + GroupSizeEncodingEncoder.ENCODED_LENGTH;
        out.putBytes(0, buffer, 0, entries);
        int end = copyOwned(entries, out, entries, group, owners, entryLength);
        int points = (end - entries) / entryLength;
        out.putShort(groupHeader + GroupSizeEncodingEncoder.numInGroupEncodingOffset(), (short) points, ORDER);

        int from = entries + view.pointCount() * entryLength;
        if (operation() == Operation.UPSERT) {
            int vectors = end + Integer.BYTES;
            end = copyOwned(
                    from + Integer.BYTES, out, vectors, group, owners, buffer.getInt(from, ORDER) / view.pointCount());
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
    private int copyOwned(int from, MutableDirectBuffer out, int to, int group, int[] owners, int valueLength) {
        for (int point = 0, count = view.pointCount(); point < count; point++) {
            if (owners[point] == group) {
                out.putBytes(to, buffer, from + point * valueLength, valueLength);
                to += valueLength;
            }
        }
        return to;
    }

    /** Completes the frame and resets the routing arguments. */
    @HotPath
    private ClientRequest finishEncoding(int length) {
        view.tryWrap(buffer, 0, length);
        collection = null;
        readShards = null;
        isContinuation = false;
        groupId = NO_GROUP;
        return withNameHash(RequestView.ANY_NAME).withConsistency(Consistency.LINEARIZABLE);
    }

    @HotPath
    private ClientRequest inCollection(CollectionInfo info) {
        collection = info;
        RequestFields.putInt(buffer, RequestField.COLLECTION_ID, info.id());
        return this;
    }

    @HotPath
    private int putQuery(int offset, float[] query, CollectionInfo info) {
        RequestValidator.checkDimension("query", query.length, info);
        putDataLength(offset, query.length * Float.BYTES);
        return putFloats(offset + Integer.BYTES, query);
    }

    /** Writes the header of a variable-length field, and returns the offset after its data. */
    @HotPath
    private int putDataLength(int offset, int length) {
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

    private static BooleanType flag(boolean value) {
        return value ? BooleanType.TRUE : BooleanType.FALSE;
    }

    private static io.grape.codecs.sbe.Consistency encode(Consistency consistency) {
        return switch (consistency.kind()) {
            case LINEARIZABLE -> io.grape.codecs.sbe.Consistency.LINEARIZABLE;
            case AT_LEAST_POSITION -> io.grape.codecs.sbe.Consistency.AT_LEAST_POSITION;
            case LOCAL -> io.grape.codecs.sbe.Consistency.LOCAL;
        };
    }
}
