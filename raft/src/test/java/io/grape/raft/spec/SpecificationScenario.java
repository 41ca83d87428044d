package io.grape.raft.spec;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Model-checks the TLA+ specification. Small models must satisfy all invariants, and each injected bug must violate
 * one.
 */
@Tag("slow")
class SpecificationScenario {
    @TempDir
    private Path tempDir;

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "MCElection, 10000",
        "MCReplication, 8000",
        "MCContested, 5000",
        "MCMembership, 7000",
        "MCSoleVoter, 100"
    })
    void smallModelSatisfiesAllInvariants(String model, long minStates) throws IOException {
        TlcRun run = TlcRun.of(tempDir, "MCRaft", configuration(model), TlcRun.LONG);
        System.out.printf(Locale.ROOT, "%s: %d distinct states, depth %d%n", model, run.distinctStates(), run.depth());
        assertThat(run.passed()).as(run.output()).isTrue();
        assertThat(run.distinctStates()).isGreaterThan(minStates);
    }

    @ParameterizedTest(name = "{0} violates {2}")
    @CsvSource({
        "voteTwice, MCElection, OneVotePerTerm",
        "voteBeforeDurable, MCElection, OneVotePerTerm",
        "requestBeforeDurable, MCElection, LeaderTermIsDurable",
        "noQuorum, MCElection, CommittedIsDurableOnQuorum",
        "ackBeforeDurable, MCReplication, CommittedIsDurableOnQuorum",
        "countUnforced, MCReplication, CommittedIsDurableOnQuorum",
        "voteForShorterLog, MCSuccession, LeaderCompleteness",
        "commitOldTerm, MCContested, LeaderCompleteness",
        "noJoint, MCHandOver, ElectionSafety",
        "ownVoteBeforeDurable, MCSoleVoter, ElectionSafety",
    })
    void injectedBugViolatesInvariant(String bug, String model, String property) throws IOException {
        String configuration = configuration(model).replace("Bug = {}", "Bug = {\"" + bug + "\"}");
        TlcRun run = TlcRun.of(tempDir, "MCRaft", configuration, TlcRun.SHORT);
        System.out.printf(Locale.ROOT, "%s: %s is violated%n", bug, run.violatedProperty());
        assertThat(run.violatedProperty()).as(run.output()).isEqualTo(property);
    }

    private static String configuration(String model) throws IOException {
        return Files.readString(TlcRun.SPECIFICATION.resolve(model + ".cfg"));
    }
}
