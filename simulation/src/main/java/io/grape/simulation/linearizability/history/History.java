package io.grape.simulation.linearizability.history;

import java.util.List;

/**
 * All client operations on one initially empty collection.
 *
 * @param positions how to interpret the positions in responses
 * @param operations operations ordered by id
 */
public record History(Positions positions, List<Operation> operations) {
    /** The meaning of the position in a response. */
    public enum Positions {
        /** The response reflects exactly the state at the position. */
        EXACT,
        /**
         * The response reflects all writes up to the position, and possibly later ones if the read raced with the
         * apply thread.
         */
        AT_LEAST
    }

    /** Copies the list. */
    public History {
        operations = List.copyOf(operations);
    }
}
