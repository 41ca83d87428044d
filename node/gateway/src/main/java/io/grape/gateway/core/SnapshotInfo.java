package io.grape.gateway.core;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A stored collection snapshot.
 *
 * @param name name of the file
 * @param bytes size of the file
 * @param created when the file was last written
 * @param checksum SHA-256 in hexadecimal, or null for a file that was copied into the directory
 */
public record SnapshotInfo(
        String name, long bytes, Instant created, @Nullable String checksum) {}
