package io.grape.simulation.fault;

import io.grape.simulation.fault.Fault.AtReplicaStep;
import io.grape.simulation.fault.Fault.AtStep;
import io.grape.simulation.fault.Fault.MoveReplica;
import java.util.ArrayList;
import java.util.List;

/**
 * Generates one script per step, phase and victim of a replica move and a shard migration. In each script, nodes join
 * and leave, replicas and shards move, and the victim loses power when the step first occurs. A late step may not be
 * reached before the cluster is healed.
 */
public final class StepScripts {
    private static final int FIRST_MS = 250;
    private static final int DOWN_MS = 60;

    private final PlacementScripts.Scale scale;
    private final List<Integer> shards;
    private final int shardMoves;
    private final int shardSteps;

    /**
     * Creates a generator.
     *
     * @param scale parameters for joins, removals and replica moves
     * @param shards candidate shards for migration
     * @param shardMoves number of migrations per script
     * @param shardSteps number of steps in a migration
     */
    public StepScripts(PlacementScripts.Scale scale, List<Integer> shards, int shardMoves, int shardSteps) {
        this.scale = scale;
        this.shards = List.copyOf(shards);
        this.shardMoves = shardMoves;
        this.shardSteps = shardSteps;
    }

    /** Returns the scripts for all combinations. */
    public List<FaultScript> all() {
        List<FaultScript> scripts = new ArrayList<>();
        for (int applied = 0; applied <= 1; applied++) {
            for (int step = 0; step < scale.steps(); step++) {
                for (int victim = AtReplicaStep.GROUP_LEADER; victim <= AtReplicaStep.EVERYONE; victim++) {
                    scripts.add(with(new AtReplicaStep(step, applied, victim, 1, DOWN_MS), scripts.size()));
                }
            }
            for (int step = 0; step < (shardMoves > 0 ? shardSteps : 0); step++) {
                for (int victim = AtStep.SOURCE_LEADER; victim <= AtStep.EVERYONE; victim++) {
                    scripts.add(with(new AtStep(step, applied, AtStep.CRASH, victim, 1, DOWN_MS), scripts.size()));
                }
            }
        }
        return scripts;
    }

    private FaultScript with(Fault crash, int number) {
        List<TimedFault> faults = new ArrayList<>(List.of(new TimedFault(FIRST_MS, crash)));
        int length = Math.max(1, scale.lengthMs() - FIRST_MS);
        for (int i = 0; i < scale.joins(); i++) {
            faults.add(new TimedFault(FIRST_MS + length / 10, new Fault.Join(scale.founders() + i)));
        }
        for (int i = 0; i < scale.leaves(); i++) {
            faults.add(new TimedFault(FIRST_MS + length / 2, new Fault.Leave((number + i) % scale.founders())));
        }
        for (int i = 0; i < scale.moves(); i++) {
            int from = i % 2 == 0 ? MoveReplica.LEADER : MoveReplica.FOLLOWER;
            Fault move = new MoveReplica(1 + (number + i) % scale.groups(), from, MoveReplica.ANYBODY);
            faults.add(new TimedFault(FIRST_MS + length / 5, move));
        }
        for (int i = 0; i < shardMoves; i++) {
            int shard = shards.get((number + i) % shards.size());
            int atMs = FIRST_MS + length / 8 + i * length / (2 * shardMoves);
            faults.add(new TimedFault(atMs, new Fault.Move(shard, 1 + (number + i) % scale.groups())));
        }
        return new FaultScript(faults);
    }
}
