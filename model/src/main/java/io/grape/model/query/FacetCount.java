package io.grape.model.query;

/**
 * One value of a facet.
 *
 * @param value a String, Long or Boolean; a BigInteger for an integer of 2^63 or more
 * @param count number of matching points that have the value
 */
public record FacetCount(Object value, long count) {}
