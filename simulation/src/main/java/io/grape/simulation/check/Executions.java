package io.grape.simulation.check;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Records the group and log index at which each write was executed, and checks that it is executed only once, even
 * across shard migrations.
 */
final class Executions {
    private record Write(long clientId, long sequence) {}

    /**
     * The log entry that executed a write.
     *
     * @param epochs the group's epoch for each shard at that index
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Execution(int groupId, long index, long[] epochs) {}

    private final Map<Write, Execution> executed = new HashMap<>();

    void add(int nodeId, long clientId, long sequence, Execution here) {
        Execution known = executed.putIfAbsent(new Write(clientId, sequence), here);
        if (known != null && (known.groupId() != here.groupId() || known.index() != here.index())) {
            throw new Violation(
                    Violation.Rule.EXACTLY_ONCE,
                    "node " + nodeId + " executed write " + sequence + " of client " + clientId + " at entry " + here.index() + " of group " + here.groupId() + ", but it was already executed at entry " + known.index() + " of group " + known.groupId());
        }
    }

    @Nullable
    Execution of(long clientId, long sequence) {
        return executed.get(new Write(clientId, sequence));
    }
}
