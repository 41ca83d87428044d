package io.grape.benchmarks.chaos;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * What the nodes of a run said. Healing starts whoever has ended, and peers repair whoever is damaged, so neither shows in what clients see; but no
 * fault of the schedule may damage a node, and only a full disk may end one. One thread.
 */
final class NodeLogs {
    private static final List<String> NO_ROOM = List.of("code=STORAGE_FULL", "code=DISK_SPACE");
    private static final List<String> FORBIDDEN = List.of(
            "node stops",
            "node ends",
            "Exception in thread",
            "A fatal error has been detected",
            "contradicts what is committed",
            "Journal corruption detected",
            "checkpoint damaged",
            "checkpoint given up",
            "this replica does not hold",
            "the new owner's rows are not");

    private final List<String> violations = new ArrayList<>();
    private int checkpointsLoaded;
    private int snapshotsInstalled;
    private int stopsWithoutRoom;

    /** Takes in the log of all lives of a node. */
    void read(int node, Stream<String> lines) {
        lines.forEach(line -> {
            if (line.contains("checkpoint loaded")) {
                checkpointsLoaded++;
            } else if (line.contains("snapshot installed")) {
                snapshotsInstalled++;
            } else if (NO_ROOM.stream().anyMatch(line::contains)) {
                stopsWithoutRoom += line.contains("node ends") ? 1 : 0;
            } else if (FORBIDDEN.stream().anyMatch(line::contains)) {
                violations.add("node " + node + " said: " + line);
            }
        });
    }

    List<String> violations() {
        return List.copyOf(violations);
    }

    /** Returns what the faults made the nodes do, for people: a run that did none of it has not tested it. */
    String summary() {
        return checkpointsLoaded + " checkpoints loaded, " + snapshotsInstalled + " snapshots installed, "
                + stopsWithoutRoom + " stops for want of room";
    }
}
