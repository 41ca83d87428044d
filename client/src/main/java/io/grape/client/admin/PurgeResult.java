package io.grape.client.admin;

import java.util.List;

/**
 * A purge that every node has completed.
 *
 * @param collectionExists whether a live collection has the name; if not, and none was removed, check its spelling
 * @param removedCollections number of dropped collections of that name that were removed permanently
 * @param nodeIds the nodes whose files were purged, in ascending order
 */
public record PurgeResult(boolean collectionExists, int removedCollections, List<Integer> nodeIds) {
    public PurgeResult {
        nodeIds = List.copyOf(nodeIds);
    }
}
