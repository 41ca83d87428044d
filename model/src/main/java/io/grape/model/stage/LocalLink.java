package io.grape.model.stage;

import io.grape.codecs.sbe.Consistency;
import io.grape.model.key.ShardKey;
import io.grape.model.schema.CollectionDefinition;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Lets a client in a node's process execute stages and list collections on the calling thread. Neither the stages nor their results are encoded
 * or copied.
 *
 * <p>The link either answers a read or declines it. It never reports an error: the client then sends the read through its
 * session, which alone queues, sheds, retries and rejects requests. Thread-safe.
 */
public interface LocalLink {
    /**
     * Who reads.
     *
     * @param credentials the API key or token; not modified
     * @param isGateway whether the caller is a gateway, which reports its requests to the node's metrics itself
     */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    record Caller(byte[] credentials, boolean isGateway) {}

    /** What is read. The components have the meaning of the same fields in a {@code Query}. */
    record Target(
            int groupId, int collectionId, long nameHash, Consistency consistency, long minPosition, int timeoutMs) {}

    /** A collection with its counts in all groups. */
    record Listed(CollectionDefinition definition, List<ShardKey> callerKeys, CollectionCounts counts) {}

    /** Collections at a revision of the catalog that every group has. */
    record Listing(List<Listed> collections, long revision) {}

    /**
     * Lists live collections, linearizably. A node with peers declines, because a listing reports the state of the leaders.
     * For a {@link io.grape.common.NonBlocking} thread, so does one whose listing would take long.
     *
     * @param name a name or alias, or empty for all
     * @return the listing, or null if it was declined
     */
    @Nullable
    Listing list(Caller caller, String name);

    /** Returns whether the node has a replica of a group, and capacity for another read. Does not block. */
    boolean isAvailable(int groupId);

    /**
     * Authorizes a read, waits for its consistency level and executes it. An interrupt stops it. For a
     * {@link io.grape.common.NonBlocking} thread, a read that would wait or take long is declined.
     *
     * @param stages stages that have passed {@link StageRules}
     * @return the results, or null if the read was declined
     */
    @Nullable
    GroupResult read(Caller caller, Target target, List<Stage> stages);
}
