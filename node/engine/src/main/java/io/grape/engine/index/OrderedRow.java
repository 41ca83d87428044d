package io.grape.engine.index;

/**
 * A row and one of its values in the field by which rows are ordered.
 *
 * @param row row number
 * @param value a Double for a float index if that is exact, otherwise a Long or BigInteger; epoch microseconds for a datetime
 */
public record OrderedRow(int row, Number value) {}
