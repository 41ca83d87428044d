package io.grape.query.index;

/**
 * The counts of live points from which inverse document frequencies are computed.
 *
 * @param points number of points that have the sparse vector
 * @param frequencies for each requested index, the number of points whose vector contains it
 */
@SuppressWarnings("ArrayRecordComponent") // The caller owns the array.
public record SparseStatistics(long points, long[] frequencies) {}
