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
public final class StepScriptGenerator {
    private static final int START_MS = 250;
    private static final int DOWNTIME_MS = 60;

    private final PlacementScriptGenerator.Params params;
    private final List<Integer> shards;
    private final int migrations;
    private final int migrationSteps;

    /**
     * Creates a generator.
     *
     * @param params parameters for joins, removals and replica moves
     * @param shards candidate shards for migration
     * @param migrations number of migrations per script
     * @param migrationSteps number of steps in a migration
     */
    public StepScriptGenerator(
            PlacementScriptGenerator.Params params, List<Integer> shards, int migrations, int migrationSteps) {
        this.params = params;
        this.shards = List.copyOf(shards);
        this.migrations = migrations;
        this.migrationSteps = migrationSteps;
    }

    /** Returns the scripts for all combinations. */
    public List<FaultScript> generate() {
        List<FaultScript> scripts = new ArrayList<>();
        for (int applied = 0; applied <= 1; applied++) {
            for (int step = 0; step < params.steps(); step++) {
                for (int victim = AtReplicaStep.GROUP_LEADER; victim <= AtReplicaStep.ALL_NODES; victim++) {
                    scripts.add(scriptFor(new AtReplicaStep(step, applied, victim, 1, DOWNTIME_MS), scripts.size()));
                }
            }
            for (int step = 0; step < (migrations > 0 ? migrationSteps : 0); step++) {
                for (int victim = AtStep.SOURCE_LEADER; victim <= AtStep.ALL_NODES; victim++) {
                    scripts.add(
                            scriptFor(new AtStep(step, applied, AtStep.CRASH, victim, 1, DOWNTIME_MS), scripts.size()));
                }
            }
        }
        return scripts;
    }

    private FaultScript scriptFor(Fault crash, int scriptIndex) {
        List<TimedFault> faults = new ArrayList<>(List.of(new TimedFault(START_MS, crash)));
        int windowMs = Math.max(1, params.durationMs() - START_MS);
        for (int i = 0; i < params.joins(); i++) {
            faults.add(new TimedFault(START_MS + windowMs / 10, new Fault.Join(params.initialMembers() + i)));
        }
        for (int i = 0; i < params.leaves(); i++) {
            faults.add(new TimedFault(
                    START_MS + windowMs / 2, new Fault.Leave((scriptIndex + i) % params.initialMembers())));
        }
        for (int i = 0; i < params.moves(); i++) {
            int from = i % 2 == 0 ? MoveReplica.LEADER : MoveReplica.FOLLOWER;
            Fault move = new MoveReplica(1 + (scriptIndex + i) % params.groups(), from, MoveReplica.ANY_NODE);
            faults.add(new TimedFault(START_MS + windowMs / 5, move));
        }
        for (int i = 0; i < migrations; i++) {
            int shard = shards.get((scriptIndex + i) % shards.size());
            int atMs = START_MS + windowMs / 8 + i * windowMs / (2 * migrations);
            faults.add(new TimedFault(atMs, new Fault.Migrate(shard, 1 + (scriptIndex + i) % params.groups())));
        }
        return new FaultScript(faults);
    }
}
