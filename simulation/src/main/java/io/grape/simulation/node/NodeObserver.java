package io.grape.simulation.node;

import io.grape.simulation.move.ReplicaMoveTracker;
import io.grape.store.catalog.Catalog;
import io.grape.store.state.StateMachine;
import org.agrona.DirectBuffer;

/** Receives node events for checking and tracing. All methods are called during a node's duty cycle. */
public interface NodeObserver {
    /**
     * Called after a node applies an entry.
     *
     * @param entryHash hash of the entry's type and payload
     * @param stateHash hash of the resulting state
     */
    void onApplied(int nodeId, int groupId, long index, long entryHash, long stateHash);

    /**
     * Called when a state machine executes a write that it did not identify as a duplicate.
     *
     * @param clientId id of the issuing client
     * @param sequence the client's sequence number for the write
     */
    void onExecuted(int nodeId, int groupId, long index, long clientId, long sequence);

    /**
     * Called after a node applies a migration command.
     *
     * @param frame the encoded command
     * @param state the group's state machine after the command
     */
    void onMigrationCommand(
            int nodeId, int groupId, long index, DirectBuffer frame, int offset, int length, StateMachine state);

    /** Called after a node applies a Raft configuration or a placement command. */
    void onPlacementEntry(ReplicaMoveTracker.ReplicaEntry entry);

    /** Called when everything written to a node's journal has become durable. */
    void onSynced(int nodeId);

    /** Called after a replica has applied a command other than a client write, such as a schema change. */
    void onInternalCommand(int groupId, long index, StateMachine state);

    /** Called after a replica of the metadata group has applied an entry. */
    void onCatalog(Catalog<?> catalog);

    /** Called when a replica applies a write by filter, either by a scan or from its candidates. */
    void onFilteredWrite(boolean isScan);
}
