package io.grape.raft.core;

/** Base class for tests of known Raft pitfalls. The number in a test's name links it to an {@link InjectedBug}. */
abstract class PitfallTests {
    /**
     * The rules under test. {@link InjectedBugsScenario} substitutes faulty rules and expects the matching test to
     * fail.
     */
    RaftRules rules = RaftRules.PAPER;

    final TestReplica replica(int size) {
        return new TestReplica(size, rules);
    }
}
