package io.grape.client.internal.routing;

import static io.grape.client.internal.routing.PlainEncoder.flag;

import io.grape.client.bulk.EncodedRow;
import io.grape.client.bulk.PointBatch;
import io.grape.client.callback.GetOptions;
import io.grape.client.callback.IdList;
import io.grape.client.callback.SearchOptions;
import io.grape.client.collection.CollectionInfo;
import io.grape.client.collection.Consistency;
import io.grape.client.collection.Position;
import io.grape.client.internal.gather.ReadScope;
import io.grape.client.internal.session.RequestFields;
import io.grape.client.internal.session.RequestSlot;
import io.grape.codecs.Operation;
import io.grape.codecs.PublishRequest;
import io.grape.codecs.PurgeRequest;
import io.grape.codecs.RequestField;
import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.AlterCollectionEncoder;
import io.grape.codecs.sbe.BooleanType;
import io.grape.codecs.sbe.ChangeNodeEncoder;
import io.grape.codecs.sbe.ChangePinEncoder;
import io.grape.codecs.sbe.ChangePlacementEncoder;
import io.grape.codecs.sbe.CompactCollectionEncoder;
import io.grape.codecs.sbe.CreateCollectionEncoder;
import io.grape.codecs.sbe.DropCollectionEncoder;
import io.grape.codecs.sbe.EmbedEncoder;
import io.grape.codecs.sbe.ExportPastRowsEncoder;
import io.grape.codecs.sbe.ExportPinnedRowsEncoder;
import io.grape.codecs.sbe.ExportRowsEncoder;
import io.grape.codecs.sbe.ImportRowsEncoder;
import io.grape.codecs.sbe.JoinClusterEncoder;
import io.grape.codecs.sbe.ListCollectionsEncoder;
import io.grape.codecs.sbe.MarkTimeEncoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.MoveShardEncoder;
import io.grape.codecs.sbe.PinAction;
import io.grape.codecs.sbe.PlacementOperation;
import io.grape.codecs.sbe.PlacementQueryEncoder;
import io.grape.codecs.sbe.PublishCollectionEncoder;
import io.grape.codecs.sbe.PurgeCollectionEncoder;
import io.grape.codecs.sbe.QueryEncoder;
import io.grape.codecs.sbe.ReadChangesEncoder;
import io.grape.codecs.sbe.ReadHistoryEncoder;
import io.grape.codecs.sbe.RebalanceOperation;
import io.grape.codecs.sbe.RebalanceRequestEncoder;
import io.grape.codecs.sbe.RebuildCollectionEncoder;
import io.grape.codecs.sbe.RecordBackupEncoder;
import io.grape.codecs.sbe.RecordModelEncoder;
import io.grape.codecs.sbe.RenameCollectionEncoder;
import io.grape.codecs.sbe.StatusEncoder;
import io.grape.codecs.sbe.UndropCollectionEncoder;
import io.grape.codecs.sbe.UpdateAliasesEncoder;
import io.grape.codecs.sbe.UpdateEncoder;
import io.grape.model.Point;
import io.grape.model.PointId;
import io.grape.model.json.CatalogCodec;
import io.grape.model.json.SchemaCodec;
import io.grape.model.json.Trees;
import io.grape.model.key.ShardKey;
import io.grape.model.key.StoredIds;
import io.grape.model.log.UpdateBatches;
import io.grape.model.schema.AliasAction;
import io.grape.model.schema.CollectionDefinition;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.Metric;
import io.grape.model.schema.SchemaChange;
import io.grape.model.schema.VectorColumn;
import io.grape.model.update.Update;
import io.grape.model.update.Updates;
import io.grape.platform.HotPath;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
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

    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer(1024);
    private final RequestView view = new RequestView();
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final PlainEncoder plain = new PlainEncoder(buffer);

    private boolean isBulk;
    private boolean isContinuation;
    private ReadScope scope = ReadScope.ALL;
    private @Nullable StoredIds readKey;
    private Metric metric = Metric.DOT;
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
        return finishEncoding(plain.upsert(batch, positions, isBulk)).inCollection(collection);
    }

    /** Encodes points whose only vector is the given dense one. */
    public ClientRequest upsert(
            CollectionInfo collection, @Nullable ShardKey key, VectorColumn vector, List<Point> points) {
        return finishEncoding(plain.upsert(key, vector, points, isBulk)).inCollection(collection);
    }

    /** Encodes a delete, which is unconditional if {@code versions} is null. */
    @HotPath
    public ClientRequest delete(CollectionInfo collection, long[] ids, long @Nullable [] versions) {
        return finishEncoding(plain.delete(ids, versions)).inCollection(collection);
    }

    public ClientRequest delete(CollectionInfo collection, @Nullable ShardKey key, List<PointId> ids) {
        return finishEncoding(plain.delete(key, ids)).inCollection(collection);
    }

    /** Encodes a read of the default vectors and the payloads, or only of the versions. */
    @HotPath
    public ClientRequest get(CollectionInfo collection, long[] ids, boolean withValues) {
        return finishEncoding(plain.get(ids, withValues)).inCollection(collection);
    }

    @HotPath
    public ClientRequest get(CollectionInfo collection, IdList ids, GetOptions options) {
        finishEncoding(plain.get(ids, options));
        readKey = options.hashedKey();
        return inCollection(collection);
    }

    @HotPath
    public ClientRequest search(CollectionInfo collection, float[] query, int k, SearchOptions options) {
        metric = RequestValidator.checkVector("query", query.length, collection, options.vectorName())
                .metric();
        finishEncoding(plain.search(query, k, options));
        readKey = options.hashedKey();
        return inCollection(collection);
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
        buffer.checkLimit(body + maxBytes + UpdateEncoder.candidatesHeaderLength());
        int length = UpdateBatches.write(operations, buffer, body);
        int candidates = plain.putDataLength(encoder.limit(), length);
        return finishEncoding(plain.putDataLength(candidates, 0)).inCollection(collection);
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

    /** @param omittedShards bitmap of the shards to leave out */
    public ClientRequest exportPastRows(
            CollectionInfo collection, ExportRange range, long second, boolean needsAllVectors, byte[] omittedShards) {
        var encoder = new ExportPastRowsEncoder().wrapAndApplyHeader(buffer, 0, header);
        encoder.from().high(range.from().high()).low(range.from().low());
        encoder.until().high(range.until().high()).low(range.until().low());
        encoder.pageBytes(range.pageBytes()).withRows(flag(range.withRows()));
        encoder.second(second).needsAllVectors(flag(needsAllVectors));
        encoder.putOmittedShards(omittedShards, 0, omittedShards.length);
        return finishEncoding(encoder.limit()).inCollection(collection);
    }

    /** @param second the time whose definition to return, or 0 for the changes */
    public ClientRequest readHistory(CollectionInfo collection, long second) {
        var encoder = new ReadHistoryEncoder().wrapAndApplyHeader(buffer, 0, header);
        return finishEncoding(encoder.second(second).limit()).inCollection(collection);
    }

    public ClientRequest markTime() {
        return finishEncoding(new MarkTimeEncoder()
                .wrapAndApplyHeader(buffer, 0, header)
                .timeMs(0)
                .limit());
    }

    public ClientRequest recordBackup() {
        return finishEncoding(
                new RecordBackupEncoder().wrapAndApplyHeader(buffer, 0, header).limit());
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

    /** Addresses the first node of the client. A collection id and a dimension of 0 try the model. */
    public ClientRequest embed(
            int collectionId, int dimension, boolean isStored, List<String> texts, String model, String recorded) {
        var encoder = new EmbedEncoder().wrapAndApplyHeader(buffer, 0, header);
        var entries = encoder.collectionId(collectionId)
                .dimension(dimension)
                .isStored(flag(isStored))
                .textsCount(texts.size());
        texts.forEach(text -> entries.next().text(text));
        return finishEncoding(encoder.model(model).recorded(recorded).limit()).toNode(RequestSlot.ANY_NODE);
    }

    public ClientRequest recordModel(CollectionInfo collection, String vector, String identity) {
        var encoder = new RecordModelEncoder().wrapAndApplyHeader(buffer, 0, header);
        return finishEncoding(encoder.vector(vector).identity(identity).limit()).inCollection(collection);
    }

    public ClientRequest updateAliases(List<AliasAction> actions) {
        var encoder = new UpdateAliasesEncoder().wrapAndApplyHeader(buffer, 0, header);
        return finishEncoding(encoder.actions(Trees.toJson(SchemaCodec.encodeAliasActions(actions)))
                .limit());
    }

    public ClientRequest dropCollection(CollectionInfo collection, boolean isPermanent) {
        var encoder = new DropCollectionEncoder().wrapAndApplyHeader(buffer, 0, header);
        CollectionDefinition definition = collection.definition();
        encoder.isPermanent(flag(isPermanent)).droppedRevision(definition.isDropped() ? definition.revision() : 0);
        return finishEncoding(encoder.limit()).inCollection(collection);
    }

    public ClientRequest undropCollection(CollectionInfo collection, String name) {
        var encoder = new UndropCollectionEncoder().wrapAndApplyHeader(buffer, 0, header);
        return finishEncoding(encoder.name(name).limit()).inCollection(collection);
    }

    public ClientRequest renameCollection(CollectionInfo collection, String name) {
        var encoder = new RenameCollectionEncoder().wrapAndApplyHeader(buffer, 0, header);
        encoder.name(Objects.requireNonNull(name, "name"));
        return finishEncoding(encoder.limit()).inCollection(collection);
    }

    public ClientRequest publishCollection(CollectionInfo collection, PublishRequest request, int emptyId) {
        var encoder = new PublishCollectionEncoder().wrapAndApplyHeader(buffer, 0, header);
        encoder.mayReplace(flag(request.mayReplace())).emptyCollectionId(emptyId);
        var entries = encoder.aliasesCount(request.aliases().size());
        request.aliases().forEach(alias -> entries.next().alias(alias));
        return finishEncoding(encoder.name(request.name()).limit()).inCollection(collection);
    }

    /** Encodes a request for the collection with the given name or alias, or for all if it is empty. */
    public ClientRequest listCollections(String name) {
        return listCollections(name, false);
    }

    /** Like the other overload, but can ask for all dropped collections instead. */
    public ClientRequest listCollections(String name, boolean listsDropped) {
        var encoder = new ListCollectionsEncoder().wrapAndApplyHeader(buffer, 0, header);
        encoder.listsDropped(flag(listsDropped));
        return finishEncoding(encoder.name(name).limit());
    }

    public ClientRequest compact(CollectionInfo collection, long requestId, long afterIndex) {
        var encoder = new CompactCollectionEncoder().wrapAndApplyHeader(buffer, 0, header);
        encoder.requestId(requestId).afterIndex(afterIndex);
        return finishEncoding(encoder.limit()).inCollection(collection);
    }

    public ClientRequest purge(PurgeRequest purge) {
        var encoder = new PurgeCollectionEncoder().wrapAndApplyHeader(buffer, 0, header);
        encoder.requestId(purge.requestId()).collectionId(purge.collectionId());
        var positions = encoder.positionsCount(purge.indexByGroup().size());
        purge.indexByGroup()
                .forEach((group, index) -> positions.next().index(index).groupId(group));
        return finishEncoding(encoder.name(purge.name()).limit());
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
        return finishEncoding(whole.plain.writePoints(whole.view, buffer, selected, marks));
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
     * Sets a read's consistency level. Reads of points are spread over the replicas. Other linearizable
     * requests go to the leader, because successive calls depend on the state of one replica, such as its indexing backlog.
     */
    @HotPath
    public ClientRequest withConsistency(Consistency level) {
        consistency = Objects.requireNonNull(level, "consistency");
        if (view.has(RequestField.CONSISTENCY)) {
            short value = levelOf(level).value();
            buffer.putByte(operation().offsetOf(RequestField.CONSISTENCY), (byte) value);
        }
        if (level.kind() != Consistency.Kind.LINEARIZABLE) {
            return toNode(operation().isSheddable() ? RequestSlot.SPREAD : RequestSlot.ANY_NODE);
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

    /** Sends a query only to the groups that own the shards of a scope. */
    public ClientRequest within(ReadScope shards) {
        scope = shards;
        return this;
    }

    ReadScope scope() {
        return scope;
    }

    /** Returns the shard key of a plain read, or null. */
    @Nullable
    StoredIds readKey() {
        return readKey;
    }

    /** Returns the metric by which the hits of a plain search are merged. */
    Metric metric() {
        return metric;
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
            return plain.writePoints(view, out, group, owners);
        }
        out.putBytes(0, buffer, 0, view.length());
        return view.length();
    }

    /** Completes the frame and resets the routing arguments. */
    @HotPath
    private ClientRequest finishEncoding(int length) {
        view.tryWrap(buffer, 0, length);
        scope = ReadScope.ALL;
        readKey = null;
        isContinuation = false;
        groupId = NO_GROUP;
        return withNameHash(RequestView.ANY_NAME).withConsistency(Consistency.LINEARIZABLE);
    }

    @HotPath
    private ClientRequest inCollection(CollectionInfo info) {
        RequestFields.putInt(buffer, RequestField.COLLECTION_ID, info.id());
        return this;
    }

    /** Returns the value that stands for a consistency level in a request. */
    public static io.grape.codecs.sbe.Consistency levelOf(Consistency consistency) {
        return switch (consistency.kind()) {
            case LINEARIZABLE -> io.grape.codecs.sbe.Consistency.LINEARIZABLE;
            case AT_LEAST_POSITION -> io.grape.codecs.sbe.Consistency.AT_LEAST_POSITION;
            case LOCAL -> io.grape.codecs.sbe.Consistency.LOCAL;
        };
    }
}
