package io.grape.simulation;

/**
 * Statistics of one run, or totals over several runs.
 *
 * @param steps node duty cycles executed
 * @param simulatedNs elapsed virtual time
 * @param committed log entries committed
 * @param acknowledged writes acknowledged to clients
 * @param operations client requests completed successfully
 * @param followerReads linearizable reads confirmed on followers, except on replicas that were later deleted
 * @param elections leaders elected
 * @param starts attempts to start a node process
 * @param installedSnapshots snapshots installed from peers
 * @param packets packets sent
 * @param committedMigrations shard migrations committed
 * @param abortedMigrations shard migrations aborted
 * @param triggeredFaults faults triggered by a step of a migration or replica move
 * @param replicaMoves replica moves completed
 * @param verifiedEdits edits of documents that reads found and checked
 * @param atomicReads reads that were checked for parts of atomic writes
 * @param candidateWrites times that a replica applied a write by filter from its candidates
 * @param scannedWrites times that a replica applied one by a scan
 * @param undroppedReads reads that found the acknowledged writes of a collection after an undrop
 * @param removedCollections dropped collections removed at the end of their retention
 * @param renewedReads reads that found renewed points
 * @param expiredPoints points that expiry deleted before their renewal
 */
public record RunStats(
        long steps,
        long simulatedNs,
        long committed,
        long acknowledged,
        long operations,
        long followerReads,
        long elections,
        long starts,
        long installedSnapshots,
        long packets,
        long committedMigrations,
        long abortedMigrations,
        long triggeredFaults,
        long replicaMoves,
        long verifiedEdits,
        long atomicReads,
        long candidateWrites,
        long scannedWrites,
        long undroppedReads,
        long removedCollections,
        long renewedReads,
        long expiredPoints) {
    /** Statistics with all counters at zero. */
    public static final RunStats ZERO = new RunStats(0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0);

    /** Returns the sum of these statistics and {@code other}. */
    public RunStats plus(RunStats other) {
        return new RunStats(
                steps + other.steps,
                simulatedNs + other.simulatedNs,
                committed + other.committed,
                acknowledged + other.acknowledged,
                operations + other.operations,
                followerReads + other.followerReads,
                elections + other.elections,
                starts + other.starts,
                installedSnapshots + other.installedSnapshots,
                packets + other.packets,
                committedMigrations + other.committedMigrations,
                abortedMigrations + other.abortedMigrations,
                triggeredFaults + other.triggeredFaults,
                replicaMoves + other.replicaMoves,
                verifiedEdits + other.verifiedEdits,
                atomicReads + other.atomicReads,
                candidateWrites + other.candidateWrites,
                scannedWrites + other.scannedWrites,
                undroppedReads + other.undroppedReads,
                removedCollections + other.removedCollections,
                renewedReads + other.renewedReads,
                expiredPoints + other.expiredPoints);
    }
}
