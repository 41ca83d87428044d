package io.grape.benchmarks.chaos;

import java.io.PrintWriter;
import java.util.List;

/**
 * What a run came to.
 *
 * @param seed       of the schedule
 * @param nodes      processes
 * @param did        what was done, in order
 * @param operations that clients took down, and of these answered
 * @param answered   operations that were answered
 * @param ledger     points written once and acknowledged, each read back from each replica
 * @param remarks    on disks, nodes and histories, a line each
 * @param violations what must not be; empty if all held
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
    /** Copies the lists. */
    public ChaosResult {
        did = List.copyOf(did);
        remarks = List.copyOf(remarks);
        violations = List.copyOf(violations);
    }

    /** Prints it for people, and the command of the run if something was violated. */
    public void print(PrintWriter out, String command) {
        out.println("seed " + seed + ", " + nodes + " nodes, " + did.size() + " faults");
        out.println("  " + operations + " operations on contended points, " + answered + " of all were answered");
        out.println("  " + ledger + " points written once and acknowledged"
                + (violations.isEmpty() ? ", read back from every replica" : ""));
        remarks.forEach(remark -> out.println("  " + remark));
        violations.forEach(violation -> out.println("  VIOLATION " + violation));
        out.println(violations.isEmpty() ? "  held" : "  BROKEN; again with: " + command);
        out.flush();
    }
}
