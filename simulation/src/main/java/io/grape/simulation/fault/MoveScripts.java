package io.grape.simulation.fault;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/** Generates random shard migrations, together with crashes, aborts and command replays that interfere with them. */
public final class MoveScripts {
    private static final int PER_CENT = 100;
    /** Earliest migration time; there is no data to migrate before it. */
    private static final int FIRST_MS = 250;

    private static final int LONGEST_DOWN_MS = 500;

    private final SplittableRandom random;
    private final Scale scale;

    /**
     * Generator parameters.
     *
     * @param moves number of migrations to request
     * @param shards candidate shards, normally those that the workload uses
     * @param groups number of data groups
     * @param steps number of steps in a migration
     * @param lengthMs duration of the fault injection phase
     */
    public record Scale(int moves, List<Integer> shards, int groups, int steps, int lengthMs) {
        /** Makes an immutable copy of the shard list. */
        public Scale {
            shards = List.copyOf(shards);
        }
    }

    /** Creates a generator that takes all random choices from {@code random}. */
    public MoveScripts(SplittableRandom random, Scale scale) {
        this.random = random;
        this.scale = scale;
    }

    /** Generates the migrations and their faults, not sorted by time. */
    public List<TimedFault> generate() {
        List<TimedFault> faults = new ArrayList<>();
        for (int i = 0; i < scale.moves(); i++) {
            int atMs = FIRST_MS + random.nextInt(Math.max(1, scale.lengthMs() - FIRST_MS));
            int shard = scale.shards().get(random.nextInt(scale.shards().size()));
            faults.add(new TimedFault(atMs, new Fault.Move(shard, 1 + random.nextInt(scale.groups()))));
            if (maybe(40)) {
                faults.add(new TimedFault(atMs, atStep(Fault.AtStep.CRASH)));
            }
            if (maybe(15)) {
                faults.add(new TimedFault(atMs, atStep(Fault.AtStep.GIVE_UP)));
            }
            if (maybe(10)) {
                faults.add(new TimedFault(atMs + random.nextInt(200), new Fault.GiveUp(shard)));
            }
            if (maybe(30)) {
                faults.add(new TimedFault(atMs + random.nextInt(400), new Fault.Echo(1 + random.nextInt(8))));
            }
        }
        return faults;
    }

    private boolean maybe(int perCent) {
        return random.nextInt(PER_CENT) < perCent;
    }

    private Fault atStep(int what) {
        return new Fault.AtStep(
                random.nextInt(scale.steps()),
                random.nextInt(2),
                what,
                random.nextInt(Fault.AtStep.EVERYONE + 1),
                random.nextInt(2),
                5 + random.nextInt(LONGEST_DOWN_MS));
    }
}
