/**
 * The immutable arguments and results of {@link io.grape.client.CollectionClient}. Points, hits and requests are in
 * {@code io.grape.model}.
 */
@NullMarked
package io.grape.client.collection;

import org.jspecify.annotations.NullMarked;
