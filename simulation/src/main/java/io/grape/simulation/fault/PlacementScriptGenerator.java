package io.grape.simulation.fault;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Generates random node joins, node removals and replica moves, together with crashes at their steps,
 * disk wipes and corrupt stores.
 */
public final class PlacementScriptGenerator {
    private static final int PERCENT = 100;
    /** Earliest operation time, which leaves time for the cluster to bootstrap. */
    private static final int START_MS = 250;

    private static final int MAX_DOWNTIME_MS = 500;

    /** Short enough that a transient node's removal can overlap any step of its join. */
    private static final int MAX_TRANSIENT_LIFETIME_MS = 1_000;

    private final SplittableRandom random;
    private final Params params;

    /**
     * Generator parameters.
     *
     * @param initialMembers number of initial cluster members
     * @param joins number of nodes that join
     * @param leaves number of initial members that leave
     * @param moves number of manual replica moves
     * @param transientNodes number of joining nodes that leave again shortly afterwards
     * @param groups number of data groups
     * @param steps number of placement steps
     * @param durationMs duration of the fault injection phase
     */
    public record Params(
            int initialMembers,
            int joins,
            int leaves,
            int moves,
            int transientNodes,
            int groups,
            int steps,
            int durationMs) {}

    /** Creates a generator that takes all random choices from {@code random}. */
    public PlacementScriptGenerator(SplittableRandom random, Params params) {
        this.random = random;
        this.params = params;
    }

    /** Generates the operations and their crashes, not sorted by time. */
    public List<TimedFault> generate() {
        List<TimedFault> faults = new ArrayList<>();
        for (int i = 0; i < params.joins(); i++) {
            addWithCrashes(faults, randomTimeMs(0, 40), new Fault.Join(params.initialMembers() + i));
        }
        int first = random.nextInt(params.initialMembers());
        for (int i = 0; i < params.leaves(); i++) {
            addWithCrashes(faults, randomTimeMs(30, 60), new Fault.Leave((first + i) % params.initialMembers()));
        }
        for (int i = 0; i < params.moves(); i++) {
            int from = random.nextBoolean() ? Fault.MoveReplica.LEADER : Fault.MoveReplica.FOLLOWER;
            int group = 1 + random.nextInt(params.groups());
            addWithCrashes(
                    faults, randomTimeMs(10, 90), new Fault.MoveReplica(group, from, Fault.MoveReplica.ANY_NODE));
        }
        for (int i = 0; i < params.transientNodes(); i++) {
            Fault.Join join = new Fault.Join(params.initialMembers() + params.joins() - 1 - i);
            int joinedMs = faults.stream()
                    .filter(timed -> timed.fault().equals(join))
                    .mapToInt(TimedFault::atMs)
                    .findFirst()
                    .orElseThrow();
            addWithCrashes(faults, joinedMs + random.nextInt(MAX_TRANSIENT_LIFETIME_MS), new Fault.Leave(join.node()));
        }
        // A wiped node whose configuration names no other initial member would form a new cluster.
        for (int i = params.initialMembers() > 1 ? random.nextInt(3) : 0; i > 0; i--) {
            int node = random.nextInt(params.initialMembers());
            faults.add(new TimedFault(
                    randomTimeMs(0, 30),
                    random.nextBoolean() ? new Fault.WipeDisk(node) : new Fault.CorruptStores(node)));
        }
        return faults;
    }

    /**
     * Generates the changes between a number of layouts, with crashes of the migrations and replica moves that follow. The
     * first layout is full copies, into which a cluster with several groups is merged early on.
     */
    public List<TimedFault> generateLayoutChanges(int layouts, int migrationSteps) {
        List<TimedFault> faults = new ArrayList<>();
        for (int i = params.groups() > 1 ? 0 : 1; i < layouts; i++) {
            int atMs = randomTimeMs(PERCENT * i / (layouts + 1), PERCENT * i / (layouts + 1) + 10);
            addWithCrashes(faults, atMs, new Fault.ChangeLayout(i % 2));
            faults.add(new TimedFault(
                    atMs,
                    new Fault.AtStep(
                            random.nextInt(migrationSteps),
                            random.nextInt(2),
                            Fault.AtStep.CRASH,
                            random.nextInt(Fault.AtStep.ALL_NODES + 1),
                            random.nextInt(2),
                            5 + random.nextInt(MAX_DOWNTIME_MS))));
        }
        return faults;
    }

    private int randomTimeMs(int fromPercent, int toPercent) {
        int windowMs = Math.max(1, params.durationMs() - START_MS);
        return START_MS
                + windowMs * fromPercent / PERCENT
                + random.nextInt(1 + windowMs * (toPercent - fromPercent) / PERCENT);
    }

    private void addWithCrashes(List<TimedFault> faults, int atMs, Fault fault) {
        faults.add(new TimedFault(atMs, fault));
        for (int i = 1 + random.nextInt(2); i > 0; i--) {
            faults.add(new TimedFault(
                    atMs + random.nextInt(200),
                    new Fault.AtReplicaStep(
                            random.nextInt(params.steps()),
                            random.nextInt(2),
                            random.nextInt(Fault.AtReplicaStep.ALL_NODES + 1),
                            random.nextInt(2),
                            5 + random.nextInt(MAX_DOWNTIME_MS))));
        }
    }
}
