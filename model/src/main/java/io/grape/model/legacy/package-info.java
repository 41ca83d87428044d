/**
 * What only the data of earlier releases needs. All methods are thread-safe.
 *
 * <ul>
 *   <li>{@link io.grape.model.legacy.Bm25Markers}: sparse vectors with the BM25 tokens of 0.4.0 and earlier.
 *   <li>{@link io.grape.model.legacy.VersionedJson}: catalog changes in the logs of 0.5.0.
 * </ul>
 *
 * <p>{@link io.grape.model.schema.Bm25Tokens}, which tells those vectors from newer ones, is public API and therefore not here.
 */
@NullMarked
package io.grape.model.legacy;

import org.jspecify.annotations.NullMarked;
