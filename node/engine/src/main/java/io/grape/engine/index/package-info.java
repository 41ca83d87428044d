/**
 * Payload and sparse vector indexes, kept in one Lucene index per store. Automatic indexes are in a second one.
 *
 * <p>Query workers and the apply thread read through a {@link io.grape.engine.index.PayloadSearcher}. One background
 * thread, the {@link io.grape.engine.index.PayloadIndexer}, writes. See {@code docs/design/indexes.md#payload-indexes}.
 */
@NullMarked
package io.grape.engine.index;

import org.jspecify.annotations.NullMarked;
