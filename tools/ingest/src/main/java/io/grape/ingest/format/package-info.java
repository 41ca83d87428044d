/**
 * File formats for import and export. Start at {@link io.grape.ingest.format.Inputs}.
 *
 * <p>Each reader presents a file as a {@code Table} of named columns and leaves their roles to the mapping package.
 * Readers stream with bounded memory and are used by one thread.
 *
 * <p>Applications use only {@link io.grape.ingest.format.ReadOptions} and {@link io.grape.ingest.format.InputFormat}.
 * The other public types serve the parent package and may change in any release.
 */
@NullMarked
package io.grape.ingest.format;

import org.jspecify.annotations.NullMarked;
