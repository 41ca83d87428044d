package io.grape.ingest;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The outcome of a {@link Migrate} for one collection.
 *
 * @param collection name of the copy
 * @param copied what was written, or null if the collection was only compared
 * @param sourcePoints points in the source afterwards, except those that have expired or are about to
 * @param points points in the copy, with the same exception
 * @param sampledPoints points whose vectors and payload were compared
 * @param differences one sentence for each difference that was found
 */
public record MigrateResult(
        String collection,
        @Nullable IngestResult copied,
        long sourcePoints,
        long points,
        int sampledPoints,
        List<String> differences) {}
