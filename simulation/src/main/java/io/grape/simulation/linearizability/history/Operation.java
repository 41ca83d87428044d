package io.grape.simulation.linearizability.history;

/**
 * One client operation on one point.
 *
 * @param id zero-based sequence number in recording order
 * @param client id of the calling client
 * @param key id of the point
 * @param call the request
 * @param invokedAt time of the call
 * @param outcome the result
 * @param returnedAt time of the response; {@link #NEVER} if the outcome is unknown
 */
public record Operation(
        int id, long client, PointKey key, Call call, long invokedAt, Outcome outcome, long returnedAt) {
    /** Return time of an operation without a response. */
    public static final long NEVER = Long.MAX_VALUE;

    /** Validates that the outcome matches the call type and does not precede the call. */
    public Operation {
        if (outcome instanceof Outcome.Unknown) {
            returnedAt = NEVER;
        }
        if (returnedAt < invokedAt) {
            throw new IllegalArgumentException(
                    "operation " + id + " returned at " + returnedAt + ", before its call at " + invokedAt);
        }
        if (!isValidOutcome(call, outcome)) {
            throw new IllegalArgumentException("operation " + id + ": " + call + " cannot have outcome " + outcome);
        }
    }

    private static boolean isValidOutcome(Call call, Outcome outcome) {
        return switch (outcome) {
            case Outcome.Unknown _, Outcome.Failed _ -> true;
            case Outcome.Written _ -> call instanceof Call.Write;
            case Outcome.Mismatch _ -> call instanceof Call.Write write && write.isConditional();
            case Outcome.Found _, Outcome.Missing _ -> !(call instanceof Call.Write);
        };
    }

    /** Returns whether the outcome is known, in which case any effect occurred before {@link #returnedAt}. */
    public boolean isCompleted() {
        return !(outcome instanceof Outcome.Unknown);
    }
}
