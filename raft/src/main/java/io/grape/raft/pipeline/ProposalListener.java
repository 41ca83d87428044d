package io.grape.raft.pipeline;

import org.agrona.DirectBuffer;

/** Observes the commands that a leader appends to its logs. Called on the pipeline thread; must not block. */
@FunctionalInterface
public interface ProposalListener {
    /**
     * Called before the entry is written or sent.
     *
     * @param slot the group's slot in the {@link GroupTable}
     * @param command valid only during this call
     * @param cycleNs when the duty cycle began
     */
    void onProposed(int slot, long index, DirectBuffer command, int offset, int length, long cycleNs);
}
