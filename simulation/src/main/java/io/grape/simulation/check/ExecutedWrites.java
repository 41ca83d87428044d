package io.grape.simulation.check;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Records the group and log index at which each write was executed, and checks that it is executed only once, even
 * across shard migrations.
 */
final class ExecutedWrites {
    private record Write(long clientId, long sequence) {}

    /**
     * The log entry that executed a write.
     *
     * @param epochs the group's epoch for each shard at that index
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Execution(int groupId, long index, long[] epochs) {}

    private final Map<Write, Execution> executions = new HashMap<>();

    void add(int nodeId, long clientId, long sequence, Execution execution) {
        Execution previous = executions.putIfAbsent(new Write(clientId, sequence), execution);
        if (previous != null && (previous.groupId() != execution.groupId() || previous.index() != execution.index())) {
            throw new Violation(
                    Violation.Invariant.EXACTLY_ONCE,
                    "node " + nodeId + " executed write " + sequence + " of client " + clientId + " at entry "
                            + execution.index() + " of group " + execution.groupId()
                            + ", but it was already executed at entry " + previous.index() + " of group "
                            + previous.groupId());
        }
    }

    @Nullable
    Execution get(long clientId, long sequence) {
        return executions.get(new Write(clientId, sequence));
    }
}
