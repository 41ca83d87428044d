package io.grape.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.raft.spec.TraceCheck;
import io.grape.raft.spec.TraceModule;
import io.grape.simulation.check.Violation;
import io.grape.simulation.fault.Fault;
import io.grape.simulation.fault.FaultScript;
import io.grape.simulation.node.Defect;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Uses TLC to validate traces of complete nodes, including pipeline, journal and clients, against the TLA+
 * specification in {@code raft/src/spec}. A prefix of a data group's trace must be accepted, and mutated copies must
 * be rejected.
 *
 * <p>Set {@code -Dgrape.raft.traceSeeds=n} to check more seeds per case.
 */
@Tag("slow")
class NodeTraceScenario {
    private static final int MOST_EVENTS = 350;
    private static final int DATA_GROUP = 1;

    /** Kept short so that many faults fall within the traced prefix. */
    private static final int FAULTS_MS = 1_000;

    private static final int SEEDS = Integer.getInteger("grape.raft.traceSeeds", 1);

    @TempDir
    private Path temporary;

    @ParameterizedTest(name = "{0} nodes, with {1}")
    @CsvSource({"3, restart+cut", "3, ask+configuration+stepDown", "5, restart+a double vote"})
    void aRunOfWholeNodesIsABehaviourOfTheSpecificationAndFalsifiedOnesAreNot(int nodes, String mustShow)
            throws IOException {
        List<String> wanted = List.of(mustShow.split("\\+", -1));
        SimulationConfig config = SimulationConfig.of(nodes).withFaultsMs(FAULTS_MS);
        List<TraceModule> traces = LongStream.range(1, 1_000)
                .mapToObj(seed -> run(config, seed))
                .filter(trace -> trace.contents().keySet().containsAll(wanted))
                .limit(SEEDS)
                .toList();
        assertThat(traces).as("seeds whose traces contain %s", wanted).hasSize(SEEDS);
        TraceCheck check = new TraceCheck(temporary);
        for (TraceModule trace : traces) {
            check.assertIsBehaviour(trace);
        }
    }

    /** The trace ends when the simulator's own checker detects the defect. */
    @Test
    void aNodeThatTakesWhatIsWrittenForDurableIsNoBehaviourOfTheSpecification() throws IOException {
        TraceModule trace = run(SimulationConfig.of(3).with(Defect.FORCE_REPORTED_EARLY), 1);
        new TraceCheck(temporary).assertIsNoBehaviour(trace);
    }

    private static TraceModule run(SimulationConfig config, long seed) {
        // Repairing corruption requires a snapshot, which the specification does not model.
        FaultScript script = new Simulation(config).scriptOf(seed).without(fault -> fault instanceof Fault.FlipBit);
        SpecificationTracer tracer = new SpecificationTracer(DATA_GROUP);
        SimCluster cluster = new SimCluster(config, seed, script, false, tracer);
        cluster.startAll();
        try {
            while (!tracer.isOver() && tracer.count() < MOST_EVENTS) {
                cluster.step();
            }
        } catch (Violation noticed) {
            assertThat(config.defect()).as(noticed.getMessage()).isNotEqualTo(Defect.NONE);
        }
        String name = String.format(Locale.ROOT, "Nodes_%d_%s_%d", config.nodes(), config.defect(), seed);
        return TraceModule.of(name, config.nodes(), config.nodes(), tracer.finish());
    }
}
