package io.grape.simulation.fault;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/** Generates random node joins, node removals and replica moves, together with crashes at their steps. */
public final class PlacementScripts {
    private static final int PER_CENT = 100;
    /** Earliest operation time, which leaves time for the cluster to bootstrap. */
    private static final int FIRST_MS = 250;

    private static final int LONGEST_DOWN_MS = 500;

    /** Short enough that a transient node's removal can overlap any step of its join. */
    private static final int LONGEST_STAY_MS = 1_000;

    private final SplittableRandom random;
    private final Scale scale;

    /**
     * Generator parameters.
     *
     * @param founders number of initial cluster members
     * @param joins number of nodes that join
     * @param leaves number of initial members that leave
     * @param moves number of manual replica moves
     * @param guests number of joining nodes that leave again shortly afterwards
     * @param groups number of data groups
     * @param steps number of placement steps
     * @param lengthMs duration of the fault injection phase
     */
    public record Scale(
            int founders, int joins, int leaves, int moves, int guests, int groups, int steps, int lengthMs) {}

    /** Creates a generator that takes all random choices from {@code random}. */
    public PlacementScripts(SplittableRandom random, Scale scale) {
        this.random = random;
        this.scale = scale;
    }

    /** Generates the operations and their crashes, not sorted by time. */
    public List<TimedFault> generate() {
        List<TimedFault> faults = new ArrayList<>();
        for (int i = 0; i < scale.joins(); i++) {
            add(faults, moment(0, 40), new Fault.Join(scale.founders() + i));
        }
        int first = random.nextInt(scale.founders());
        for (int i = 0; i < scale.leaves(); i++) {
            add(faults, moment(30, 60), new Fault.Leave((first + i) % scale.founders()));
        }
        for (int i = 0; i < scale.moves(); i++) {
            int from = random.nextBoolean() ? Fault.MoveReplica.LEADER : Fault.MoveReplica.FOLLOWER;
            int group = 1 + random.nextInt(scale.groups());
            add(faults, moment(10, 90), new Fault.MoveReplica(group, from, Fault.MoveReplica.ANYBODY));
        }
        for (int i = 0; i < scale.guests(); i++) {
            Fault.Join join = new Fault.Join(scale.founders() + scale.joins() - 1 - i);
            int joinedMs = faults.stream()
                    .filter(timed -> timed.fault().equals(join))
                    .mapToInt(TimedFault::atMs)
                    .findFirst()
                    .orElseThrow();
            add(faults, joinedMs + random.nextInt(LONGEST_STAY_MS), new Fault.Leave(join.node()));
        }
        return faults;
    }

    private int moment(int fromPerCent, int toPerCent) {
        int length = Math.max(1, scale.lengthMs() - FIRST_MS);
        return FIRST_MS
                + length * fromPerCent / PER_CENT
                + random.nextInt(1 + length * (toPerCent - fromPerCent) / PER_CENT);
    }

    private void add(List<TimedFault> faults, int atMs, Fault fault) {
        faults.add(new TimedFault(atMs, fault));
        for (int i = 1 + random.nextInt(2); i > 0; i--) {
            faults.add(new TimedFault(
                    atMs + random.nextInt(200),
                    new Fault.AtReplicaStep(
                            random.nextInt(scale.steps()),
                            random.nextInt(2),
                            random.nextInt(Fault.AtReplicaStep.EVERYONE + 1),
                            random.nextInt(2),
                            5 + random.nextInt(LONGEST_DOWN_MS))));
        }
    }
}
