/**
 * Payload and sparse vector indexes, kept in one Lucene index per store. Automatic indexes are in a second one.
 *
 * <p>Query workers and the apply thread read through a {@link io.grape.store.index.PayloadSearcher}. One background
 * thread, the {@link io.grape.store.index.PayloadIndexer}, writes. See {@code docs/design/payload-index.md}.
 */
@NullMarked
package io.grape.store.index;

import org.jspecify.annotations.NullMarked;
