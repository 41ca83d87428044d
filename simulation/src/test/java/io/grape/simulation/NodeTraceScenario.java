package io.grape.simulation;

import static io.grape.platform.testing.TestScale.scaled;
import static org.assertj.core.api.Assertions.assertThat;

import io.grape.raft.spec.TraceModule;
import io.grape.raft.spec.TraceValidator;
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
 * <p>Set {@code -Dgrape.test.multiplier=n} to check more seeds per case.
 */
@Tag("slow")
class NodeTraceScenario {
    private static final int MAX_EVENTS = 350;
    private static final int DATA_GROUP = 1;

    /** Kept short so that many faults fall within the traced prefix. */
    private static final int FAULT_DURATION_MS = 1_000;

    private static final int SEEDS = scaled(1);

    @TempDir
    private Path tempDir;

    @ParameterizedTest(name = "{0} nodes, with {1}")
    @CsvSource({"3, restart+cut", "3, ask+configuration+stepDown", "5, restart+a double vote"})
    void specificationAcceptsNodeTracesAndRejectsMutatedOnes(int nodes, String requiredEvents) throws IOException {
        List<String> required = List.of(requiredEvents.split("\\+", -1));
        SimulationConfig config = SimulationConfig.of(nodes).withFaultDurationMs(FAULT_DURATION_MS);
        List<TraceModule> traces = LongStream.range(1, 1_000)
                .mapToObj(seed -> run(config, seed))
                .filter(trace -> trace.eventCounts().keySet().containsAll(required))
                .limit(SEEDS)
                .toList();
        assertThat(traces).as("seeds whose traces contain %s", required).hasSize(SEEDS);
        TraceValidator check = new TraceValidator(tempDir);
        for (TraceModule trace : traces) {
            check.assertAccepted(trace);
        }
    }

    /** The trace ends when the simulator's own checker detects the defect. */
    @Test
    void specificationRejectsNodeThatTreatsUnsyncedWritesAsDurable() throws IOException {
        TraceModule trace = run(SimulationConfig.of(3).with(Defect.SYNC_REPORTED_EARLY), 1);
        new TraceValidator(tempDir).assertRejected(trace);
    }

    private static TraceModule run(SimulationConfig config, long seed) {
        // Repairing corruption requires a snapshot, which the specification does not model.
        FaultScript script =
                new Simulation(config).generateScript(seed).without(fault -> fault instanceof Fault.FlipBit);
        SpecificationTracer tracer = new SpecificationTracer(DATA_GROUP);
        SimCluster cluster = new SimCluster(config, seed, script, false, tracer);
        cluster.startAll();
        try (cluster) {
            while (!tracer.isStopped() && tracer.count() < MAX_EVENTS) {
                cluster.step();
            }
        } catch (Violation violation) {
            assertThat(config.defect()).as(violation.getMessage()).isNotEqualTo(Defect.NONE);
        }
        String name = String.format(Locale.ROOT, "Nodes_%d_%s_%d", config.nodes(), config.defect(), seed);
        return TraceModule.of(name, config.nodes(), config.nodes(), tracer.finish());
    }
}
