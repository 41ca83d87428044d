package io.grape.model.embedding;

import io.grape.model.Vector;
import io.grape.model.json.PointCodec;
import io.grape.model.query.Query;
import io.grape.model.query.QueryRequest;
import io.grape.model.rules.ValueRules;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.RecordedModel;
import io.grape.model.schema.VectorColumn;
import io.grape.model.schema.VectorSpec;
import io.grape.model.update.Update;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Gives each text of one request that names no model the recorded model of its vector, which is BM25 for a sparse vector.
 *
 * <p>The methods throw {@link io.grape.model.ModelException} if a dense vector has no record. Not thread-safe.
 */
public final class DefaultModels {
    private final Supplier<CollectionSchema> cached;
    private final Supplier<CollectionSchema> lookup;
    private @Nullable CollectionSchema current;

    /**
     * @param cached returns the schema, which may be outdated
     * @param lookup returns the current schema; called at most once, and only if the cached one does not settle a model
     */
    public DefaultModels(Supplier<CollectionSchema> cached, Supplier<CollectionSchema> lookup) {
        this.cached = cached;
        this.lookup = lookup;
    }

    /** Returns the operations with a model in each document. */
    public List<Update> apply(List<Update> updates) {
        return Documents.replace(updates, this::withModel);
    }

    /** Returns the query with a model in each document. One that has no text is returned as it is, without using a schema. */
    public QueryRequest apply(QueryRequest request) {
        return hasText(request) ? Documents.replace(withTextsAsDocuments(request), this::withModel) : request;
    }

    private static boolean hasText(QueryRequest request) {
        return request.query() instanceof Query.Text
                || request.query().inputs().stream().anyMatch(Vector.Document.class::isInstance)
                || request.prefetch().stream().anyMatch(DefaultModels::hasText);
    }

    /**
     * The query {@code {"text": "..."}} is decoded as a search of a text index, but is also the syntax of a document without a
     * model. It is a document if it is {@code using} a vector, unless a text index with scoring has the same name.
     */
    private QueryRequest withTextsAsDocuments(QueryRequest request) {
        QueryRequest converted = request.prefetch(
                request.prefetch().stream().map(this::withTextsAsDocuments).toList());
        if (request.query() instanceof Query.Text text
                && text.equals(new Query.Text(text.text()))
                && namesVector(request.using())) {
            return converted.query(new Query.Nearest(new Vector.Document(text.text(), ""), null));
        }
        return converted;
    }

    private boolean namesVector(String using) {
        if (hasScoringIndex(cached.get(), using)) {
            return false;
        }
        CollectionSchema schema = schemaFor(using);
        return !hasScoringIndex(schema, using) && schema.findColumn(using) != null;
    }

    private static boolean hasScoringIndex(CollectionSchema schema, String path) {
        return schema.indexes().entrySet().stream()
                .anyMatch(index ->
                        index.getValue().scoring() && index.getKey().toString().equals(path));
    }

    /** Leaves the document of an unknown vector to the embedder, which reports that. */
    private Vector withModel(String vector, Vector.Document document) {
        VectorColumn column = document.model().isEmpty() ? schemaFor(vector).findColumn(vector) : null;
        if (column == null) {
            return document;
        }
        String model = RecordedModel.nameOf(column);
        return PointCodec.isBm25(model)
                ? ValueRules.check(Vector.text(document.text()))
                : new Vector.Document(document.text(), model);
    }

    /** The model of a sparse vector never changes, whereas that of a dense one may just have been recorded. */
    private CollectionSchema schemaFor(String vector) {
        CollectionSchema schema = cached.get();
        VectorColumn column = schema.findColumn(vector);
        if (column != null && column.spec().kind() == VectorSpec.Kind.SPARSE) {
            return schema;
        }
        if (current == null) {
            current = lookup.get();
        }
        return current;
    }
}
