package io.grape.model.query;

/**
 * One value of a facet.
 *
 * @param value a String, Long or Boolean
 * @param count number of matching points that have the value
 */
public record FacetCount(Object value, long count) {}
