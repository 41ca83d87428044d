package io.grape.raft.spec;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;

/**
 * Validates traces against the TLA+ specification using TLC. Set {@code -Dgrape.raft.traceDirectory=d} to keep the
 * generated modules.
 */
public final class TraceValidator {
    private final Path directory;

    /** @param tempDir directory for generated modules, unless the system property overrides it */
    public TraceValidator(Path tempDir) throws IOException {
        String configuredDirectory = System.getProperty("grape.raft.traceDirectory");
        directory = configuredDirectory == null ? tempDir : Files.createDirectories(Path.of(configuredDirectory));
    }

    /** Asserts that the specification accepts the trace and rejects all of its mutants. */
    public void assertAccepted(TraceModule trace) throws IOException {
        TlcRun tlc = run(trace);
        List<TraceEvent> events = trace.events();
        int unmatchedEvent = tlc.reached().getOrDefault(0, 0);
        assertThat(tlc.accepts(0))
                .as(
                        "no step of the specification matches event %d of %s: %s%n%s",
                        unmatchedEvent,
                        trace.name(),
                        unmatchedEvent > 0 && unmatchedEvent <= events.size() ? events.get(unmatchedEvent - 1) : "",
                        tlc.filteredOutput())
                .isTrue();
        assertThat(tlc.passed())
                .as("%s: %s", trace.name(), tlc.filteredOutput())
                .isTrue();
        List<TraceMutant> mutants = trace.mutants();
        for (int k = 1; k <= mutants.size(); k++) {
            assertThat(tlc.accepts(k))
                    .as("%s accepted: %s", trace.name(), mutants.get(k - 1))
                    .isFalse();
        }
        System.out.printf(
                Locale.ROOT,
                "%s: %d events accepted, %d mutants rejected, %d states; %s%n",
                trace.name(),
                events.size(),
                mutants.size(),
                tlc.distinctStates(),
                trace.eventCounts());
    }

    /** Asserts that the specification rejects the trace. */
    public void assertRejected(TraceModule trace) throws IOException {
        TlcRun tlc = run(trace);
        int unmatchedEvent = tlc.reached().getOrDefault(0, 0);
        assertThat(tlc.passed())
                .as("%s: %s", trace.name(), tlc.filteredOutput())
                .isTrue();
        assertThat(tlc.accepts(0)).as("%s is accepted", trace.name()).isFalse();
        System.out.printf(
                Locale.ROOT,
                "%s: rejected at event %d: %s%n",
                trace.name(),
                unmatchedEvent,
                trace.events().get(unmatchedEvent - 1));
    }

    private TlcRun run(TraceModule module) throws IOException {
        Files.writeString(directory.resolve(module.name() + ".tla"), module.text());
        return TlcRun.of(directory, module.name(), module.configuration(), TlcRun.SHORT);
    }
}
