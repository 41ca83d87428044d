package io.grape.vectors.model;

import io.grape.platform.HotPath;
import java.util.Locale;

/**
 * The definition of one named vector in a store. Each row has at most one value per column.
 *
 * @param id non-negative identifier, which is never reused after the column is dropped
 * @param kind shape of the values
 * @param dimension components per vector, from 1 to {@value #MAX_DIMENSION}; 0 for a sparse or opaque column
 * @param metric similarity function
 * @param datatype storage format of the components
 */
public record Column(int id, Kind kind, int dimension, Metric metric, Datatype datatype) {
    /** Maximum number of components of a dense vector. */
    public static final int MAX_DIMENSION = 65_536;

    /** In a collection with shard keys, holds the key and the application's id of every point. */
    public static final Column KEYED_ID = new Column(0x8000, Kind.OPAQUE, 0, Metric.DOT, Datatype.UINT8);

    /** In a collection with shard keys, holds the key of every key record. Named vectors have lower ids. */
    public static final Column SHARD_KEY = new Column(0x8001, Kind.OPAQUE, 0, Metric.DOT, Datatype.UINT8);

    /** The shape of a column's values. The ordinals are part of the file format. */
    public enum Kind {
        /** One vector, indexed by a graph. */
        DENSE,
        /** Pairs of an index and a weight, compared by dot product. */
        SPARSE,
        /** One or more vectors, compared by MaxSim. */
        MULTI,
        /** Bytes that are stored with the row and cannot be searched. */
        OPAQUE
    }

    public Column {
        if (id < 0) {
            throw new VectorsException(Reason.INVALID_SHAPE, "column id must not be negative, but was " + id);
        }
        if (kind != Kind.SPARSE && kind != Kind.OPAQUE && (dimension < 1 || dimension > MAX_DIMENSION)) {
            throw new VectorsException(
                    Reason.INVALID_SHAPE,
                    "dimension must be between 1 and " + MAX_DIMENSION + ", but was " + dimension);
        }
    }

    /** Returns a dense float32 column. */
    public static Column dense(int id, int dimension, Metric metric) {
        return new Column(id, Kind.DENSE, dimension, metric, Datatype.FLOAT32);
    }

    /** Returns a sparse column. */
    public static Column sparse(int id) {
        return new Column(id, Kind.SPARSE, 0, Metric.DOT, Datatype.FLOAT32);
    }

    /** Returns the stored size of one vector, without padding. */
    @HotPath
    public int vectorBytes() {
        return dimension * datatype.bytes();
    }

    /** Returns whether vectors are scaled to unit length when they are written. */
    @HotPath
    public boolean isNormalized() {
        return metric == Metric.COSINE && datatype != Datatype.UINT8;
    }

    /** Describes the column for an error message. */
    @Override
    public String toString() {
        String shape = dimension == 0 ? "" : ", " + dimension + " dimensions, " + metric + ", " + datatype;
        return ("column " + id + " (" + kind + shape + ")").toLowerCase(Locale.ROOT);
    }
}
