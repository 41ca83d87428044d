package io.grape.simulation;

/**
 * Statistics of one run, or totals over several runs.
 *
 * @param steps node duty cycles executed
 * @param simulatedNs elapsed virtual time
 * @param committed log entries committed
 * @param acknowledged writes acknowledged to clients
 * @param operations client requests completed successfully
 * @param elections leaders elected
 * @param starts attempts to start a node process
 * @param installedSnapshots snapshots installed from peers
 * @param packets packets sent
 * @param moved shard migrations committed
 * @param aborted shard migrations aborted
 * @param struck faults triggered by a step of a migration or replica move
 * @param relocated replica moves completed
 */
public record RunCounts(
        long steps,
        long simulatedNs,
        long committed,
        long acknowledged,
        long operations,
        long elections,
        long starts,
        long installedSnapshots,
        long packets,
        long moved,
        long aborted,
        long struck,
        long relocated) {
    /** Statistics with all counters at zero. */
    public static final RunCounts ZERO = new RunCounts(0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0);

    /** Returns the sum of these statistics and {@code other}. */
    public RunCounts plus(RunCounts other) {
        return new RunCounts(
                steps + other.steps,
                simulatedNs + other.simulatedNs,
                committed + other.committed,
                acknowledged + other.acknowledged,
                operations + other.operations,
                elections + other.elections,
                starts + other.starts,
                installedSnapshots + other.installedSnapshots,
                packets + other.packets,
                moved + other.moved,
                aborted + other.aborted,
                struck + other.struck,
                relocated + other.relocated);
    }
}
