package io.grape.model.schema;

/** How vectors are compared, which defines the score of a nearest search. */
public enum Metric {
    /** Inner product; larger is nearer. */
    DOT,
    /** Cosine similarity; larger is nearer. Vectors are normalised when written, and a zero vector scores 0. */
    COSINE,
    /** Euclidean distance, not squared; smaller is nearer. */
    EUCLIDEAN,
    /** Sum of absolute differences; smaller is nearer. */
    MANHATTAN
}
