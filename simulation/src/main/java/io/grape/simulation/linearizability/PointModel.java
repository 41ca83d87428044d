package io.grape.simulation.linearizability;

import io.grape.simulation.linearizability.history.Call;
import io.grape.simulation.linearizability.history.History.Positions;
import io.grape.simulation.linearizability.history.Operation;
import io.grape.simulation.linearizability.history.Outcome;
import org.jspecify.annotations.Nullable;

/**
 * The sequential specification of one point: the outcomes that are legal in each state, and the resulting states.
 *
 * <p>A write's index is known if its response reported it. Otherwise the caller chooses a version that appears
 * elsewhere in the history, or {@link PointState#UNKNOWN_VERSION}. An unknown index is treated as the lowest
 * available one, which is the least restrictive choice.
 */
final class PointModel {
    private final boolean exactPositions;

    PointModel(Positions positions) {
        exactPositions = positions == Positions.EXACT;
    }

    /**
     * Applies an operation to a state.
     *
     * @param version for a write, the index at which it is applied, or {@link PointState#UNKNOWN_VERSION}
     * @return the resulting state, or null if the operation's outcome is illegal in this state
     */
    @Nullable
    PointState step(PointState state, Operation operation, long version) {
        return switch (operation.call()) {
            case Call.Upsert upsert -> write(state, operation, upsert, version);
            case Call.Delete delete -> write(state, operation, delete, version);
            case Call.Read _ -> read(state, operation.outcome());
            case Call.ReadAt read ->
                isBelowMinPosition(read, operation.outcome()) ? null : read(state, operation.outcome());
        };
    }

    private @Nullable PointState write(PointState state, Operation operation, Call.Write write, long version) {
        if (operation.outcome() instanceof Outcome.Mismatch mismatch) {
            return mismatch(state, write, mismatch);
        }
        if (!state.satisfies(write.expectedVersion()) || overwritesUnobservedWrite(state, operation, write)) {
            return null;
        }
        boolean upsert = write instanceof Call.Upsert;
        if (operation.outcome() instanceof Outcome.Written written
                && written.changed() != Outcome.NOT_REPORTED
                && written.changed() != (upsert || state.isPresent() ? 1 : 0)) {
            return null;
        }
        boolean isVersionKnown = version != PointState.UNKNOWN_VERSION;
        if (isVersionKnown && version <= state.floor()) {
            return null;
        }
        long index = isVersionKnown ? version : state.floor() + 1;
        boolean unobserved = !operation.isCompleted();
        return write instanceof Call.Upsert stored
                ? new PointState(version, stored.value(), index, unobserved)
                : new PointState(Call.ABSENT_VERSION, 0, index, unobserved);
    }

    /**
     * Prunes orders in which a write with an unknown outcome is overwritten before it is observed. Such an order is
     * equivalent to omitting the write, and n such writes would otherwise produce 2^n configurations.
     */
    private static boolean overwritesUnobservedWrite(PointState state, Operation operation, Call.Write write) {
        if (!state.unobserved() || write.isConditional()) {
            return false;
        }
        boolean observesState = write instanceof Call.Delete
                && operation.outcome() instanceof Outcome.Written written
                && written.changed() != Outcome.NOT_REPORTED;
        return !observesState;
    }

    private static @Nullable PointState mismatch(PointState state, Call.Write write, Outcome.Mismatch mismatch) {
        boolean isVersionKnown = mismatch.currentVersion() != Outcome.NOT_REPORTED;
        if (state.satisfies(write.expectedVersion())
                || (isVersionKnown && mismatch.currentVersion() != state.version())) {
            return null;
        }
        return state.markObserved();
    }

    private @Nullable PointState read(PointState state, Outcome outcome) {
        return switch (outcome) {
            case Outcome.Found found -> {
                boolean matches = state.isPresent()
                        && (found.version() == Outcome.NOT_REPORTED || found.version() == state.version())
                        && (found.value() == Outcome.NOT_REPORTED || found.value() == state.value());
                yield matches ? observeAt(state, found.position()) : null;
            }
            case Outcome.Missing missing -> state.isPresent() ? null : observeAt(state, missing.position());
            default -> throw new IllegalStateException("invalid outcome for a read: " + outcome);
        };
    }

    private @Nullable PointState observeAt(PointState state, long position) {
        if (position == Outcome.NOT_REPORTED) {
            return state.markObserved();
        }
        return exactPositions && state.floor() > position
                ? null
                : state.markObserved().withFloorAtLeast(position);
    }

    private static boolean isBelowMinPosition(Call.ReadAt read, Outcome outcome) {
        long position = position(outcome);
        return position != Outcome.NOT_REPORTED && position < read.minPosition();
    }

    /** Returns the position reported by a read, or {@link Outcome#NOT_REPORTED}. */
    static long position(Outcome outcome) {
        return switch (outcome) {
            case Outcome.Found found -> found.position();
            case Outcome.Missing missing -> missing.position();
            default -> Outcome.NOT_REPORTED;
        };
    }
}
