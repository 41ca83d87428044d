package io.grape.simulation.linearizability;

import io.grape.simulation.linearizability.history.Call;
import io.grape.simulation.linearizability.history.Operation;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The call and response events of one point, as a doubly linked list in time order. A linearized operation is lifted
 * out in constant time, and restored in constant time provided that restores happen in reverse order.
 *
 * <p>Calls sort before responses with the same timestamp, so the operations count as concurrent. Calls of stale reads
 * sort before all other events, because their staleness is unbounded.
 */
final class EventList {
    private final int operationCount;
    private final int head;
    private final int[] next;
    private final int[] previous;
    /** Rank of each operation's response in time order. */
    private final int[] responseRank;

    EventList(List<Operation> history) {
        operationCount = history.size();
        head = 2 * operationCount;
        next = new int[head + 1];
        previous = new int[head + 1];
        responseRank = new int[operationCount];
        List<Integer> events = IntStream.range(0, 2 * operationCount)
                .filter(event -> isCall(event) || history.get(operation(event)).isCompleted())
                .boxed()
                .sorted(Comparator.<Integer>comparingInt(event -> isStaleReadCall(event, history) ? 0 : 1)
                        .thenComparingLong(event -> time(event, history))
                        .thenComparingInt(event -> isCall(event) ? 0 : 1)
                        .thenComparingInt(event -> event))
                .toList();
        int last = head;
        for (int rank = 0; rank < events.size(); rank++) {
            int event = events.get(rank);
            next[last] = event;
            previous[event] = last;
            last = event;
            if (!isCall(event)) {
                responseRank[operation(event)] = rank;
            }
        }
        next[last] = head;
        previous[head] = last;
    }

    private boolean isStaleReadCall(int event, List<Operation> history) {
        return isCall(event) && history.get(event).call() instanceof Call.ReadAt;
    }

    private long time(int event, List<Operation> history) {
        Operation operation = history.get(operation(event));
        return isCall(event) ? operation.invokedAt() : operation.returnedAt();
    }

    /** Returns the first event, or the sentinel if the list is empty. */
    int first() {
        return next[head];
    }

    /** Returns the successor of an event. */
    int after(int event) {
        return next[event];
    }

    boolean isCall(int event) {
        return event < operationCount;
    }

    /** Returns the operation that an event belongs to. */
    int operation(int event) {
        return event < operationCount ? event : event - operationCount;
    }

    /** Returns the rank of an operation's response among all events. */
    int responseRank(int operation) {
        return responseRank[operation];
    }

    /** Returns the remaining operation with the earliest response, or -1 if there is none. */
    int firstCompleted() {
        int event = next[head];
        while (event != head && isCall(event)) {
            event = next[event];
        }
        return event == head ? -1 : operation(event);
    }

    /** Removes an operation's call and response from the list. */
    void lift(int operation, boolean completed) {
        unlink(operation);
        if (completed) {
            unlink(operationCount + operation);
        }
    }

    /** Restores the most recently lifted operation. */
    void unlift(int operation, boolean completed) {
        if (completed) {
            relink(operationCount + operation);
        }
        relink(operation);
    }

    private void unlink(int event) {
        next[previous[event]] = next[event];
        previous[next[event]] = previous[event];
    }

    private void relink(int event) {
        next[previous[event]] = event;
        previous[next[event]] = event;
    }
}
