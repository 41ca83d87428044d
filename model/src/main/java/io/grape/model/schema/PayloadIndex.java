package io.grape.model.schema;

import io.grape.model.PayloadPath;
import io.grape.model.Payloads;
import io.grape.model.TextAnalysis;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/**
 * The definition of an index on a payload field.
 *
 * @param type the type of the indexed values
 * @param analysis how a text index splits strings; the default for other types
 * @param phraseMatching whether a text index stores the positions of its tokens, which speeds up phrase conditions
 * @param scoring whether a text index can rank points by BM25
 * @param nested the array of objects that the field is in, or null. Each object is then a document of its own: a text
 *     condition and {@code isEmpty} must hold for one of them, and a point has the BM25 score of the best.
 * @param options Qdrant tuning options, which are stored and reported but have no effect
 */
public record PayloadIndex(
        IndexType type,
        TextAnalysis analysis,
        boolean phraseMatching,
        boolean scoring,
        @Nullable PayloadPath nested,
        ObjectNode options) {
    /** The option that lists the members that a REST or gRPC request set to their defaults, so that they can be echoed. */
    public static final String EXPLICIT_DEFAULTS = "explicit_defaults";

    /** Defines an index with default options. */
    public static PayloadIndex of(IndexType type) {
        return new PayloadIndex(type, TextAnalysis.DEFAULT, false, false, null, Payloads.empty());
    }
    /** Defines a text index. */
    public static PayloadIndex text(TextAnalysis analysis) {
        return new PayloadIndex(IndexType.TEXT, analysis, false, false, null, Payloads.empty());
    }
    /** Returns a copy with or without {@link TextAnalysis#extendedFolding}. */
    public PayloadIndex extendedFolding(boolean isExtended) {
        return new PayloadIndex(type, analysis.extendedFolding(isExtended), phraseMatching, scoring, nested, options);
    }

    /** Returns a copy of a text index with or without positions for phrases. A change rebuilds the index. */
    public PayloadIndex phraseMatching(boolean phraseMatching) {
        return new PayloadIndex(type, analysis, phraseMatching, scoring, nested, options);
    }

    /** Returns a copy of a text index that can or cannot rank points. A change rebuilds the index. */
    public PayloadIndex scoring(boolean scoring) {
        return new PayloadIndex(type, analysis, phraseMatching, scoring, nested, options);
    }

    /** Returns a copy that indexes each object of an array separately, such as {@code offers} for {@code offers[].title}. */
    public PayloadIndex nested(String array) {
        return new PayloadIndex(type, analysis, phraseMatching, scoring, PayloadPath.parse(array), options);
    }

    /** Returns the number of steps in the field's path that lead to a document, which is 0 unless the index is nested. */
    public int documentDepth() {
        if (nested == null) {
            return 0;
        }
        return nested.steps().size() + (nested.steps().getLast() instanceof PayloadPath.Each ? 0 : 1);
    }

    /** Returns a copy with the given {@link #EXPLICIT_DEFAULTS}. */
    public PayloadIndex explicitDefaults(List<String> names) {
        ObjectNode changed = options.deepCopy();
        changed.remove(EXPLICIT_DEFAULTS);
        names.forEach(name -> changed.withArrayProperty(EXPLICIT_DEFAULTS).add(name));
        return new PayloadIndex(type, analysis, phraseMatching, scoring, nested, changed);
    }
}
