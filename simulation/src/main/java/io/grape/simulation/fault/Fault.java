package io.grape.simulation.fault;

/**
 * A fault or admin operation to inject into the cluster.
 *
 * <p>All record components are integers, so every fault has the same text form: its name followed by its components.
 * Node addresses start at 0 and client addresses at {@link #FIRST_CLIENT}. Sets of nodes are bit masks.
 */
public sealed interface Fault {
    /** Address of the first client. */
    int FIRST_CLIENT = 100;

    /**
     * Crashes a node.
     *
     * @param powerLoss 1 for a power loss, or 0 for a process kill, which preserves the page cache
     */
    record Crash(int node, int powerLoss) implements Fault {}

    /** Starts the node's process if it is not running. */
    record Restart(int node) implements Fault {}

    /** Suspends the node's process for the given duration. */
    record Pause(int node, int durationMs) implements Fault {}

    /** Moves the node's clock forward, as after a machine suspension. */
    record ClockJump(int node, int durationMs) implements Fault {}

    /** Sets the drift of the node's clock in parts per million. */
    record ClockDrift(int node, int ppm) implements Fault {}

    /** Steps the node's wall clock to an offset from the true time, which is negative if the clock is behind. */
    record WallClockOffset(int node, int offsetMs) implements Fault {}

    /** Restarts a running member at another port, as after {@code --moved-from}. */
    record MoveEndpoint(int node) implements Fault {}

    /** Keeps catalog changes from reaching a data group (1), or lets them through again (0). */
    record DelayCatalog(int group, int delayed) implements Fault {}

    /** Partitions the nodes in the mask from all other nodes. */
    record Partition(int mask) implements Fault {}

    /** Drops all packets from one address to another, in that direction only. */
    record CutLink(int from, int to) implements Fault {}

    /** Restores all links that were cut or partitioned. */
    record RestoreLinks() implements Fault {}

    /** Sets the loss, duplication and reordering rates (per thousand packets) and the maximum delay of all links. */
    record NetworkQuality(int lost, int duplicated, int reordered, int maxDelayUs) implements Fault {}

    /** Resets a connection: drops in-flight packets in both directions and starts new streams. */
    record Reset(int first, int second) implements Fault {}

    /** Fails the next sync on the node's disk. */
    record FailSync(int node) implements Fault {}

    /** Adds a delay to every sync on the node's disk; 0 removes the delay. */
    record SlowSync(int node, int durationMs) implements Fault {}

    /** Marks the node's disk as full (1) or frees it again (0). */
    record FullDisk(int node, int full) implements Fault {}

    /** Flips a durable bit on a stopped node's disk, at a position where later data rules out a torn write. */
    record FlipBit(int node) implements Fault {}

    /** Restarts the node with an empty disk, as soon as every group can lose a replica. Needs automatic placement. */
    record WipeDisk(int node) implements Fault {}

    /** Reports a failed checksum in each of the node's data groups, under the same conditions. */
    record CorruptStores(int node) implements Fault {}

    /** Requests a leadership transfer to the node in every group. */
    record TransferLeadership(int node) implements Fault {}

    /** Requests migration of a shard to a group, or to the next group if that group already owns it. */
    record Migrate(int shard, int group) implements Fault {}

    /** Requests an abort of the shard's migration. */
    record AbortMigration(int shard) implements Fault {}

    /**
     * Arms a one-shot fault that triggers when any shard migration next reaches the given step.
     *
     * @param step step number, as defined by {@code MigrationStage}
     * @param applied 0 to trigger when the step is first appended to a log, 1 when it is first applied
     * @param action {@link #ABORT} or {@link #CRASH}
     * @param victim {@link #SOURCE_LEADER}, {@link #DESTINATION_LEADER}, {@link #METADATA_LEADER},
     *     {@link #FIRST_OBSERVER} or {@link #ALL_NODES}
     * @param powerLoss see {@link Crash}
     * @param downtimeMs delay before the victims restart
     */
    record AtStep(int step, int applied, int action, int victim, int powerLoss, int downtimeMs) implements Fault {
        /** Requests an abort of the migration. */
        public static final int ABORT = 0;
        /** Crashes the victims and restarts them later. */
        public static final int CRASH = 1;
        /** The leader of the source group. */
        public static final int SOURCE_LEADER = 0;
        /** The leader of the destination group. */
        public static final int DESTINATION_LEADER = 1;
        /** The leader of the metadata group. */
        public static final int METADATA_LEADER = 2;
        /** The first node to append the step (the coordinator) or to apply it. */
        public static final int FIRST_OBSERVER = 3;
        /** All nodes. */
        public static final int ALL_NODES = 4;
    }

    /** Proposes {@code count} earlier migration commands again, simulating delayed duplicates. */
    record ReplayCommands(int count) implements Fault {}

    /** Requests a membership change to the given voters and learners in every group. */
    record ChangeMembership(int voters, int learners) implements Fault {}

    /** Starts a new node and adds it to the cluster. */
    record Join(int node) implements Fault {}

    /** Partitions the cluster (1), or merges its groups into full copies (0). Replaces any earlier request. */
    record ChangeLayout(int partitioned) implements Fault {}

    /** Drains a node, removes it from the cluster and shuts it down. */
    record Leave(int node) implements Fault {}

    /**
     * Requests a manual move of one of a group's replicas.
     *
     * @param from source node id, {@link #LEADER} or {@link #FOLLOWER}
     * @param to target node id or {@link #ANY_NODE}
     */
    record MoveReplica(int group, int from, int to) implements Fault {
        /** The group's current leader. */
        public static final int LEADER = -1;
        /** Any member other than the leader. */
        public static final int FOLLOWER = -2;
        /** Any node without a replica of the group. */
        public static final int ANY_NODE = -1;
    }

    /**
     * Arms a one-shot crash that triggers when any replica move next reaches the given step.
     *
     * @param step step number, as defined by {@code ReplicaStage}
     * @param applied see {@link AtStep}
     * @param victim {@link #GROUP_LEADER}, {@link #SOURCE_NODE}, {@link #TARGET_NODE}, {@link #METADATA_LEADER},
     *     {@link #FIRST_OBSERVER} or {@link #ALL_NODES}
     * @param powerLoss see {@link Crash}
     * @param downtimeMs delay before the victims restart
     */
    record AtReplicaStep(int step, int applied, int victim, int powerLoss, int downtimeMs) implements Fault {
        /** The group's leader, which drives the move. */
        public static final int GROUP_LEADER = 0;
        /** The node that the replica moves from. */
        public static final int SOURCE_NODE = 1;
        /** The node that the replica moves to. */
        public static final int TARGET_NODE = 2;
        /** The leader of the metadata group. */
        public static final int METADATA_LEADER = 3;
        /** The first node to append or apply the step. */
        public static final int FIRST_OBSERVER = 4;
        /** All nodes. */
        public static final int ALL_NODES = 5;
    }
}
