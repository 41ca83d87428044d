package io.grape.codecs;

import io.grape.codecs.sbe.PurgeCollectionDecoder;
import java.util.HashMap;
import java.util.Map;

/**
 * The arguments of {@link Operation#PURGE_COLLECTION}.
 *
 * @param requestId identifies the repetitions of one request
 * @param collectionId the live collection, or {@link #NO_COLLECTION}
 * @param indexByGroup log indexes that include every deletion to erase
 * @param name the name that is purged
 */
public record PurgeRequest(long requestId, int collectionId, Map<Integer, Long> indexByGroup, String name) {
    /** No live collection has the name. */
    public static final int NO_COLLECTION = 0;

    /** Returns the last request of a purge, which tells each node's audit log that all nodes are done. */
    public PurgeRequest confirmation() {
        return new PurgeRequest(requestId, collectionId, Map.of(), name);
    }

    /** Returns whether this is a {@link #confirmation}. */
    public boolean isConfirmation() {
        return indexByGroup.isEmpty();
    }

    /** Decodes a request. */
    public static PurgeRequest of(RequestView request) {
        PurgeCollectionDecoder message = request.decode(new PurgeCollectionDecoder());
        Map<Integer, Long> indexes = new HashMap<>();
        message.positions().forEach(position -> indexes.put(position.groupId(), position.index()));
        return new PurgeRequest(message.requestId(), message.collectionId(), indexes, message.name());
    }
}
