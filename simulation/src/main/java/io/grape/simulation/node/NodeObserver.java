package io.grape.simulation.node;

import io.grape.simulation.move.ReplicaLog;
import io.grape.store.state.StateMachine;
import org.agrona.DirectBuffer;

/** Hears what nodes do, for checks and traces. Called in the middle of a node's turn. */
public interface NodeObserver {
    /**
     * A node applied an entry.
     *
     * @param entryHash of type and payload
     * @param stateHash of the state after it
     */
    void onApplied(int nodeId, int groupId, long index, long entryHash, long stateHash);

    /**
     * A node's state machine carried a write out, for the first time as far as it knows.
     *
     * @param clientId who asked
     * @param sequence the client's number of the write
     */
    void onExecuted(int nodeId, int groupId, long index, long clientId, long sequence);

    /**
     * A node applied a command of a hand-off.
     *
     * @param frame the command
     * @param state of the group, after it
     */
    void onMove(int nodeId, int groupId, long index, DirectBuffer frame, int offset, int length, StateMachine state);

    /** A node applied a configuration of a group, or what group 0 says of replicas. */
    void onReplicas(ReplicaLog.ReplicaEntry entry);

    /** Everything that a node's journal has written is on its platters. */
    void onForced(int nodeId);
}
