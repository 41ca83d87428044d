package io.grape.model.schema;

import io.grape.model.Payloads;
import io.grape.model.Vector;
import java.util.Objects;
import tools.jackson.databind.node.ObjectNode;

/**
 * The definition of a named vector.
 *
 * @param kind the shape of its values
 * @param dimension number of dimensions, from 1 to 65,536; 0 for a sparse vector
 * @param metric distance metric; always {@code DOT} for a sparse vector
 * @param datatype storage type; always {@code FLOAT32} for a sparse vector
 * @param idf whether the weights of a sparse query are multiplied by their inverse document frequency
 * @param options Qdrant tuning options, which are stored and reported but have no effect, {@link Bm25Tokens#OPTION} and
 *     {@link RecordedModel#OPTION}
 */
public record VectorSpec(Kind kind, int dimension, Metric metric, Datatype datatype, boolean idf, ObjectNode options) {
    /** The shape of a vector's values. */
    public enum Kind {
        /** See {@link Vector.Dense}. */
        DENSE,
        /** See {@link Vector.Sparse}. */
        SPARSE,
        /** See {@link Vector.Multi}. */
        MULTI
    }

    public VectorSpec {
        Objects.requireNonNull(metric, "metric");
    }

    /** Defines a dense float32 vector. */
    public static VectorSpec dense(int dimension, Metric metric) {
        return new VectorSpec(Kind.DENSE, dimension, metric, Datatype.FLOAT32, false, Payloads.empty());
    }
    /** Defines a float32 multi-vector whose rows have {@code dimension} components. */
    public static VectorSpec multi(int dimension, Metric metric) {
        return new VectorSpec(Kind.MULTI, dimension, metric, Datatype.FLOAT32, false, Payloads.empty());
    }
    /** Defines a sparse vector. */
    public static VectorSpec sparse() {
        return new VectorSpec(Kind.SPARSE, 0, Metric.DOT, Datatype.FLOAT32, false, Payloads.empty());
    }
    /** Defines a sparse vector with IDF weighting, for keyword search with {@link Vector#text}. */
    public static VectorSpec bm25() {
        return sparse().idf(true);
    }
    /** Returns a copy with the given storage type. */
    public VectorSpec datatype(Datatype datatype) {
        return new VectorSpec(kind, dimension, metric, datatype, idf, options);
    }

    /** Returns a copy with or without IDF weighting. */
    public VectorSpec idf(boolean idf) {
        return new VectorSpec(kind, dimension, metric, datatype, idf, options);
    }

    /** Returns a copy with the given tuning options. */
    public VectorSpec options(ObjectNode options) {
        return new VectorSpec(kind, dimension, metric, datatype, idf, options);
    }

    /** Returns whether a larger score of a nearest search means a nearer point. */
    public boolean largerIsNearer() {
        return metric == Metric.DOT || metric == Metric.COSINE;
    }
}
