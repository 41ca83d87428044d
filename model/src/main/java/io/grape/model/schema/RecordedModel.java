package io.grape.model.schema;

import io.grape.model.Checks;
import io.grape.model.ModelException;
import io.grape.model.Payloads;

/**
 * The embedding model whose vectors a named vector holds. It is recorded as an <i>identity</i>: the model's name and, in
 * parentheses, the settings that determine its vectors. A name alone is completed by the next write of a document.
 */
public final class RecordedModel {
    /** The member of {@link VectorSpec#options} that holds the record. */
    public static final String OPTION = "embedding_model";

    /** Maximum length of an identity, in characters. */
    public static final int MAX_CHARS = 1024;

    private RecordedModel() {}

    /** Returns the record of a vector, which is empty if it has none. */
    public static String of(VectorSpec spec) {
        return spec.options().path(OPTION).asString("");
    }

    /** Returns the name in a record or an identity. */
    public static String name(String identity) {
        return identity.split(" ", 2)[0];
    }

    /** Throws {@link ModelException} unless the record admits a model. Apply depends on this rule. */
    public static void check(String recorded, String identity) {
        if (!recorded.isEmpty() && !recorded.equals(identity) && !recorded.equals(name(identity))) {
            throw ModelException.badRequest("the vector holds embeddings of the model " + recorded
                    + ", which cannot be compared with those of " + identity
                    + "; use that model with the same settings on every node, or add another named vector");
        }
    }

    /** Throws {@link ModelException} if vectors that come from one named vector cannot be used in another. */
    public static void checkComparable(VectorSpec target, VectorSpec source) {
        if (!of(source).isEmpty() && !of(source).equals(name(of(target)))) {
            check(of(target), of(source));
        }
    }

    /** Returns the change that records a model; throws {@link ModelException} if the vector cannot take it. */
    public static SchemaChange record(VectorColumn column, String identity) {
        checkIsDense(column, name(identity));
        check(of(column.spec()), identity);
        return new SchemaChange.ConfigureVector(
                column.name(), null, Payloads.empty().put(OPTION, identity));
    }

    /** Throws {@link ModelException} if the vector is sparse. */
    public static void checkIsDense(VectorColumn column, String model) {
        if (column.spec().kind() == VectorSpec.Kind.SPARSE) {
            throw ModelException.badRequest("model " + Checks.quote(model) + " gives dense vectors, but vector "
                    + Checks.quote(column.name()) + " is sparse; use the model qdrant/bm25, or a dense vector");
        }
    }
}
