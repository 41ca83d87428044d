package io.grape.simulation.linearizability;

import io.grape.simulation.linearizability.history.Call;
import io.grape.simulation.linearizability.history.History.Positions;
import io.grape.simulation.linearizability.history.Operation;
import io.grape.simulation.linearizability.history.Outcome;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import java.util.function.IntToLongFunction;
import java.util.stream.IntStream;

/**
 * Constraints computed before searching one point's operations: a partial order, and the candidate versions of writes
 * whose responses reported none.
 *
 * <p>The partial order consists of three chains. None of them changes the verdict:
 *
 * <ul>
 *   <li>Writes with a reported version are ordered by version, as the model requires.
 *   <li>Stale reads that found the point are ordered by the index of the state they observed. If the later read were
 *       linearized first, no write could separate the two, so they could be swapped.
 *   <li>Stale reads that found nothing are ordered by position. The earlier read is legal wherever the later one is.
 * </ul>
 */
final class SearchPlan {
    private static final int NONE = -1;
    private static final long[] UNKNOWN_VERSION_ONLY = {PointState.UNKNOWN_VERSION};

    private final List<Operation> operations;
    private final int[] predecessors;
    private final long[][] versions;

    SearchPlan(List<Operation> operations, Positions positions) {
        this.operations = operations;
        predecessors = new int[operations.size()];
        Arrays.fill(predecessors, NONE);
        chain(this::hasReportedVersion, index -> reportedVersion(operations.get(index)));
        chain(index -> isReadAt(index) && foundVersion(index) != Outcome.NOT_REPORTED, index -> {
            long position = PointModel.position(operations.get(index).outcome());
            // An unreported position is Long.MIN_VALUE, and an exact position is never below the version.
            return positions == Positions.EXACT && position != Outcome.NOT_REPORTED
                    ? position
                    : Math.max(foundVersion(index), position);
        });
        chain(
                index -> isReadAt(index)
                        && operations.get(index).outcome() instanceof Outcome.Missing missing
                        && missing.position() != Outcome.NOT_REPORTED,
                index -> PointModel.position(operations.get(index).outcome()));
        versions = new long[operations.size()][];
        for (int index = 0; index < versions.length; index++) {
            versions[index] = candidateVersions(operations.get(index));
        }
    }

    private void chain(IntPredicate members, IntToLongFunction order) {
        int[] chain = IntStream.range(0, operations.size())
                .filter(members)
                .boxed()
                .sorted(Comparator.<Integer>comparingLong(order::applyAsLong)
                        .thenComparingLong(index -> operations.get(index).returnedAt()))
                .mapToInt(Integer::intValue)
                .toArray();
        for (int i = 1; i < chain.length; i++) {
            predecessors[chain[i]] = chain[i - 1];
        }
    }

    private boolean hasReportedVersion(int index) {
        return reportedVersion(operations.get(index)) != Outcome.NOT_REPORTED;
    }

    private boolean isReadAt(int index) {
        return operations.get(index).call() instanceof Call.ReadAt;
    }

    private long foundVersion(int index) {
        return operations.get(index).outcome() instanceof Outcome.Found found ? found.version() : Outcome.NOT_REPORTED;
    }

    private static long reportedVersion(Operation operation) {
        return operation.outcome() instanceof Outcome.Written written ? written.version() : Outcome.NOT_REPORTED;
    }

    private long[] candidateVersions(Operation operation) {
        long reported = reportedVersion(operation);
        if (reported != Outcome.NOT_REPORTED) {
            return new long[] {reported};
        }
        boolean mayHaveStored =
                operation.call() instanceof Call.Upsert && !(operation.outcome() instanceof Outcome.Mismatch);
        if (!mayHaveStored) {
            return UNKNOWN_VERSION_ONLY;
        }
        long value = ((Call.Upsert) operation.call()).value();
        Set<Long> candidates = new TreeSet<>();
        for (Operation other : operations) {
            switch (other.outcome()) {
                case Outcome.Found found -> {
                    if (found.value() == value || found.value() == Outcome.NOT_REPORTED) {
                        candidates.add(found.version());
                    }
                }
                case Outcome.Mismatch mismatch -> candidates.add(mismatch.currentVersion());
                default -> {}
            }
            if (other.call() instanceof Call.Write write) {
                candidates.add(write.expectedVersion());
            }
        }
        for (Operation other : operations) {
            candidates.remove(reportedVersion(other));
        }
        candidates.removeIf(version -> version <= 0);
        candidates.add(PointState.UNKNOWN_VERSION);
        return candidates.stream().mapToLong(Long::longValue).toArray();
    }

    /** Returns the operation that must be linearized before this one, or -1. */
    int predecessor(int index) {
        return predecessors[index];
    }

    /** Returns an operation's candidate versions, with {@link PointState#UNKNOWN_VERSION} first if present. */
    long[] versions(int index) {
        return versions[index];
    }
}
