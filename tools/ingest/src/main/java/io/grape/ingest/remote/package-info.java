/**
 * Reads the databases that {@code grape migrate} copies from. Start with {@link io.grape.ingest.remote.RemoteSource}.
 * {@link io.grape.ingest.remote.RemoteRows} fetches pages on a thread of its own; everything else runs on the caller's.
 */
@NullMarked
package io.grape.ingest.remote;

import org.jspecify.annotations.NullMarked;
