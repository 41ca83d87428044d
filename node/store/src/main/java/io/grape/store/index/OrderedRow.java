package io.grape.store.index;

/**
 * A row and one of its values in the field by which rows are ordered.
 *
 * @param row row number
 * @param value a Double for a float index, otherwise a Long; datetimes are microseconds since the epoch
 */
public record OrderedRow(int row, Number value) {}
