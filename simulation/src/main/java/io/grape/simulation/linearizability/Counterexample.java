package io.grape.simulation.linearizability;

import io.grape.simulation.linearizability.history.Call;
import io.grape.simulation.linearizability.history.History.Positions;
import io.grape.simulation.linearizability.history.HistoryWriter;
import io.grape.simulation.linearizability.history.Operation;
import io.grape.simulation.linearizability.history.Outcome;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Minimizes and formats the non-linearizable history of one point.
 *
 * <p>The history is first truncated at the earliest response that could not be linearized: writes pending at that
 * time get an unknown outcome, and later operations are dropped. Operations are then removed one at a time while the
 * rest remains non-linearizable. Only reads, rejected writes and writes that no other operation could have observed
 * are removed, so minimization never introduces a violation that the full history lacks.
 */
final class Counterexample {
    /** Search limit per removal. A smaller history can be harder to search; the operation is then retained. */
    private static final int MAX_CONFIGURATIONS = 20_000;

    /** Longer histories are only truncated, because each removal costs a search. */
    private static final int MAX_OPERATIONS_TO_SHRINK = 500;

    private final Positions positions;
    private final List<Operation> operations;
    private final KeySearch search;

    Counterexample(List<Operation> history, Positions positions, KeySearch failedSearch) {
        this.positions = positions;
        List<Operation> minimized = truncate(history, failedSearch.blockingOperation());
        if (!isNonLinearizable(minimized)) {
            // The violation was not confirmed within the search limit, so report the full history.
            minimized = new ArrayList<>(history);
        } else if (minimized.size() <= MAX_OPERATIONS_TO_SHRINK) {
            shrink(minimized);
        }
        operations = minimized;
        operations.sort(Comparator.comparingLong(Operation::invokedAt).thenComparingInt(Operation::id));
        KeySearch rerun = new KeySearch(operations, positions, MAX_CONFIGURATIONS);
        search = rerun.run() == KeySearch.Result.NOT_LINEARIZABLE ? rerun : failedSearch;
    }

    private static List<Operation> truncate(List<Operation> history, Operation last) {
        List<Operation> prefix = new ArrayList<>();
        for (Operation operation : history) {
            if (operation.returnedAt() <= last.returnedAt()) {
                prefix.add(operation);
            } else if (operation.invokedAt() <= last.returnedAt() && operation.call() instanceof Call.Write) {
                prefix.add(new Operation(
                        operation.id(),
                        operation.client(),
                        operation.key(),
                        operation.call(),
                        operation.invokedAt(),
                        new Outcome.Unknown(),
                        Operation.NEVER));
            }
        }
        return prefix;
    }

    private void shrink(List<Operation> minimized) {
        for (int index = minimized.size() - 1; index >= 0; index--) {
            Operation operation = minimized.remove(index);
            if (!isRemovable(operation, minimized) || !isNonLinearizable(minimized)) {
                minimized.add(index, operation);
            }
        }
    }

    private static boolean isRemovable(Operation operation, List<Operation> others) {
        if (!(operation.call() instanceof Call.Write write) || operation.outcome() instanceof Outcome.Mismatch) {
            return true;
        }
        return others.stream().noneMatch(other -> mayObserve(other, operation, write));
    }

    /** Returns whether the response to {@code other} could depend on the write. */
    private static boolean mayObserve(Operation other, Operation operation, Call.Write write) {
        return switch (other.outcome()) {
            case Outcome.Missing _ -> write instanceof Call.Delete;
            case Outcome.Found found -> write instanceof Call.Upsert upsert && mayHaveRead(found, operation, upsert);
            case Outcome.Written written ->
                isConditional(other)
                        || (other.call() instanceof Call.Delete && written.changed() != Outcome.NOT_REPORTED);
            default -> isConditional(other);
        };
    }

    private static boolean mayHaveRead(Outcome.Found found, Operation operation, Call.Upsert upsert) {
        boolean valueDiffers = found.value() != Outcome.NOT_REPORTED && found.value() != upsert.value();
        boolean versionDiffers = found.version() != Outcome.NOT_REPORTED
                && operation.outcome() instanceof Outcome.Written written
                && written.version() != Outcome.NOT_REPORTED
                && written.version() != found.version();
        return !valueDiffers && !versionDiffers;
    }

    private static boolean isConditional(Operation operation) {
        return operation.call() instanceof Call.Write write && write.isConditional();
    }

    private boolean isNonLinearizable(List<Operation> candidate) {
        return new KeySearch(candidate, positions, MAX_CONFIGURATIONS).run() == KeySearch.Result.NOT_LINEARIZABLE;
    }

    @Override
    public String toString() {
        Operation blocked = search.blockingOperation();
        StringBuilder text = new StringBuilder()
                .append("point ")
                .append(blocked.key())
                .append(" is not linearizable: no order of these operations explains the response to operation ")
                .append(blocked.id());
        for (Operation operation : operations) {
            text.append("\n  ")
                    .append(operation.id() == blocked.id() ? "> " : "  ")
                    .append(formatLine(operation));
        }
        String order = search.furthestOrder().stream()
                .map(operation -> Integer.toString(operation.id()))
                .collect(Collectors.joining(", "));
        return text.append("\n  longest order: ")
                .append(order.isEmpty() ? "none" : order)
                .append("; resulting state: ")
                .append(search.furthestState())
                .toString();
    }

    private static String formatLine(Operation operation) {
        String returnTime = operation.isCompleted() ? Long.toString(operation.returnedAt()) : "open";
        return "operation " + operation.id() + ", client " + operation.client() + " [" + operation.invokedAt() + ".."
                + returnTime + "] " + HistoryWriter.describe(operation.call()) + " -> "
                + HistoryWriter.describe(operation.outcome());
    }
}
