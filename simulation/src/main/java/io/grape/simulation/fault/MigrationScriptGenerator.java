package io.grape.simulation.fault;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/** Generates random shard migrations, together with crashes, aborts and command replays that interfere with them. */
public final class MigrationScriptGenerator {
    private static final int MAX_CATALOG_DELAY_MS = 1_000;
    private static final int PERCENT = 100;
    /** Earliest migration time; there is no data to migrate before it. */
    private static final int START_MS = 250;

    private static final int MAX_DOWNTIME_MS = 500;

    private final SplittableRandom random;
    private final Params params;

    /**
     * Generator parameters.
     *
     * @param migrations number of migrations to request
     * @param shards candidate shards, normally those that the workload uses
     * @param groups number of data groups
     * @param steps number of steps in a migration
     * @param durationMs duration of the fault injection phase
     */
    public record Params(int migrations, List<Integer> shards, int groups, int steps, int durationMs) {
        /** Makes an immutable copy of the shard list. */
        public Params {
            shards = List.copyOf(shards);
        }
    }

    /** Creates a generator that takes all random choices from {@code random}. */
    public MigrationScriptGenerator(SplittableRandom random, Params params) {
        this.random = random;
        this.params = params;
    }

    /** Generates the migrations and their faults, not sorted by time. */
    public List<TimedFault> generate() {
        List<TimedFault> faults = new ArrayList<>();
        for (int i = 0; i < params.migrations(); i++) {
            int atMs = START_MS + random.nextInt(Math.max(1, params.durationMs() - START_MS));
            int shard = params.shards().get(random.nextInt(params.shards().size()));
            faults.add(new TimedFault(atMs, new Fault.Migrate(shard, 1 + random.nextInt(params.groups()))));
            if (chance(40)) {
                faults.add(new TimedFault(atMs, atStep(Fault.AtStep.CRASH)));
            }
            if (chance(15)) {
                faults.add(new TimedFault(atMs, atStep(Fault.AtStep.ABORT)));
            }
            if (chance(10)) {
                faults.add(new TimedFault(atMs + random.nextInt(200), new Fault.AbortMigration(shard)));
            }
            if (chance(30)) {
                faults.add(new TimedFault(atMs + random.nextInt(400), new Fault.ReplayCommands(1 + random.nextInt(8))));
            }
        }
        if (chance(25)) {
            int group = 1 + random.nextInt(params.groups());
            int atMs = random.nextInt(params.durationMs());
            faults.add(new TimedFault(atMs, new Fault.DelayCatalog(group, 1)));
            faults.add(new TimedFault(atMs + random.nextInt(MAX_CATALOG_DELAY_MS), new Fault.DelayCatalog(group, 0)));
        }
        return faults;
    }

    private boolean chance(int percent) {
        return random.nextInt(PERCENT) < percent;
    }

    private Fault atStep(int action) {
        return new Fault.AtStep(
                random.nextInt(params.steps()),
                random.nextInt(2),
                action,
                random.nextInt(Fault.AtStep.ALL_NODES + 1),
                random.nextInt(2),
                5 + random.nextInt(MAX_DOWNTIME_MS));
    }
}
