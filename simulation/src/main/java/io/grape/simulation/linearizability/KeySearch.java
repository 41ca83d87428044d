package io.grape.simulation.linearizability;

import io.grape.simulation.linearizability.history.Call;
import io.grape.simulation.linearizability.history.History.Positions;
import io.grape.simulation.linearizability.history.Operation;
import io.grape.simulation.linearizability.history.Outcome;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * An iterative depth-first search for a linearization of one point's operations. Each instance runs once.
 *
 * <p>In each configuration, the operation with the earliest remaining response must be linearized next, possibly
 * after other operations called before that response. The search therefore tries that operation first, then the
 * others. A read that leaves the state unchanged is linearized without trying alternatives, because every alternative
 * remains possible after it.
 */
final class KeySearch {
    /** The result of a search. */
    enum Result {
        LINEARIZABLE,
        NOT_LINEARIZABLE,
        /** The configuration limit was reached. */
        UNDECIDED
    }

    /** A candidate for the next operation, and the version to assign to it. */
    private record Choice(int operation, long version) {}

    /** A search stack frame: the point state, its candidate operations and the current choice. */
    private static final class Frame {
        private final PointState state;
        private final List<Choice> choices;
        private int nextChoice;
        private int chosenOperation = -1;

        Frame(PointState state, List<Choice> choices) {
            this.state = state;
            this.choices = choices;
        }

        void skipRemainingChoices() {
            nextChoice = choices.size();
        }
    }

    private final List<Operation> operations;
    private final PointModel model;
    private final SearchPlan plan;
    private final EventList events;
    private final int maxConfigurations;

    private final Set<Configuration> visited = new HashSet<>();
    private final Deque<Frame> frames = new ArrayDeque<>();
    private final long[] linearized;
    private PointState state = PointState.EMPTY;
    private int remainingResponses;

    private int furthestRank = -1;
    private List<Operation> furthestOrder = List.of();
    private PointState furthestState = PointState.EMPTY;
    private @Nullable Operation blockingOperation;

    /**
     * Creates a search.
     *
     * @param operations operations of one point, filtered by {@link #constrains}
     * @param maxConfigurations number of visited configurations above which the result is undecided
     */
    KeySearch(List<Operation> operations, Positions positions, int maxConfigurations) {
        this.operations = operations;
        this.maxConfigurations = maxConfigurations;
        model = new PointModel(positions);
        plan = new SearchPlan(operations, positions);
        events = new EventList(operations);
        linearized = new long[(operations.size() + Long.SIZE - 1) / Long.SIZE];
        for (Operation operation : operations) {
            remainingResponses += operation.isCompleted() ? 1 : 0;
        }
    }

    /** Returns whether an operation constrains the search. Definite failures and reads without a response do not. */
    static boolean constrains(Operation operation) {
        boolean isPendingRead = !operation.isCompleted() && !(operation.call() instanceof Call.Write);
        return !(operation.outcome() instanceof Outcome.Failed) && !isPendingRead;
    }

    Result run() {
        frames.push(new Frame(state, choices()));
        while (remainingResponses > 0) {
            Frame frame = frames.element();
            if (frame.nextChoice == frame.choices.size()) {
                recordFurthestProgress();
                frames.pop();
                if (frames.isEmpty()) {
                    return Result.NOT_LINEARIZABLE;
                }
                backtrack(frames.element());
            } else {
                tryNext(frame);
                if (visited.size() > maxConfigurations) {
                    return Result.UNDECIDED;
                }
            }
        }
        return Result.LINEARIZABLE;
    }

    private void tryNext(Frame frame) {
        Choice choice = frame.choices.get(frame.nextChoice++);
        int index = choice.operation();
        PointState next = model.step(state, operations.get(index), choice.version());
        if (next == null) {
            return;
        }
        if (next.subsumes(state)) {
            frame.skipRemainingChoices();
        }
        linearized[index >>> 6] ^= 1L << index;
        if (visited.add(new Configuration(linearized, next))) {
            boolean completed = operations.get(index).isCompleted();
            remainingResponses -= completed ? 1 : 0;
            events.lift(index, completed);
            frame.chosenOperation = index;
            state = next;
            frames.push(new Frame(state, choices()));
        } else {
            linearized[index >>> 6] ^= 1L << index;
        }
    }

    private void backtrack(Frame frame) {
        int index = frame.chosenOperation;
        boolean completed = operations.get(index).isCompleted();
        remainingResponses += completed ? 1 : 0;
        events.unlift(index, completed);
        linearized[index >>> 6] ^= 1L << index;
        state = frame.state;
    }

    /**
     * Returns the candidates in order: the operation with the earliest response, other completed operations called
     * before that response, then pending ones.
     */
    private List<Choice> choices() {
        List<Choice> choices = new ArrayList<>();
        int required = events.firstCompleted();
        if (required < 0) {
            return choices;
        }
        addChoices(required, choices);
        for (boolean completed : new boolean[] {true, false}) {
            for (int event = events.first(); events.isCall(event); event = events.after(event)) {
                if (event != required && operations.get(event).isCompleted() == completed) {
                    addChoices(event, choices);
                }
            }
        }
        return choices;
    }

    private void addChoices(int index, List<Choice> choices) {
        int predecessor = plan.predecessor(index);
        if (predecessor >= 0 && (linearized[predecessor >>> 6] & 1L << predecessor) == 0) {
            return;
        }
        for (long version : plan.versions(index)) {
            choices.add(new Choice(index, version));
        }
    }

    /**
     * Records the furthest response reached. If the search fails, this is the first response that makes the history
     * non-linearizable.
     */
    private void recordFurthestProgress() {
        int blocked = events.firstCompleted();
        int rank = events.responseRank(blocked);
        if (rank < furthestRank || (rank == furthestRank && frames.size() <= furthestOrder.size() + 1)) {
            return;
        }
        furthestRank = rank;
        blockingOperation = operations.get(blocked);
        furthestState = state;
        List<Operation> order = new ArrayList<>(frames.size());
        for (Iterator<Frame> oldestFirst = frames.descendingIterator(); oldestFirst.hasNext(); ) {
            Frame frame = oldestFirst.next();
            if (oldestFirst.hasNext()) {
                order.add(operations.get(frame.chosenOperation));
            }
        }
        furthestOrder = order;
    }

    /** Returns the number of configurations visited. */
    int configurations() {
        return visited.size();
    }

    /** Returns the operation whose response could not be linearized. */
    Operation blockingOperation() {
        if (blockingOperation == null) {
            throw new IllegalStateException("the search did not fail");
        }
        return blockingOperation;
    }

    /** Returns the longest valid order found before the blocking response. */
    List<Operation> furthestOrder() {
        return furthestOrder;
    }

    /** Returns the point state after the longest valid order. */
    PointState furthestState() {
        return furthestState;
    }
}
