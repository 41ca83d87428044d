package io.grape.node.assembly;

import io.grape.durability.checkpoint.CheckpointCounter;
import io.grape.platform.Counters;
import io.grape.raft.core.RaftGroup;
import io.grape.raft.core.RaftTrace;
import io.grape.raft.core.SnapshotStore;
import io.grape.raft.pipeline.GroupSlot;
import io.grape.reads.control.Purger;
import io.grape.store.request.Replies;
import io.grape.store.state.StateMachine;
import io.grape.store.storage.StoreFactory;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import org.agrona.concurrent.Agent;

/** Holds the checkpoints and stores of a node's replicas: in files, or in memory for the simulator. */
public interface ReplicaStorage {
    /** Returns the groups of which anything is stored. */
    List<Integer> storedGroups();

    /** Returns what erases deleted data from this storage. */
    Purger purger();

    /** Does the blocking part of creating a replica, so that a pipeline thread may then call {@link #open}. */
    CompletableFuture<?> prepare(int groupId);

    /**
     * Recovers a replica, or creates an empty one.
     *
     * @param owner provides the journal and the cluster state
     * @param newState creates the replica's empty state machine
     */
    Handle open(int groupId, LocalReplicas owner, BiFunction<StoreFactory, Replies, StateMachine> newState);

    /**
     * The agents of one replica.
     *
     * @param apply applies entries and captures checkpoints, on the apply thread
     * @param compaction compacts the log, on the pipeline thread
     */
    record Agents(Agent apply, Agent compaction) {}

    /** The storage of one open replica. Confined to its pipeline thread once that has started. */
    interface Handle {
        /** Returns the state machine, recovered to the index of the latest snapshot. */
        StateMachine state();

        /** Returns the snapshots. */
        SnapshotStore snapshots();

        /** Returns the checkpoint counters. */
        Counters<CheckpointCounter> counters();

        /** Returns the voters at bootstrap; empty if the node or the group joined later. */
        List<Integer> initialVoters();

        /** Returns the listener for the replica's Raft events. */
        default RaftTrace trace() {
            return RaftTrace.NONE;
        }

        /** Creates the agents. Call once. */
        Agents newAgents(RaftGroup raft, GroupSlot slot);

        /** Returns whether the apply thread has started the apply agent, and will therefore close it. */
        boolean isStarted();

        /** Marks the replica for deletion, and returns whether its apply agent has been closed since. */
        boolean tryStop();

        /**
         * Deletes a stopped replica once its readers have finished.
         *
         * @param keepBlocks whether to keep the data that a snapshot can reuse
         */
        CompletableFuture<?> delete(boolean keepBlocks);
    }
}
