/**
 * Deterministic text analysis for text indexes and BM25, built on Lucene's analysis components.
 */
@NullMarked
package io.grape.engine.text;

import org.jspecify.annotations.NullMarked;
