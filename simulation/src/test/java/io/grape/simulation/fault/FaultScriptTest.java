package io.grape.simulation.fault;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class FaultScriptTest {
    @Test
    void generatedScriptsRoundTripAndCoverEveryFaultType() {
        Set<Class<?>> faultTypes = new HashSet<>();
        for (int seed = 0; seed < 200; seed++) {
            List<TimedFault> faults = new ArrayList<>(new ScriptGenerator(new SplittableRandom(seed), 5, 3, 2_000)
                    .generate()
                    .faults());
            faults.addAll(new MigrationScriptGenerator(
                            new SplittableRandom(seed),
                            new MigrationScriptGenerator.Params(4, List.of(1, 7), 3, 16, 2_000))
                    .generate());
            var placement = new PlacementScriptGenerator(
                    new SplittableRandom(seed), new PlacementScriptGenerator.Params(3, 2, 1, 2, 1, 3, 12, 2_000));
            faults.addAll(placement.generate());
            faults.addAll(placement.generateLayoutChanges(2, 16));
            FaultScript script = new FaultScript(faults);
            assertThat(FaultScript.parse(script.toString())).isEqualTo(script);
            script.faults().forEach(timed -> faultTypes.add(timed.fault().getClass()));
        }
        assertThat(faultTypes).containsExactlyInAnyOrder(Fault.class.getPermittedSubclasses());
    }

    @Test
    void faultsAreSortedByTime() {
        FaultScript script = FaultScript.parse("20 RestoreLinks\n\n10 Crash 1 0\n");
        assertThat(script.faults())
                .containsExactly(
                        new TimedFault(10, new Fault.Crash(1, 0)), new TimedFault(20, new Fault.RestoreLinks()));
        assertThat(script).hasToString("10 Crash 1 0\n20 RestoreLinks");
    }

    @Test
    void parseErrorIncludesInvalidLine() {
        for (String line : List.of("10 Melt 1", "ten RestoreLinks", "10 Crash 1", "10 Crash 1 x", "10")) {
            assertThatThrownBy(() -> FaultScript.parse(line))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining(line);
        }
    }

    @Test
    void minimizerKeepsOnlyRequiredFaults() {
        FaultScript script = new ScriptGenerator(new SplittableRandom(4), 5, 3, 2_000).generate();
        assertThat(script.size()).isGreaterThan(8);
        TimedFault first = script.faults().get(2);
        TimedFault second = script.faults().get(script.size() - 3);
        FaultScript minimized = new ScriptMinimizer(
                        candidate -> candidate.faults().contains(first)
                                && candidate.faults().contains(second),
                        500)
                .minimize(script);
        assertThat(minimized.faults()).containsExactly(first, second);
    }

    @Test
    void minimizerStopsAtRunLimit() {
        FaultScript script = new ScriptGenerator(new SplittableRandom(4), 5, 3, 2_000).generate();
        int[] runs = {0};
        new ScriptMinimizer(
                        _ -> {
                            runs[0]++;
                            return false;
                        },
                        7)
                .minimize(script);
        assertThat(runs[0]).isEqualTo(7);
    }
}
