package io.grape.shards.planner;

/** Reasons for moving a replica, in descending priority. */
public enum MoveReason {
    /** The replica's node was removed or is draining, or the unit is under-replicated. */
    REPAIR,
    /** The replica's zone holds too many replicas of the unit. */
    ZONE,
    /** The replica's node exceeds its replica quota. */
    COUNT,
    /** The replica's node exceeds its share of the load or of the data. */
    LOAD
}
