package io.grape.chaos;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Scans node logs for crashes and corruption. Clients observe neither, because healing restarts nodes and peers
 * repair corrupt replicas. Only a bit flip may corrupt data, and only a full disk may cause a node to exit. Not
 * thread-safe.
 */
final class NodeLogChecker {
    private static final List<String> DISK_FULL_CODES = List.of("code=STORAGE_FULL", "code=DISK_SPACE");
    private static final Pattern STACK_TRACE_LINE = Pattern.compile("\t|Caused by: |[\\w.$]+(Exception|Error)\\b");
    static final String CHECKPOINT_LOADED = "Checkpoint loaded";
    static final String SNAPSHOT_INSTALLED = "Snapshot installed";
    private static final List<String> CORRUPTION_MESSAGES =
            List.of("Journal corruption detected", "Checkpoint corrupt", "Checkpoint discarded", "Replica quarantined");
    static final List<String> FORBIDDEN_MESSAGES = Stream.concat(
                    CORRUPTION_MESSAGES.stream(),
                    Stream.of(
                            "Fatal error, stopping node",
                            "Node exited",
                            "Exception in thread",
                            "A fatal error has been detected",
                            "conflict with committed entries",
                            "Replica diverged from the leader",
                            "Migration halted"))
            .toList();

    private final List<String> violations = new ArrayList<>();
    private int checkpointsLoaded;
    private int snapshotsInstalled;
    private int diskFullExits;

    static boolean reportsCorruption(String line) {
        return CORRUPTION_MESSAGES.stream().anyMatch(line::contains);
    }

    /** Scans a node's log, which covers all of its restarts. */
    void scan(int node, Stream<String> lines) {
        boolean isInViolation = false;
        for (String line : lines.toList()) {
            if (isInViolation && STACK_TRACE_LINE.matcher(line).lookingAt()) {
                violations.add(violations.removeLast() + "\n" + line);
                continue;
            }
            isInViolation = false;
            if (line.contains(CHECKPOINT_LOADED)) {
                checkpointsLoaded++;
            } else if (line.contains(SNAPSHOT_INSTALLED)) {
                snapshotsInstalled++;
            } else if (DISK_FULL_CODES.stream().anyMatch(line::contains)) {
                diskFullExits += line.contains("Node exited") ? 1 : 0;
            } else if (FORBIDDEN_MESSAGES.stream().anyMatch(line::contains)) {
                violations.add("node " + node + " logged: " + line);
                isInViolation = true;
            }
        }
    }

    /** Returns the forbidden messages, each with its stack trace. */
    List<String> violations() {
        return List.copyOf(violations);
    }

    /** Returns a summary of the recovery paths that the run exercised. */
    String summary() {
        return checkpointsLoaded + " checkpoints loaded, " + snapshotsInstalled + " snapshots installed, "
                + diskFullExits + " disk-full exits";
    }
}
