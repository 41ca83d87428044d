package io.grape.simulation.linearizability;

import static io.grape.simulation.linearizability.history.Call.ANY_VERSION;
import static io.grape.simulation.linearizability.history.Outcome.NOT_REPORTED;

import io.grape.simulation.linearizability.history.History;
import io.grape.simulation.linearizability.history.HistoryRecorder;

/** Builds test histories. Each method adds one operation, given its call time, response time, arguments and result. */
final class HistoryBuilder {
    private final HistoryRecorder recorder = new HistoryRecorder(16);
    private long key = 1;
    private long client;

    HistoryBuilder point(long id) {
        key = id;
        return this;
    }

    HistoryBuilder write(long invokedAt, long returnedAt, long value, long version) {
        recorder.written(recorder.upsert(client++, 0, key, value, ANY_VERSION, invokedAt), version, 1, returnedAt);
        return this;
    }

    HistoryBuilder pendingWrite(long invokedAt, long value) {
        recorder.upsert(client++, 0, key, value, ANY_VERSION, invokedAt);
        return this;
    }

    HistoryBuilder failedWrite(long invokedAt, long returnedAt, long value) {
        recorder.failed(recorder.upsert(client++, 0, key, value, ANY_VERSION, invokedAt), returnedAt);
        return this;
    }

    HistoryBuilder compareAndSet(long invokedAt, long returnedAt, long expected, long value, long version) {
        recorder.written(recorder.upsert(client++, 0, key, value, expected, invokedAt), version, 1, returnedAt);
        return this;
    }

    HistoryBuilder pendingCompareAndSet(long invokedAt, long expected, long value) {
        recorder.upsert(client++, 0, key, value, expected, invokedAt);
        return this;
    }

    HistoryBuilder rejectedCompareAndSet(long invokedAt, long returnedAt, long expected, long value, long current) {
        recorder.mismatch(recorder.upsert(client++, 0, key, value, expected, invokedAt), current, returnedAt);
        return this;
    }

    HistoryBuilder delete(long invokedAt, long returnedAt, long version, long changed) {
        recorder.written(recorder.delete(client++, 0, key, ANY_VERSION, invokedAt), version, changed, returnedAt);
        return this;
    }

    HistoryBuilder pendingDelete(long invokedAt) {
        recorder.delete(client++, 0, key, ANY_VERSION, invokedAt);
        return this;
    }

    HistoryBuilder deleteIf(long invokedAt, long returnedAt, long expected, long version) {
        recorder.written(recorder.delete(client++, 0, key, expected, invokedAt), version, 1, returnedAt);
        return this;
    }

    HistoryBuilder read(long invokedAt, long returnedAt, long value, long version) {
        return read(invokedAt, returnedAt, value, version, NOT_REPORTED);
    }

    HistoryBuilder read(long invokedAt, long returnedAt, long value, long version, long position) {
        recorder.found(recorder.read(client++, 0, key, invokedAt), version, value, position, returnedAt);
        return this;
    }

    HistoryBuilder readMissing(long invokedAt, long returnedAt) {
        recorder.missing(recorder.read(client++, 0, key, invokedAt), NOT_REPORTED, returnedAt);
        return this;
    }

    HistoryBuilder pendingRead(long invokedAt) {
        recorder.read(client++, 0, key, invokedAt);
        return this;
    }

    HistoryBuilder search(long invokedAt, long returnedAt, long minPosition, long position, long version) {
        recorder.found(
                recorder.readAt(client++, 0, key, minPosition, invokedAt), version, NOT_REPORTED, position, returnedAt);
        return this;
    }

    HistoryBuilder searchMissing(long invokedAt, long returnedAt, long minPosition, long position) {
        recorder.missing(recorder.readAt(client++, 0, key, minPosition, invokedAt), position, returnedAt);
        return this;
    }

    History exact() {
        return recorder.history(History.Positions.EXACT);
    }

    History atLeast() {
        return recorder.history(History.Positions.AT_LEAST);
    }
}
