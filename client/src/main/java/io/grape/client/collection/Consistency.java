package io.grape.client.collection;

import io.grape.platform.HotPath;
import java.util.List;

/**
 * The consistency level of a read, which determines how stale its result may be.
 *
 * <ul>
 *   <li>{@link #LINEARIZABLE} observes every acknowledged write.
 *   <li>{@link #atLeast(List)} provides read-your-writes or monotonic reads from any replica.
 *   <li>{@link #LOCAL} never waits for replication, but may return stale data.
 * </ul>
 *
 * <pre>{@code
 * WriteResult write = films.upsert(points);
 * films.withConsistency(Consistency.atLeast(write.positions())).query(nearest(vector));
 * }</pre>
 *
 * <p>The guarantee applies to each Raft group separately; there is no cluster-wide snapshot.
 *
 * @param kind the type of guarantee
 * @param minPosition minimum applied index for groups not listed in {@code positions}; must be 0 unless {@code kind}
 *     is {@link Kind#AT_LEAST_POSITION}
 * @param positions minimum applied index for specific groups; must be empty unless {@code kind} is
 *     {@link Kind#AT_LEAST_POSITION}
 */
public record Consistency(Kind kind, long minPosition, List<Position> positions) {
    /** The type of guarantee that a read provides. */
    public enum Kind {
        /** The read observes every write acknowledged before it started. */
        LINEARIZABLE,
        /** Any replica may serve the read once it has applied a given log position. */
        AT_LEAST_POSITION,
        /** Any replica may serve the read from its current, possibly stale, state. */
        LOCAL
    }

    /** Observes every write acknowledged before the read started. Served by any up-to-date replica. */
    public static final Consistency LINEARIZABLE = new Consistency(Kind.LINEARIZABLE, 0);

    /** Reads the current state of any replica, which may be stale. */
    public static final Consistency LOCAL = new Consistency(Kind.LOCAL, 0);

    /**
     * Validates the arguments and copies {@code positions}.
     *
     * @throws IllegalArgumentException if an index is negative, or {@code kind} does not accept a position
     */
    public Consistency {
        positions = List.copyOf(positions);
        boolean isNegative = minPosition < 0 || positions.stream().anyMatch(position -> position.index() < 0);
        boolean hasPosition = minPosition != 0 || !positions.isEmpty();
        if (isNegative || (kind != Kind.AT_LEAST_POSITION && hasPosition)) {
            throw new IllegalArgumentException("positions must be non-negative and require AT_LEAST_POSITION: kind="
                    + kind + " minPosition=" + minPosition + " positions="
                    + positions.stream()
                            .map(at -> at.groupId() + ":" + at.index())
                            .toList());
        }
    }

    /**
     * Creates a level that requires the same log index in every group. A non-zero index is meaningful only in a
     * cluster with one data group.
     *
     * @param kind the type of guarantee
     * @param minPosition minimum applied index; must be 0 unless {@code kind} is {@link Kind#AT_LEAST_POSITION}
     */
    public Consistency(Kind kind, long minPosition) {
        this(kind, minPosition, List.of());
    }

    /**
     * Requires the replica of one group to have applied a position. Use {@link #atLeast(List)} if the earlier
     * operation may have involved several groups.
     *
     * @param position position of an earlier write or read
     * @return a level that waits for that position and does not constrain other groups
     */
    public static Consistency atLeast(Position position) {
        return atLeast(List.of(position));
    }

    /**
     * Requires the replicas to have applied the given positions.
     *
     * @param positions positions of an earlier operation, such as {@link WriteResult#positions()}; at most one per
     *     group
     * @return a level that waits for those positions and does not constrain other groups
     */
    public static Consistency atLeast(List<Position> positions) {
        return new Consistency(Kind.AT_LEAST_POSITION, 0, positions);
    }

    /**
     * Returns the log index that a replica must have applied before it serves the read.
     *
     * @param groupId the replica's group
     * @return the minimum index, or 0 if there is none
     */
    @HotPath
    public long minPosition(int groupId) {
        for (int i = 0; i < positions.size(); i++) {
            if (positions.get(i).groupId() == groupId) {
                return positions.get(i).index();
            }
        }
        return minPosition;
    }
}
