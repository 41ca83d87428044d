package io.grape.client.feed;

import io.grape.client.collection.Position;
import io.grape.model.query.Hit;
import io.grape.model.update.Update;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A committed change, as reported by a {@link io.grape.client.ChangeFeed}.
 *
 * @param position position of the change's log entry
 * @param kind the type of change
 * @param collectionId id of the affected collection; -1 for migrations, aliases and for {@link Kind#CREATED}, whose log
 *     entry does not contain the id
 * @param name new name of a created, renamed or published collection; otherwise empty
 * @param points upserted points with their versions and their vectors and payloads as sent, or deleted points with only
 *     their ids; otherwise empty
 * @param move details of a shard migration; otherwise {@code null}
 * @param batch the operations of an {@link Kind#UPDATED} change, or those that create the shard keys of a
 *     {@link Kind#RESTORED} one; otherwise {@code null}
 */
public record Change(
        Position position,
        Kind kind,
        int collectionId,
        String name,
        List<Hit> points,
        @Nullable ShardMove move,
        @Nullable Batch batch) {
    /** The type of a change. */
    public enum Kind {
        /** The bulk or callback API inserted or replaced points. */
        UPSERTED,
        /** The bulk or callback API deleted points. The change lists every requested id, including those that did not exist. */
        DELETED,
        /** A part of a write through the collection API, REST or gRPC changed at least one point; see {@link Batch}. */
        UPDATED,
        /** A restore wrote points. The change lists only their ids and shard keys. */
        RESTORED,
        /** A collection was created. */
        CREATED,
        /** A collection and its points were dropped. */
        DROPPED,
        /** A dropped collection was brought back with its id and points, which the feed does not repeat. */
        UNDROPPED,
        /** A collection was renamed. */
        RENAMED,
        /** A restore gave a collection its name and aliases, and dropped any collection that had the name. */
        PUBLISHED,
        /** The schema of a collection changed; look it up for the result. */
        ALTERED,
        /** Aliases changed; list them for the result. */
        ALIASES_CHANGED,
        /** A shard migrated to this group. Earlier writes to it are in the source group's log. */
        SHARD_ADDED,
        /** A shard migrated out of this group. Later writes to it are in the destination group's log. */
        SHARD_REMOVED
    }

    /**
     * A transfer of shard ownership between two groups. To merge the feeds of several groups, order each shard's
     * writes by shard epoch and then by log index.
     *
     * @param shard the shard number
     * @param shardEpoch ownership epoch, which increases with each migration; both groups report the same value
     * @param otherGroup the source group of an incoming shard, or the destination group of an outgoing one
     */
    public record ShardMove(int shard, long shardEpoch, int otherGroup) {}

    /**
     * Operations that were applied together. The log holds operations, not their results: it does not tell which points
     * a filter, mode or condition selected. Applying them to the same shards of an identical copy gives the same points.
     *
     * @param operations the operations in order, without their version conditions, which all held
     * @param shards the shards to which the operations were confined; must not be modified
     */
    public record Batch(List<Update> operations, BitSet shards) {}

    /** Creates a change without a shard migration or operations. */
    public Change(Position position, Kind kind, int collectionId, String name, List<Hit> points) {
        this(position, kind, collectionId, name, points, null, null);
    }

    /** Creates a change with an unmodifiable copy of {@code points}. */
    public Change {
        points = List.copyOf(points);
    }
}
