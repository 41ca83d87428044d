/**
 * Import and export of files. Start at {@link io.grape.ingest.Import} or {@link io.grape.ingest.Export}.
 *
 * <p>In an import, the calling thread reads rows and sends batches ({@code FileIngest}). The client's polling thread
 * records outcomes in the {@code BatchTracker}. An optional third thread measures search latency.
 */
@NullMarked
package io.grape.ingest;

import org.jspecify.annotations.NullMarked;
