package io.grape.codecs;

import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.ErrorReason;

/** The causes of {@code BACK_PRESSURE}. Each is the {@link ErrorReason} of the same name, and a label of the metric. */
public enum BackPressure {
    /** A queue or a memory budget is full. */
    OVERLOAD("the node has too many requests in flight", "retry later, or send fewer at once"),
    /** The copy of a shard must catch up with the writes. */
    MIGRATION("writes are throttled for a shard migration", "retry later, or pause the rebalance"),
    /** The write fits the disk, but not together with those in flight. */
    DISK_SPACE("disk space is too low for the writes in flight", "retry later, or free some space"),
    /** Too many vectors are not indexed yet. */
    INDEXING("writes are throttled by the indexing backlog", "write more slowly, or give the nodes more processors"),
    /** Leadership is being transferred, or the leader has yet to apply earlier entries. */
    NEW_LEADER("a new leader is taking over the group", "retry shortly"),
    /** A backup holds writes back. */
    BACKUP("a backup is pinning the group's state", "retry shortly"),
    /** The group has yet to apply a change to the collection. */
    CATALOG_CHANGE("a change to the collection is still reaching this group", "retry shortly"),
    /** An administrative request must wait for an earlier one, or for an upgrade. */
    CLUSTER_CHANGE("a change to the cluster is still in progress", "retry shortly"),
    /** The replica is applying entries or replacing a store. */
    REPLICA_BUSY("the replica is updating its state", "retry shortly"),
    /** A later part of an update waits for the tokens of strict mode. */
    RATE_LIMIT("the rest of the update waits for the write rate limit", "retry later"),
    /** The queue of replies to the client is full. */
    SLOW_CLIENT("the client receives its replies too slowly", "send fewer reads at once"),
    /** The client no longer needs the read. */
    CANCELLED("the client cancelled the read", "send it again");

    private static final BackPressure[] CAUSES = values();

    private final String cause;
    private final String message;

    @SuppressWarnings("ImmutableEnumChecker") // The record and its components are immutable.
    private final ErrorDetails details = ErrorDetails.of(ErrorReason.valueOf(name()), "");

    BackPressure(String cause, String remedy) {
        this.cause = cause;
        this.message = cause + "; " + remedy;
    }

    /** Returns the cause that is a reason, or {@link #OVERLOAD} for any other reason. */
    public static BackPressure of(ErrorReason reason) {
        for (BackPressure candidate : CAUSES) {
            if (candidate.details.reason() == reason) {
                return candidate;
            }
        }
        return OVERLOAD;
    }

    /** Returns the cause and the usual remedy. */
    public String message() {
        return message;
    }

    /** Returns details whose reason is this cause. */
    public ErrorDetails details() {
        return details;
    }

    /** Returns the error with the usual remedy. */
    public GrapeException error() {
        return new GrapeException(ErrorCode.BACK_PRESSURE, details, message);
    }

    /** Returns an error whose message is the cause, followed by an explanation that includes a remedy. */
    public GrapeException error(String explanation) {
        return new GrapeException(ErrorCode.BACK_PRESSURE, details, cause + ": " + explanation);
    }

    /** Records this cause as the request's rejection, and returns {@code BACK_PRESSURE}. Does not allocate. */
    public ErrorCode reject(RequestView request) {
        return request.reject(ErrorCode.BACK_PRESSURE, details, message);
    }
}
