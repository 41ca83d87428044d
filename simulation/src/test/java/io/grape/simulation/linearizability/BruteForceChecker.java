package io.grape.simulation.linearizability;

import io.grape.simulation.linearizability.history.Call;
import io.grape.simulation.linearizability.history.History;
import io.grape.simulation.linearizability.history.Operation;
import io.grape.simulation.linearizability.history.Outcome;
import java.util.ArrayList;
import java.util.List;

/**
 * Reference checker that tries every order of one point's operations, with and without each pending write. Shares no
 * code with the real checker.
 */
final class BruteForceChecker {
    private final List<Operation> operations = new ArrayList<>();
    private final boolean exactPositions;

    BruteForceChecker(History history) {
        exactPositions = history.positions() == History.Positions.EXACT;
        for (Operation operation : history.operations()) {
            boolean isIrrelevant = operation.outcome() instanceof Outcome.Failed
                    || (operation.outcome() instanceof Outcome.Unknown && !(operation.call() instanceof Call.Write));
            if (!isIrrelevant) {
                operations.add(operation);
            }
        }
    }

    boolean isLinearizable() {
        return extend(new ArrayList<>(), new ArrayList<>(operations));
    }

    private boolean extend(List<Operation> order, List<Operation> remaining) {
        if (remaining.stream().noneMatch(Operation::isCompleted) && isValidOrder(order)) {
            return true;
        }
        for (int i = 0; i < remaining.size(); i++) {
            Operation next = remaining.remove(i);
            boolean tooEarly = remaining.stream().anyMatch(other -> other.returnedAt() < calledAt(next));
            order.add(next);
            boolean found = !tooEarly && extend(order, remaining);
            order.removeLast();
            remaining.add(i, next);
            if (found) {
                return true;
            }
        }
        return false;
    }

    private static long calledAt(Operation operation) {
        return operation.call() instanceof Call.ReadAt ? Long.MIN_VALUE : operation.invokedAt();
    }

    /**
     * Replays an order: finds the write visible to each operation, then checks that increasing indexes consistent
     * with the responses exist.
     */
    private boolean isValidOrder(List<Operation> order) {
        Operation stored = null;
        List<Operation> visibleWrites = new ArrayList<>();
        for (Operation operation : order) {
            visibleWrites.add(stored);
            if (operation.call() instanceof Call.Write && !(operation.outcome() instanceof Outcome.Mismatch)) {
                stored = operation.call() instanceof Call.Upsert ? operation : null;
            }
        }
        long lastIndex = 0;
        List<Long> versions = new ArrayList<>();
        for (int index = 0; index < order.size(); index++) {
            Operation operation = order.get(index);
            long version = Call.ABSENT_VERSION;
            if (visibleWrites.get(index) != null) {
                version = versions.get(order.indexOf(visibleWrites.get(index)));
            }
            versions.add(0L);
            if (!isLegalOutcome(operation, visibleWrites.get(index), version)) {
                return false;
            }
            if (operation.call() instanceof Call.Write && !(operation.outcome() instanceof Outcome.Mismatch)) {
                long inferredVersion = inferVersion(order, visibleWrites, index);
                if (inferredVersion != Outcome.NOT_REPORTED && inferredVersion <= lastIndex) {
                    return false;
                }
                lastIndex = inferredVersion == Outcome.NOT_REPORTED ? lastIndex + 1 : inferredVersion;
                versions.set(index, inferredVersion);
            }
            long position = position(operation);
            if (position != Outcome.NOT_REPORTED) {
                if (exactPositions && lastIndex > position) {
                    return false;
                }
                lastIndex = Math.max(lastIndex, position);
            }
        }
        return true;
    }

    /** Returns the version reported by a write, or else by the first operation that observed it and reports one. */
    private static long inferVersion(List<Operation> order, List<Operation> visibleWrites, int index) {
        Operation write = order.get(index);
        if (write.outcome() instanceof Outcome.Written written && written.version() != Outcome.NOT_REPORTED) {
            return written.version();
        }
        for (int i = index + 1; i < order.size() && write.call() instanceof Call.Upsert; i++) {
            if (visibleWrites.get(i) != write) {
                continue;
            }
            Operation reader = order.get(i);
            long inferredVersion = Outcome.NOT_REPORTED;
            if (reader.outcome() instanceof Outcome.Found found) {
                inferredVersion = found.version();
            } else if (reader.outcome() instanceof Outcome.Mismatch mismatch) {
                inferredVersion = mismatch.currentVersion();
            } else if (reader.call() instanceof Call.Write conditional) {
                inferredVersion = conditional.expectedVersion();
            }
            if (inferredVersion != Outcome.NOT_REPORTED) {
                return inferredVersion;
            }
        }
        return Outcome.NOT_REPORTED;
    }

    private static boolean isLegalOutcome(Operation operation, Operation visibleWrite, long version) {
        if (operation.call() instanceof Call.ReadAt read
                && position(operation) != Outcome.NOT_REPORTED
                && position(operation) < read.minPosition()) {
            return false;
        }
        return switch (operation.outcome()) {
            case Outcome.Missing _ -> visibleWrite == null;
            case Outcome.Found found ->
                visibleWrite != null
                        && (found.value() == Outcome.NOT_REPORTED
                                || found.value() == ((Call.Upsert) visibleWrite.call()).value())
                        && (found.version() == Outcome.NOT_REPORTED || found.version() == version);
            case Outcome.Mismatch mismatch ->
                version != ((Call.Write) operation.call()).expectedVersion()
                        && (mismatch.currentVersion() == Outcome.NOT_REPORTED || mismatch.currentVersion() == version);
            case Outcome.Written written ->
                satisfiesCondition((Call.Write) operation.call(), version)
                        && (written.changed() == Outcome.NOT_REPORTED
                                || written.changed()
                                        == (operation.call() instanceof Call.Delete && visibleWrite == null ? 0 : 1));
            default -> satisfiesCondition((Call.Write) operation.call(), version);
        };
    }

    private static boolean satisfiesCondition(Call.Write write, long version) {
        return write.expectedVersion() == Call.ANY_VERSION || write.expectedVersion() == version;
    }

    private static long position(Operation operation) {
        return switch (operation.outcome()) {
            case Outcome.Found found -> found.position();
            case Outcome.Missing missing -> missing.position();
            default -> Outcome.NOT_REPORTED;
        };
    }
}
