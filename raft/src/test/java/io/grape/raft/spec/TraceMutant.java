package io.grape.raft.spec;

import java.util.List;

/**
 * A trace mutation that replaces the events in the zero-based range {@code [from, to)}.
 *
 * @param name description of the mutation
 * @param replacement the replacement events
 */
public record TraceMutant(String name, int from, int to, List<TraceEvent> replacement) {
    @Override
    public String toString() {
        return name + " at event " + (from + 1);
    }
}
