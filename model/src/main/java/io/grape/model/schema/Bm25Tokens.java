package io.grape.model.schema;

import tools.jackson.databind.node.ObjectNode;

/**
 * The tokens into which a sparse vector turns text. Stored hashes cannot be converted, so each vector keeps the tokens with
 * which it was created. A new one gets {@link #QDRANT} once every node supports that, unless it is being restored.
 */
public enum Bm25Tokens {
    /** Those of Qdrant's model {@code qdrant/bm25}. */
    QDRANT("qdrant"),
    /** Those of release 0.4.0 and earlier. A query also looks for Qdrant's, because vectors may have been copied from there. */
    LEGACY("legacy");

    /** The member of {@link VectorSpec#options} that holds the choice. A stored definition omits it for {@link #LEGACY}. */
    public static final String OPTION = "bm25_tokens";

    private final String value;

    Bm25Tokens(String value) {
        this.value = value;
    }

    /** Returns the tokens of a stored definition. */
    public static Bm25Tokens of(VectorSpec stored) {
        return QDRANT.isChosenBy(stored.options()) ? QDRANT : LEGACY;
    }

    /** Returns whether the options of a vector ask for these tokens. */
    public boolean isChosenBy(ObjectNode options) {
        return value.equals(options.path(OPTION).asString(""));
    }

    /** Returns a definition that asks for these tokens, unless it is not sparse or has chosen already. */
    public VectorSpec asDefaultFor(VectorSpec spec) {
        return spec.kind() != VectorSpec.Kind.SPARSE || spec.options().has(OPTION)
                ? spec
                : spec.options(spec.options().deepCopy().put(OPTION, value));
    }

    /** Returns the form in which the catalog stores a new vector, with these tokens as the default. */
    public VectorSpec toStored(VectorSpec requested) {
        VectorSpec spec = asDefaultFor(requested);
        // Replicas of release 0.4.0 drop the option.
        return LEGACY.isChosenBy(spec.options())
                ? spec.options(spec.options().deepCopy().without(OPTION))
                : spec;
    }
}
