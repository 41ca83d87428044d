package io.grape.engine.index;

/**
 * A result of a sparse vector search.
 *
 * @param row row number
 * @param score dot product with the query
 */
public record ScoredRow(int row, float score) {}
