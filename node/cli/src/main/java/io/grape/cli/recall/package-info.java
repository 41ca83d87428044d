/**
 * Measures the recall of approximate search on a live collection, on the calling thread. Start with
 * {@link io.grape.cli.recall.RecallMeter}.
 */
@NullMarked
package io.grape.cli.recall;

import org.jspecify.annotations.NullMarked;
