package io.grape.simulation.check;

import static io.grape.simulation.check.Violation.Invariant.LOG_MATCHING;

import java.util.HashMap;
import java.util.Map;

/**
 * Checks Raft's log matching property: all entries ever observed with the same index and term must have the same
 * content and the same preceding term.
 */
final class LogMatchingChecker {
    private record Position(long index, long term) {}

    private record Content(long hash, long previousTerm) {}

    private final Map<Position, Content> contents = new HashMap<>();

    void add(int nodeId, long index, long term, long hash, long previousTerm) {
        Content content = new Content(hash, previousTerm);
        Content previous = contents.putIfAbsent(new Position(index, term), content);
        if (previous != null && !previous.equals(content)) {
            throw new Violation(
                    LOG_MATCHING,
                    "node " + nodeId + " has a conflicting entry " + index + " of term " + term + ": found " + content
                            + ", previously observed " + previous);
        }
    }
}
