package io.grape.benchmarks.chaos;

import java.io.PrintWriter;
import java.util.List;

/**
 * The result of a chaos run.
 *
 * @param seed seed of the fault schedule
 * @param nodes number of node processes
 * @param did descriptions of the injected faults, in order
 * @param operations number of recorded operations on contended points
 * @param answered number of operations with a definite outcome, including ledger writes
 * @param ledger number of acknowledged write-once points, each of which is verified on every replica
 * @param remarks one-line summaries of the disks, network, nodes and history
 * @param violations failed checks; empty if the run passed
 */
public record ChaosResult(
        long seed,
        int nodes,
        List<String> did,
        int operations,
        long answered,
        int ledger,
        List<String> remarks,
        List<String> violations) {
    /** Makes immutable copies of the lists. */
    public ChaosResult {
        did = List.copyOf(did);
        remarks = List.copyOf(remarks);
        violations = List.copyOf(violations);
    }

    /** Prints a summary. If the run failed, includes the command that repeats it. */
    public void print(PrintWriter out, String command) {
        out.println("seed " + seed + ", " + nodes + " nodes, " + did.size() + " faults");
        out.println("  " + operations + " operations on contended points, " + answered + " responses in total");
        out.println("  " + ledger + " write-once points acknowledged" + (violations.isEmpty() ? ", verified on every replica" : ""));
        remarks.forEach(remark -> out.println("  " + remark));
        violations.forEach(violation -> out.println("  VIOLATION " + violation));
        out.println(violations.isEmpty() ? "  PASSED" : "  FAILED; rerun with: " + command);
        out.flush();
    }
}
