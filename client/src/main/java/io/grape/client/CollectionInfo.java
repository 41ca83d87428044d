package io.grape.client;

import io.grape.codecs.sbe.ElementType;
import io.grape.codecs.sbe.Metric;

/**
 * Describes a collection, and identifies it in requests. Obtain it once from {@link GrapeClient#createCollection} or
 * {@link GrapeClient#collection} and reuse it.
 *
 * @param id id assigned by the cluster; unaffected by a rename
 * @param name 1 to 128 characters from {@code a-z}, {@code 0-9}, {@code _} and {@code -}
 * @param dimension number of dimensions of each vector
 * @param metric distance metric used by searches
 * @param elementType data type of the vector elements
 * @param points number of points at the time this description was fetched
 */
public record CollectionInfo(int id, String name, int dimension, Metric metric, ElementType elementType, long points) {}
