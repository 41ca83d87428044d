package io.grape.client.collection;

/**
 * A position in a Raft group's log. Positions are comparable only within the same group.
 *
 * @param groupId id of the Raft group
 * @param index index of an entry in that group's log
 * @see Consistency#atLeast(Position)
 */
public record Position(int groupId, long index) {}
