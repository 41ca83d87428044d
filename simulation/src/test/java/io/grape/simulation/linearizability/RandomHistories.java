package io.grape.simulation.linearizability;

import static io.grape.simulation.linearizability.history.Outcome.NOT_REPORTED;

import io.grape.simulation.linearizability.history.Call;
import io.grape.simulation.linearizability.history.History;
import io.grape.simulation.linearizability.history.HistoryRecorder;
import io.grape.simulation.linearizability.history.Operation;
import io.grape.simulation.linearizability.history.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Generates histories of a correct linearizable register with concurrent clients and lost responses, and applies
 * small mutations to them.
 */
final class RandomHistories {
    private final RandomGenerator random;
    private final HistoryRecorder recorder = new HistoryRecorder(64);
    private final List<PendingCall> pendingCalls = new ArrayList<>();
    private final int valueCount;

    /** Every state of the register, as (log index, version, value). */
    private final List<long[]> states = new ArrayList<>();

    private long index;
    private long version = Call.ABSENT_VERSION;
    private long value;
    private long now;

    /** An in-flight call. Once it has taken effect, running {@code response} records its result in the history. */
    private static final class PendingCall {
        private final int id;
        private final Call call;
        private Runnable response;

        PendingCall(int id, Call call) {
            this.id = id;
            this.call = call;
        }
    }

    /**
     * Creates a generator.
     *
     * @param valueCount number of distinct values to write; fewer values make histories more ambiguous
     */
    RandomHistories(RandomGenerator random, int valueCount) {
        this.random = random;
        this.valueCount = valueCount;
    }

    History run(int operations, int clients) {
        states.add(new long[] {0, version, value});
        while (recorder.size() < operations || !pendingCalls.isEmpty()) {
            now++;
            boolean mayCall = recorder.size() < operations && pendingCalls.size() < clients;
            if (mayCall && (pendingCalls.isEmpty() || random.nextInt(3) == 0)) {
                pendingCalls.add(call());
            } else {
                step(pendingCalls.get(random.nextInt(pendingCalls.size())));
            }
        }
        return recorder.history(History.Positions.EXACT);
    }

    private PendingCall call() {
        long client = random.nextInt(4);
        Call call = switch (random.nextInt(8)) {
            case 0, 1 -> new Call.Upsert(random.nextInt(valueCount), Call.ANY_VERSION);
            case 2 -> new Call.Upsert(random.nextInt(valueCount), randomExpectedVersion());
            case 3 -> new Call.Delete(Call.ANY_VERSION);
            case 4 -> new Call.Delete(randomExpectedVersion());
            case 5 -> new Call.ReadAt(random.nextLong(index + 1));
            default -> new Call.Read();
        };
        int id = switch (call) {
            case Call.Upsert upsert -> recorder.upsert(client, 0, 1, upsert.value(), upsert.expectedVersion(), now);
            case Call.Delete delete -> recorder.delete(client, 0, 1, delete.expectedVersion(), now);
            case Call.Read _ -> recorder.read(client, 0, 1, now);
            case Call.ReadAt read -> recorder.readAt(client, 0, 1, read.minPosition(), now);
        };
        return new PendingCall(id, call);
    }

    private long randomExpectedVersion() {
        return random.nextInt(4) == 0 ? random.nextLong(index + 2) + 1 : version;
    }

    private void step(PendingCall operation) {
        if (operation.response != null) {
            if (random.nextInt(5) != 0) {
                operation.response.run();
            }
            pendingCalls.remove(operation);
        } else if (random.nextInt(12) == 0) {
            // The request is lost before it takes effect. The client sees either a failure or no response.
            if (random.nextBoolean()) {
                recorder.failed(operation.id, now);
            }
            pendingCalls.remove(operation);
        } else {
            takeEffect(operation);
        }
    }

    private void takeEffect(PendingCall operation) {
        int id = operation.id;
        boolean omitDetails = random.nextInt(4) == 0;
        switch (operation.call) {
            case Call.Read _ -> {
                long position = omitDetails ? NOT_REPORTED : index;
                operation.response = readResponse(id, new long[] {0, version, value}, position, omitDetails);
            }
            case Call.ReadAt read -> {
                long position = random.nextLong(read.minPosition(), index + 1);
                long[] snapshot = states.stream()
                        .filter(state -> state[0] <= position)
                        .toList()
                        .getLast();
                operation.response = readResponse(id, snapshot, position, false);
            }
            case Call.Write write -> operation.response = write(id, write, omitDetails);
        }
    }

    private Runnable readResponse(int id, long[] state, long position, boolean omitDetails) {
        if (state[1] == Call.ABSENT_VERSION) {
            return () -> recorder.missing(id, position, now);
        }
        return () -> recorder.found(id, omitDetails ? NOT_REPORTED : state[1], state[2], position, now);
    }

    private Runnable write(int id, Call.Write write, boolean omitDetails) {
        index += 1 + random.nextInt(2);
        long previousVersion = version;
        if (write.isConditional() && write.expectedVersion() != version) {
            return () -> recorder.mismatch(id, omitDetails ? NOT_REPORTED : previousVersion, now);
        }
        if (write instanceof Call.Upsert upsert) {
            version = index;
            value = upsert.value();
        } else {
            version = Call.ABSENT_VERSION;
        }
        states.add(new long[] {index, version, value});
        long applied = index;
        long changed = write instanceof Call.Upsert || previousVersion != Call.ABSENT_VERSION ? 1 : 0;
        return () ->
                recorder.written(id, omitDetails ? NOT_REPORTED : applied, omitDetails ? NOT_REPORTED : changed, now);
    }

    /** Removes one random operation, or changes its timing or outcome. */
    static History mutate(History history, RandomGenerator random) {
        List<Operation> operations = new ArrayList<>(history.operations());
        int target = random.nextInt(operations.size());
        Operation original = operations.get(target);
        long delta = random.nextBoolean() ? 1 : -1;
        switch (random.nextInt(8)) {
            case 0 -> operations.remove(target);
            case 1 -> {
                long later = original.invokedAt() + random.nextInt(4);
                operations.set(
                        target, copyWith(original, later, original.outcome(), Math.max(later, original.returnedAt())));
            }
            case 2 -> {
                long earlier = Math.max(original.invokedAt(), original.returnedAt() - random.nextInt(6));
                operations.set(target, copyWith(original, original.invokedAt(), original.outcome(), earlier));
            }
            default ->
                operations.set(
                        target,
                        copyWith(
                                original,
                                original.invokedAt(),
                                mutateOutcome(original, delta, random),
                                original.returnedAt()));
        }
        return new History(history.positions(), operations);
    }

    private static Operation copyWith(Operation original, long invokedAt, Outcome outcome, long returnedAt) {
        return new Operation(
                original.id(), original.client(), original.key(), original.call(), invokedAt, outcome, returnedAt);
    }

    private static Outcome mutateOutcome(Operation operation, long delta, RandomGenerator random) {
        int variant = random.nextInt(3);
        return switch (operation.outcome()) {
            case Outcome.Found found ->
                switch (variant) {
                    case 0 -> new Outcome.Missing(found.position());
                    case 1 -> new Outcome.Found(found.version(), found.value() + delta, found.position());
                    default -> new Outcome.Found(shift(found.version(), delta), found.value(), found.position());
                };
            case Outcome.Missing missing -> new Outcome.Missing(shift(missing.position(), delta));
            case Outcome.Written written -> {
                boolean reject = variant == 0 && ((Call.Write) operation.call()).isConditional();
                yield reject
                        ? new Outcome.Mismatch(NOT_REPORTED)
                        : new Outcome.Written(
                                shift(written.version(), delta),
                                operation.call() instanceof Call.Delete && written.changed() >= 0
                                        ? 1 - written.changed()
                                        : written.changed());
            }
            case Outcome.Mismatch mismatch ->
                variant == 0
                        ? new Outcome.Written(NOT_REPORTED, NOT_REPORTED)
                        : new Outcome.Mismatch(shift(mismatch.currentVersion(), delta));
            case Outcome.Failed failed -> failed;
            case Outcome.Unknown unknown -> unknown;
        };
    }

    /** Adds {@code delta} to a number without changing or producing a sentinel value. */
    private static long shift(long number, long delta) {
        return number == NOT_REPORTED || number == Call.ABSENT_VERSION ? number : Math.max(1, number + delta);
    }
}
