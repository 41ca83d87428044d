/**
 * Resumable, exactly-once import of vector files, used by {@code grape ingest}. Start at
 * {@link io.grape.ingest.IngestRun}.
 *
 * <p>The calling thread reads rows and sends batches ({@link io.grape.ingest.FileIngest}). The client's polling
 * thread records outcomes in the {@link io.grape.ingest.BatchTracker}. An optional third thread measures search
 * latency.
 */
@NullMarked
package io.grape.ingest;

import org.jspecify.annotations.NullMarked;
