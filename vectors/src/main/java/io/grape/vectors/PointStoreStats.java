package io.grape.vectors;

/**
 * Statistics of a {@link PointStore}. The values are not read atomically.
 *
 * @param livePoints number of points that a search can return
 * @param deletedRows number of rows of overwritten and deleted points that still occupy space
 * @param segments number of data files
 * @param fileBytes total size of all files, including the id map
 * @param budgetBytes maximum total size of all files
 * @param idMapEntries capacity of the id map
 * @param sequence number of operations applied since the store was created
 */
public record PointStoreStats(
        long livePoints,
        long deletedRows,
        int segments,

        long fileBytes,
        long budgetBytes,
        long idMapEntries,
        long sequence) {}
