package io.grape.model.schema;

import io.grape.model.Payloads;
import io.grape.model.TextAnalysis;
import java.util.List;
import tools.jackson.databind.node.ObjectNode;

/**
 * The definition of an index on a payload field.
 *
 * @param type the type of the indexed values
 * @param analysis how a text index splits strings; the default for other types
 * @param phraseMatching whether a text index supports phrase conditions
 * @param options Qdrant tuning options, which are stored and reported but have no effect
 */
public record PayloadIndex(IndexType type, TextAnalysis analysis, boolean phraseMatching, ObjectNode options) {
    /** The option that lists the members that a REST or gRPC request set to their defaults, so that they can be echoed. */
    public static final String EXPLICIT_DEFAULTS = "explicit_defaults";

    /** Defines an index with default options. */
    public static PayloadIndex of(IndexType type) {
        return new PayloadIndex(type, TextAnalysis.DEFAULT, false, Payloads.empty());
    }
    /** Defines a text index. */
    public static PayloadIndex text(TextAnalysis analysis) {
        return new PayloadIndex(IndexType.TEXT, analysis, false, Payloads.empty());
    }
    /** Returns a copy with or without support for phrase conditions. */
    public PayloadIndex phraseMatching(boolean phraseMatching) {
        return new PayloadIndex(type, analysis, phraseMatching, options);
    }

    /** Returns a copy with the given {@link #EXPLICIT_DEFAULTS}. */
    public PayloadIndex explicitDefaults(List<String> names) {
        ObjectNode changed = options.deepCopy();
        changed.remove(EXPLICIT_DEFAULTS);
        names.forEach(name -> changed.withArrayProperty(EXPLICIT_DEFAULTS).add(name));
        return new PayloadIndex(type, analysis, phraseMatching, changed);
    }
}
