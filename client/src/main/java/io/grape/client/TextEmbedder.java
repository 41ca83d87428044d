package io.grape.client;

import io.grape.client.collection.CollectionInfo;
import io.grape.client.internal.call.CatalogClient;
import io.grape.client.internal.call.CollectionBinding;
import io.grape.client.internal.call.ModelClaims;
import io.grape.client.internal.routing.ReplyDecoder;
import io.grape.client.internal.routing.ReplyDecoder.Embedded;
import io.grape.client.internal.routing.RequestRouter;
import io.grape.codecs.ErrorDetails;
import io.grape.codecs.GrapeException;
import io.grape.codecs.MessageLimits;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.Bm25;
import io.grape.model.Checks;
import io.grape.model.ModelException;
import io.grape.model.Vector;
import io.grape.model.embedding.DefaultModels;
import io.grape.model.embedding.Documents;
import io.grape.model.json.RecordedBm25;
import io.grape.model.query.QueryRequest;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.RecordedModel;
import io.grape.model.schema.VectorColumn;
import io.grape.model.schema.VectorSpec;
import io.grape.model.update.Update;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * Converts text to vectors for one collection, with the embedding models of the node that the client is connected to.
 *
 * <pre>{@code
 * TextEmbedder embedder = client.collection("notes").embedder();
 * float[] query = embedder.query(Vector.DEFAULT_NAME, "minilm", "how do I restore a backup?");
 * QueryResult result = embedder.collection().query(nearest(query).limit(5));
 * }</pre>
 *
 * <p>The first documents record their model in the schema, after which the vector rejects other models. The methods block for at
 * most the request timeout, plus a lookup. They throw {@link GrapeException} with {@code BAD_REQUEST} for an unknown or a different
 * model, {@code VALIDATION_FAILED} for a text that is refused, {@code DIMENSION_MISMATCH} for a model of another size, and
 * {@code IO_FAILURE}, {@code TIMED_OUT} or {@code RATE_LIMITED} if the endpoint fails. {@link ErrorDetails#actual} is then the index
 * of the first text without a vector, if it is known. Thread-safe.
 */
public final class TextEmbedder {
    private static final Set<ErrorCode> FAULTS_OF_A_QUERY = Set.of(
            ErrorCode.BAD_REQUEST, ErrorCode.UNKNOWN_VECTOR, ErrorCode.VALIDATION_FAILED, ErrorCode.DIMENSION_MISMATCH);

    private final RequestRouter router;
    private final CatalogClient catalog;
    private final CollectionBinding binding;
    private final CollectionClient collection;

    private record Result(VectorColumn column, String identity, List<float[]> vectors) {}

    /** The outcome of embedding the documents of one request. */
    private static final class Embeddings implements Documents.Resolver {
        final List<Result> results = new ArrayList<>();
        final Map<Documents.Group, ModelException> faults = new HashMap<>();
        private final Map<Map.Entry<Documents.Group, String>, Vector> vectors = new HashMap<>();

        void add(Documents.Group group, List<String> texts, Result result) {
            results.add(result);
            for (int i = 0; i < texts.size(); i++) {
                vectors.put(
                        Map.entry(group, texts.get(i)),
                        Vector.dense(result.vectors().get(i)));
            }
        }

        @Override
        public Vector resolve(String vector, Vector.Document document) {
            var group = new Documents.Group(vector, document.model());
            ModelException fault = faults.get(group);
            if (fault != null) {
                throw fault;
            }
            return vectors.getOrDefault(Map.entry(group, document.text()), document);
        }
    }

    TextEmbedder(RequestRouter router, CatalogClient catalog, CollectionBinding binding, CollectionClient collection) {
        this.router = router;
        this.catalog = catalog;
        this.binding = binding;
        this.collection = collection;
    }

    /** Returns the collection that the vectors are for. It does not follow an alias to one that may have another model. */
    public CollectionClient collection() {
        return collection;
    }

    /** Returns the vector with which to search the named vector for a text. */
    public float[] query(String vector, String model, String text) {
        return embedAndConfirm(vector, model, List.of(text), false).getFirst();
    }

    /** Returns the vectors to store in the named vector, in the order of the texts. Requires write access. */
    public List<float[]> documents(String vector, String model, List<String> texts) {
        return texts.isEmpty() ? List.of() : embedAndConfirm(vector, model, texts, true);
    }

    /** Returns the vector with which to search the named vector for a text, by its recorded model. */
    public float[] query(String vector, String text) {
        return query(vector, RecordedModel.nameOf(binding.cached().schema().column(vector)), text);
    }

    /** Returns the options of a sparse vector, after recording the defaults if it has none. Only {@link SequencedWrites} need this. */
    public Bm25 bm25Options(String vector) {
        if (RecordedBm25.isMissing(binding.cached().schema().column(vector).spec())) {
            new ModelClaims(router, catalog).recordBm25(binding.cached(), vector, Bm25.DEFAULT);
            binding.refreshDefinition();
        }
        return RecordedBm25.resolve(binding.cached().schema().column(vector), null);
    }

    /** Gives a vector without a record that of the vector from which its values are about to be copied. */
    public void adoptRecord(String vector, VectorSpec source) {
        VectorSpec target = binding.cached().schema().column(vector).spec();
        String identity = RecordedModel.of(source);
        boolean isMissing = target.kind() == VectorSpec.Kind.SPARSE
                ? RecordedBm25.isMissing(target) && RecordedModel.isBm25(identity)
                : RecordedModel.of(target).isEmpty() && !identity.isEmpty();
        if (isMissing) {
            catalog.recordModel(binding.cached(), vector, identity);
            binding.refreshDefinition();
        }
    }

    /** Withdraws the records that were made since the collection had a schema, from the vectors that no point has. */
    public void withdrawUnusedRecords(CollectionSchema before, Consumer<GrapeException> onFailure) {
        ModelClaims claims = new ModelClaims(router, catalog);
        claims.adoptUnused(before, binding.refreshDefinition());
        claims.withdraw(onFailure);
    }

    /** Returns the query with a vector in place of each {@link Vector.Document}. */
    public QueryRequest resolve(QueryRequest request) {
        QueryRequest named = defaultModels().apply(request);
        return resolver(List.of(named), false).apply(named);
    }

    /**
     * Embeds the documents of several queries together, and returns a function that puts the vectors into one of those queries.
     *
     * @param requests queries whose documents name their models
     * @param failsEach whether a fault of some documents is thrown only by the function, for the queries that have them
     */
    public UnaryOperator<QueryRequest> resolver(List<QueryRequest> requests, boolean failsEach) {
        Map<Documents.Group, List<String>> texts = Documents.inQueries(requests);
        if (texts.isEmpty()) {
            return UnaryOperator.identity();
        }
        Embeddings embeddings = embedAll(texts, false, failsEach);
        confirm(embeddings.results, false, List.of());
        return request -> Documents.replace(request, embeddings);
    }

    /**
     * Returns the operations with a vector in place of each {@link Vector.Document}. If they are the next write through
     * {@link #collection} and it is rejected, it leaves no record of a model.
     */
    public List<Update> resolve(List<Update> updates) {
        List<Update> named = defaultModels().apply(updates);
        Embeddings embeddings = embedAll(Documents.inUpdates(named), true, false);
        List<Update> resolved = Documents.replace(named, embeddings);
        binding.claimForNextUpdate(confirm(embeddings.results, true, resolved));
        return resolved;
    }

    private DefaultModels defaultModels() {
        return new DefaultModels(
                () -> binding.cached().schema(), () -> binding.cached().schema());
    }

    private Embeddings embedAll(Map<Documents.Group, List<String>> texts, boolean areStored, boolean failsEach) {
        if (!failsEach) {
            checkBeforeAnyCall(texts);
        }
        long deadlineNs = System.nanoTime() + router.timeoutNs();
        Embeddings embeddings = new Embeddings();
        texts.forEach((group, ofGroup) -> {
            try {
                embeddings.add(group, ofGroup, embed(group.vector(), group.model(), ofGroup, areStored, deadlineNs));
            } catch (GrapeException failure) {
                if (!failsEach || !FAULTS_OF_A_QUERY.contains(failure.code())) {
                    throw failure;
                }
                embeddings.faults.put(
                        group, new ModelException(failure.code(), failure.details(), failure.getMessage()));
            }
        });
        return embeddings;
    }

    private void checkBeforeAnyCall(Map<Documents.Group, List<String>> texts) {
        Map<String, String> modelByVector = new HashMap<>();
        texts.forEach((group, ofGroup) -> {
            column(group.vector(), group.model(), ofGroup);
            String other = modelByVector.put(group.vector(), group.model());
            if (other != null) {
                throw ModelException.badRequest("the request uses the models " + Checks.quote(other) + " and "
                        + Checks.quote(group.model()) + " for one vector; give each model a named vector of its own");
            }
        });
    }

    private VectorColumn column(String vector, String model, List<String> texts) {
        VectorColumn column = binding.cached().schema().column(vector);
        RecordedModel.checkIsDense(column, model);
        String recorded = RecordedModel.of(column.spec());
        if (!RecordedModel.name(recorded).equals(model)) {
            RecordedModel.check(recorded, Checks.quote(model));
        }
        texts.forEach(
                text -> Checks.range("length of a text to embed", text.length(), 0, MessageLimits.MAX_EMBED_CHARS));
        return column;
    }

    private List<float[]> embedAndConfirm(String vector, String model, List<String> texts, boolean areStored) {
        Result result = embed(vector, model, texts, areStored, System.nanoTime() + router.timeoutNs());
        confirm(List.of(result), areStored, List.of());
        return result.vectors();
    }

    private Result embed(String vector, String model, List<String> texts, boolean areStored, long deadlineNs) {
        VectorColumn column = column(vector, model, texts);
        int dimension = column.spec().dimension();
        String identity = RecordedModel.of(column.spec());
        List<float[]> vectors = new ArrayList<>();
        while (vectors.size() < texts.size()) {
            long remainingNs = deadlineNs - System.nanoTime();
            if (remainingNs <= 0) {
                throw new GrapeException(
                        ErrorCode.TIMED_OUT,
                        ErrorDetails.about(model)
                                .withValues(texts.size(), vectors.size())
                                .withRetryAfterMs(0),
                        "model " + Checks.quote(model) + " embedded only " + vectors.size() + " of " + texts.size()
                                + " texts in time; send fewer, or raise the timeout");
            }
            List<String> part = nextPart(texts.subList(vectors.size(), texts.size()), dimension);
            Embedded reply;
            try {
                reply = router.withTimeout(remainingNs)
                        .await(
                                router.request()
                                        .embed(binding.cached().id(), dimension, areStored, part, model, identity),
                                ReplyDecoder::embedded);
            } catch (GrapeException failure) {
                ErrorDetails details = failure.details();
                if (details.actual() == null || !details.subject().equals(model)) {
                    throw failure;
                }
                details = details.withValues(texts.size(), vectors.size() + details.actual());
                throw new GrapeException(failure.code(), details, String.valueOf(failure.getMessage()));
            }
            // After a failover, the next part may reach a node with other settings.
            identity = reply.identity();
            vectors.addAll(reply.vectors());
        }
        return new Result(column, identity, vectors);
    }

    /** Returns the leading texts that fit one message. */
    private static List<String> nextPart(List<String> texts, int dimension) {
        int maxTexts = Math.min(MessageLimits.MAX_EMBED_TEXTS, MessageLimits.MAX_EMBED_COMPONENTS / dimension);
        int count = 0;
        for (long chars = 0; count < Math.min(maxTexts, texts.size()); count++) {
            chars += texts.get(count).length();
            if (chars > MessageLimits.MAX_EMBED_CHARS) {
                break;
            }
        }
        return texts.subList(0, count);
    }

    /** The schema may have changed during the calls. The metadata log decides between the first writers of two models. */
    private ModelClaims confirm(List<Result> results, boolean areStored, List<Update> write) {
        ModelClaims claims = new ModelClaims(router, catalog);
        try {
            confirm(results, areStored, write, claims);
        } catch (GrapeException failure) {
            claims.withdraw(failure::addSuppressed);
            throw failure;
        }
        return claims;
    }

    private void confirm(List<Result> results, boolean areStored, List<Update> write, ModelClaims claims) {
        CollectionInfo current = binding.refreshDefinition();
        for (Result result : results) {
            VectorColumn column = current.schema().column(result.column().name());
            if (column.id() != result.column().id()) {
                throw ModelException.badRequest("vector " + Checks.quote(column.name())
                        + " was dropped and added again while the texts were embedded; repeat the request");
            }
            String recorded = RecordedModel.of(column.spec());
            RecordedModel.check(recorded, result.identity());
            if (areStored && !recorded.equals(result.identity())) {
                collection.checkUpdate(write);
                claims.recordDense(current, column, result.identity());
            }
        }
    }
}
