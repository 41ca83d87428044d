package io.grape.shards.migration.group;

/**
 * The destination's copy position, from which a sender can resume.
 *
 * @param stagedIndex source log index up to which the copy is complete
 * @param attempt highest attempt started; a new attempt must use a higher number
 * @param nextSequence sequence number of the next chunk expected in that attempt
 */
public record ChunkCursor(long stagedIndex, long attempt, int nextSequence) {}
