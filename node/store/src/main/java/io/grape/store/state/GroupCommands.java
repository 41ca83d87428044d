package io.grape.store.state;

import io.grape.store.migration.GroupRows;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.platform.HotPath;
import java.util.Set;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Extends the state machine with group-specific state: cluster metadata in the metadata group, and shard ownership in
 * a data group.
 *
 * <p>This state is replicated, so implementations must be deterministic. Methods are called on the apply thread
 * unless noted otherwise; {@link #checkOwnership} is thread-safe.
 */
public interface GroupCommands {
    /** An implementation that owns every point and has no commands or state. */
    GroupCommands NONE = new GroupCommands() {
        @Override
        public boolean apply(int templateId, long index, DirectBuffer payload, int offset, int length) {
            return false;
        }

        @Override
        @HotPath
        public ErrorCode checkOwnership(int collectionId, long idHigh, long idLow) {
            return ErrorCode.OK;
        }

        @Override
        public byte[] save() {
            return new byte[0];
        }

        @Override
        public void load(byte[] state) {
            if (state.length != 0) {
                throw new IllegalArgumentException(
                        "cannot load " + state.length + " bytes of command state into a group without commands");
            }
        }

        @Override
        public long hash() {
            return 0;
        }
    };

    /**
     * Applies a committed command.
     *
     * @return false if the command is unknown, which stops the state machine
     */
    boolean apply(int templateId, long index, DirectBuffer payload, int offset, int length);

    /** Removes and returns the remaining work of the command just applied, or null if the command is finished. */
    default @Nullable EntryTask takeTask() {
        return null;
    }

    /** Returns the shards gained or lost by the last command, for notifying change subscribers. */
    default Set<Integer> migratedShards() {
        return Set.of();
    }

    /**
     * Checks whether the group may write a point. Called when a write arrives and again when it is applied.
     *
     * @return {@code OK}; {@code NOT_OWNER}, which is final for this write; or {@code MIGRATING}, which is temporary
     */
    @HotPath
    ErrorCode checkOwnership(int collectionId, long idHigh, long idLow);

    /**
     * Returns the version of a point written at the given log index. A point's versions strictly increase, even if
     * its shard migrates to a group with a shorter log.
     */
    @HotPath
    default long versionOf(int collectionId, long idHigh, long idLow, long index) {
        return index;
    }

    /** Returns the number that {@link #versionOf} currently adds to the log index for the points of a shard. */
    default long versionBase(int shard) {
        return 0;
    }

    /** Returns the number of shards in the cluster. Thread-safe. */
    default int shardCount() {
        return 1;
    }

    /** Returns the shard of a point. Thread-safe. */
    default int shardOf(int collectionId, long idHigh, long idLow) {
        return 0;
    }

    /** Like {@link #checkOwnership}, for all points of a shard. Thread-safe. */
    default ErrorCode checkShard(int shard) {
        return ErrorCode.OK;
    }

    /** Provides access to the group's points and deduplication state. Called once, before any other method. */
    default void bind(GroupRows rows) {}

    /** Called for each point that an entry upserts or deletes, while {@link #tracksChanges} is true. */
    default void onPointChanged(int collectionId, long idHigh, long idLow, long index) {}

    /** Counts an upsert or delete towards its shard's load. Called before version conditions are checked. */
    @HotPath
    default void recordWrite(int collectionId, long idHigh, long idLow, int bytes) {}

    /** Returns whether {@link #onPointChanged} must be called for each written point. */
    @HotPath
    default boolean tracksChanges() {
        return false;
    }

    /** Returns the size of the staged points that will soon need space in the stores. Thread-safe. */
    @HotPath
    default long incomingBytes() {
        return 0;
    }

    /**
     * Adds a node to the cluster or removes it. Supported only by the metadata group.
     *
     * @param endpoint {@code host:port}, or empty to remove the node
     * @param isForced whether to remove the node even if it still hosts replicas
     * @return {@code OK}, or the reason for rejection
     */
    default ErrorCode changeNode(int nodeId, String endpoint, boolean isForced) {
        return ErrorCode.NOT_OWNER;
    }

    /** Checks the arguments of {@link #changeNode} before the request is appended to the log. Thread-safe. */
    default ErrorCode validateNode(int nodeId, String endpoint) {
        return ErrorCode.NOT_OWNER;
    }

    /** Returns why {@link #validateNode} or {@link #changeNode} has just failed on the calling thread. */
    default String describeNodeRejection(int nodeId, String endpoint) {
        return "only the metadata group can add or remove node " + nodeId + "; send the request to group 0";
    }

    /** Serializes the state deterministically. */
    byte[] save();

    /** Replaces the state with the output of {@link #save}. Followed by a call to {@link #onLoaded}. */
    void load(byte[] state);

    /** Called once the stores of the loaded state are installed and the previous stores are closed. */
    default void onLoaded() {}

    /** Returns a hash of the state. */
    long hash();

    /**
     * Returns the cluster's random identifier, which backups record. It is 0 until the metadata group has assigned it, and
     * in a data group. Thread-safe.
     */
    @HotPath
    default long clusterUid() {
        return 0;
    }

    /** Returns the number of voters assigned to a data group, or 0 if this state does not record it. Thread-safe. */
    default int desiredReplicas(int groupId) {
        return 0;
    }

    /** Returns the highest feature version that the group may activate. Only the metadata group limits it. Thread-safe. */
    @HotPath
    default int maxFeatureVersion() {
        return Integer.MAX_VALUE;
    }
}
