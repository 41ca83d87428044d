package io.grape.gateway.core;

import io.grape.client.CollectionClient;
import io.grape.client.TextEmbedder;
import io.grape.model.embedding.DefaultModels;
import io.grape.model.embedding.Documents;
import io.grape.model.filter.Filter;
import io.grape.model.json.ReadCodec;
import io.grape.model.key.ShardKeySelector;
import io.grape.model.query.DistanceMatrix;
import io.grape.model.query.GroupsRequest;
import io.grape.model.query.MatrixRequest;
import io.grape.model.query.PayloadSelector;
import io.grape.model.query.QueryRequest;
import io.grape.model.query.VectorSelector;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.VectorColumn;
import io.grape.model.update.Update;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** A request to one collection, in either protocol. Confined to the request's thread. */
public abstract class CollectionCall {
    private final Supplier<Operations> operations;
    private final Supplier<RequestBudget.Permit> permit;
    private @Nullable CollectionClient embeddedFor;

    /** Creates a call that asks for each argument only when it needs it, because that may admit the request or connect. */
    protected CollectionCall(Supplier<Operations> operations, Supplier<RequestBudget.Permit> permit) {
        this.operations = operations;
        this.permit = permit;
    }

    /** Returns the collection that the request names. */
    protected abstract CollectionClient open();

    /** Returns the operations of the request's caller. */
    public final Operations operations() {
        return operations.get();
    }

    /** Returns the request's share of the gateway's limits. */
    protected final RequestBudget.Permit permit() {
        return permit.get();
    }

    /** Returns the collection. Once documents have been embedded for it, it no longer follows its name. */
    public final CollectionClient collection() {
        return embeddedFor != null ? embeddedFor : open();
    }

    /** Returns the collection once the heap has space for a result of the given number of points. */
    public final CollectionClient collection(long points, PayloadSelector payload, VectorSelector vectors) {
        CollectionClient collection = collection();
        permit().grow(Operations.resultBytes(collection, points, payload, vectors));
        return collection;
    }

    /** Returns the collection once the heap has space for the results of a batch. */
    public final CollectionClient collection(QueryBatch batch) {
        CollectionClient collection = collection();
        permit().grow(batch.resultBytes(collection));
        return collection;
    }

    /** Decodes and runs a count. */
    public final long count(JsonNode body) {
        Filter filter = ReadCodec.decodeCount(body);
        ShardKeySelector keys = ReadCodec.decodeShardKey(body);
        CollectionClient collection = keys == null ? collection() : collection().withShardKeys(keys);
        return collection.count(filter).points();
    }

    /** Decodes and runs a request for a distance matrix. */
    public final DistanceMatrix matrix(JsonNode body) {
        MatrixRequest request = ReadCodec.decodeMatrix(body);
        long pairs = (long) request.sample() * request.limit();
        return collection(pairs, PayloadSelector.NONE, VectorSelector.NONE).matrix(request);
    }

    /** Returns the query with vectors in place of its documents. Blocks while they are embedded. */
    public final QueryRequest resolve(QueryRequest request) {
        QueryRequest named = defaultModels().apply(request);
        var texts = Documents.inQueries(List.of(named));
        return texts.isEmpty() ? named : embed(texts, embedder -> embedder.resolve(named));
    }

    /** Like {@link #resolve(QueryRequest)}. */
    public final GroupsRequest resolve(GroupsRequest request) {
        return new GroupsRequest(resolve(request.query()), request.groupBy(), request.groupSize(), request.lookup());
    }

    /** Like {@link #resolve(QueryRequest)}. */
    public final QueryBatch resolve(QueryBatch batch) {
        QueryBatch named = batch.map(defaultModels()::apply);
        var texts = Documents.inQueries(named.requests());
        return texts.isEmpty()
                ? named
                : embed(texts, embedder -> named.map(embedder.resolver(named.requests(), named.failsEach())));
    }

    /** Like {@link #resolve(QueryRequest)}. */
    public final List<Update> resolve(List<Update> updates) {
        if (Documents.inUpdates(updates).isEmpty()) {
            return updates;
        }
        List<Update> named = defaultModels().apply(updates);
        var texts = Documents.inUpdates(named);
        return texts.isEmpty() ? named : embed(texts, embedder -> embedder.resolve(named));
    }

    private DefaultModels defaultModels() {
        return new DefaultModels(
                () -> open().info().schema(),
                () -> open().embedder().collection().info().schema());
    }

    /** Gives up the request's permit while it waits for the models. */
    private <T> T embed(Map<Documents.Group, List<String>> texts, Function<TextEmbedder, T> resolution) {
        TextEmbedder embedder = open().embedder();
        embeddedFor = embedder.collection();
        Set<String> models = texts.keySet().stream().map(Documents.Group::model).collect(Collectors.toSet());
        return permit().stepAside(
                        List.of(models, operations().caller().shareHolder()),
                        vectorBytes(texts, embeddedFor.info().schema()),
                        () -> resolution.apply(embedder));
    }

    private static long vectorBytes(Map<Documents.Group, List<String>> texts, CollectionSchema schema) {
        long components = 0;
        for (var group : texts.entrySet()) {
            VectorColumn column = schema.findColumn(group.getKey().vector());
            if (column != null) {
                components += (long) group.getValue().size() * column.spec().dimension();
            }
        }
        return components * Float.BYTES;
    }
}
