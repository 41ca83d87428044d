package io.grape.store.catalog;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.TextAnalysis;
import io.grape.model.schema.CollectionDefinition;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.PayloadIndex;
import io.grape.model.schema.VectorColumn;
import tools.jackson.databind.JsonNode;

/** Bounds the time and heap that catalog changes take. The limits on encoded sizes alone do not. Stateless. */
public final class CatalogCost {
    /** Each change copies and checks the whole schema. */
    private static final long MAX_COPIED_BYTES = 32L << 20;

    /** Every replica keeps the definitions as trees, at up to 250 bytes per value. */
    static final long MAX_VALUES = 100_000;

    /** Covers the usual tuning options, so that they do not limit the number of collections. */
    private static final long FREE_VALUES_PER_COLLECTION = 64;

    private CatalogCost() {}

    /** Checks, before the log, a list of changes to a definition that may reach the given size. */
    public static void checkChanges(int changes, long definitionBytes) {
        if (changes * definitionBytes > MAX_COPIED_BYTES) {
            throw new GrapeException(
                    ErrorCode.WRITE_TOO_EXPENSIVE,
                    "the request has " + changes + " schema changes, but the maximum for a definition of "
                            + definitionBytes + " bytes is " + MAX_COPIED_BYTES / definitionBytes
                            + "; send fewer at once");
        }
    }

    /**
     * Checks the free-form values of all collections after an entry. This happens in apply, because concurrent requests
     * add up. A catalog that is already too large may shrink.
     */
    static void checkValues(Catalog<?> base, CatalogEntry entry) {
        long total = MAX_VALUES + excessValues(base, entry);
        if (total > MAX_VALUES) {
            throw new GrapeException(
                    ErrorCode.COLLECTION_LIMIT,
                    "the metadata, options, stop words and aliases of all collections would have " + total
                            + " values, but the maximum is " + MAX_VALUES
                            + "; use fewer, or store metadata as one string");
        }
    }

    /** Returns by how many values an entry that adds some exceeds the limit, or 0. */
    static long excessValues(Catalog<?> base, CatalogEntry entry) {
        long before = entry.changed().stream()
                .mapToLong(definition -> countedValues(base, definition.id()))
                .sum();
        long after =
                entry.changed().stream().mapToLong(CatalogCost::countedValues).sum();
        if (after <= before) {
            return 0;
        }
        long others = entry.unchanged().stream()
                .mapToLong(id -> countedValues(base, id))
                .sum();
        return Math.max(0, after + others - MAX_VALUES);
    }

    private static long countedValues(Catalog<?> catalog, int id) {
        CollectionDescriptor collection = catalog.byIdIncludingDropped(id);
        return collection == null ? 0 : countedValues(collection.definition());
    }

    static long countedValues(CollectionDefinition definition) {
        CollectionSchema schema = definition.schema();
        long values = definition.aliases().size() + descendants(schema.metadata()) + descendants(schema.options());
        for (VectorColumn column : schema.columns()) {
            values += descendants(column.spec().options());
        }
        for (PayloadIndex index : schema.indexes().values()) {
            TextAnalysis analysis = index.analysis();
            values += descendants(index.options())
                    + analysis.stopwords().size()
                    + analysis.stopwordLanguages().size();
        }
        return Math.max(0, values - FREE_VALUES_PER_COLLECTION);
    }

    private static long descendants(JsonNode node) {
        long count = node.size();
        for (JsonNode child : node) {
            count += descendants(child);
        }
        return count;
    }
}
