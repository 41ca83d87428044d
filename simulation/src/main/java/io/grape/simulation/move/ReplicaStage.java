package io.grape.simulation.move;

import java.util.List;

/** The numbered stages of a replica move, and of creating or retiring a group when a node joins or leaves. */
public enum ReplicaStage {
    /** The metadata group assigns the target nodes. */
    ASSIGN(0),
    /** The group adds the target node as a learner. */
    ADD_LEARNER(1),
    /** The leader finds that the learner has caught up enough to be promoted. */
    CATCH_UP(2),
    /** The leader transfers leadership because its own replica is being removed. */
    TRANSFER(3),
    /** The group enters joint consensus. */
    ENTER_JOINT(4),
    /** The group leaves joint consensus: the target node is a voter and the source node is not. */
    LEAVE_JOINT(5),
    /** The metadata group records the new membership. */
    REPORT(6),
    /** The metadata group marks a node as draining. */
    DRAIN(7),
    /** The metadata group creates a group. */
    CREATE(8),
    /** The new group bootstraps with its first voter. */
    BOOTSTRAP(9),
    /** The metadata group marks a group as retiring, so that its shards migrate away. */
    RETIRE(10),
    /** The metadata group removes a retired group from the shard table. */
    PARK(11);

    private static final List<ReplicaStage> BY_NUMBER = List.of(values());

    private final int number;

    ReplicaStage(int number) {
        this.number = number;
    }

    /** Returns the zero-based stage number. */
    public int number() {
        return number;
    }

    /** Returns whether the stage is a log entry, and so has separate append and apply phases. */
    public boolean hasLogEntry() {
        return this != CATCH_UP && this != TRANSFER;
    }

    /** Returns the number of stages. */
    public static int count() {
        return BY_NUMBER.size();
    }

    /** Returns the stage with the given number. */
    public static ReplicaStage of(int number) {
        return BY_NUMBER.get(number);
    }
}
