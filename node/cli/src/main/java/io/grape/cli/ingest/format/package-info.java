/**
 * Streaming readers for vector file formats. Start at {@link io.grape.cli.ingest.format.InputFormat}.
 *
 * <p>Each reader is used by one thread and buffers only part of the file. An invalid row is returned with a rejection
 * reason. Corruption that prevents further reading fails with {@code DATA_CORRUPT}.
 */
@NullMarked
package io.grape.cli.ingest.format;

import org.jspecify.annotations.NullMarked;
