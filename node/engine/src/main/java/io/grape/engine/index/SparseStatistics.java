package io.grape.engine.index;

/**
 * The counts of live points from which inverse document frequencies are computed.
 *
 * @param points number of points whose sparse vector has at least one index
 * @param frequencies for each requested index, the number of points whose vector contains it
 */
@SuppressWarnings("ArrayRecordComponent") // The caller owns the array.
public record SparseStatistics(long points, long[] frequencies) {}
