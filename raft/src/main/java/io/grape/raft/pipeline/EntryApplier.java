package io.grape.raft.pipeline;

import org.agrona.DirectBuffer;

/**
 * The state machine of a Raft group.
 *
 * <p>Called on the apply thread in index order, once per entry during the lifetime of the process. Implementations
 * must be deterministic: the same entries must produce the same state on every replica. An exception stops the node.
 */
public interface EntryApplier {
    /**
     * Applies one committed entry, or the first slice of a long one; see {@link #isApplying}.
     *
     * @param index log index of the entry
     * @param entryType SBE value of {@code EntryType}
     * @param payload view of the mapped journal; valid only during this call
     * @param offset start of the payload in the buffer
     * @param length payload length in bytes
     */
    void apply(long index, short entryType, DirectBuffer payload, int offset, int length);

    /**
     * Returns whether the last entry is unfinished. The caller then calls {@link #resume} until it is finished, and
     * may serve other groups in between. Only a finished entry counts as applied.
     */
    default boolean isApplying() {
        return false;
    }

    /** Runs the next slice of the unfinished entry. */
    default void resume() {
        throw new IllegalStateException("no entry is being applied");
    }
}
