package io.grape.chaos;

import java.io.PrintWriter;
import java.util.List;

/**
 * The result of a chaos run.
 *
 * @param seed seed of the fault schedule
 * @param nodes number of node processes
 * @param faults descriptions of the injected faults, in order
 * @param operations number of recorded operations on contended points
 * @param responses number of operations with a definite outcome, including ledger writes
 * @param ledgerPoints number of acknowledged write-once points, each of which is verified on every replica
 * @param notes one-line summaries of the disks, network, nodes and history
 * @param violations failed checks; empty if the run passed
 */
public record ChaosResult(
        long seed,
        int nodes,
        List<String> faults,
        int operations,
        long responses,
        int ledgerPoints,
        List<String> notes,
        List<String> violations) {
    /** Makes immutable copies of the lists. */
    public ChaosResult {
        faults = List.copyOf(faults);
        notes = List.copyOf(notes);
        violations = List.copyOf(violations);
    }

    /** Prints a summary. If the run failed, includes the command that repeats it. */
    public void print(PrintWriter out, String command) {
        out.println("seed " + seed + ", " + nodes + " nodes, " + faults.size() + " faults");
        out.println("  " + operations + " operations on contended points, " + responses + " responses in total");
        out.println("  " + ledgerPoints + " write-once points acknowledged"
                + (violations.isEmpty() ? ", verified on every replica" : ""));
        notes.forEach(note -> out.println("  " + note));
        violations.forEach(violation -> out.println("  VIOLATION " + violation));
        out.println(violations.isEmpty() ? "  PASSED" : "  FAILED; rerun with: " + command);
        out.flush();
    }
}
