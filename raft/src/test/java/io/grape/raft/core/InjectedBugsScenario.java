package io.grape.raft.core;

import static io.grape.platform.testing.TestScale.scaled;
import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Mutation test that injects each known bug and verifies that its pitfall test or a seeded fault schedule detects it.
 */
@Tag("slow")
class InjectedBugsScenario {
    private static final List<Supplier<PitfallTests>> PITFALL_TESTS = List.of(
            RaftPitfallsTest::new,
            MembershipPitfallsTest::new,
            HibernationPitfallsTest::new,
            IdentityPitfallsTest::new,
            FastElectionTest::new,
            MixedLeaseSettingsTest::new);

    private static final int SEEDS = scaled(4);

    @Test
    void everyInjectedBugIsKilled() {
        List<String> survivors = new ArrayList<>();
        int scheduleKills = 0;
        StringBuilder report = new StringBuilder();
        for (InjectedBug bug : InjectedBug.values()) {
            String failingTest = killedByPitfallTest(bug);
            String failingSchedule = killedBySchedule(bug.rules);
            if (failingTest.isEmpty() && failingSchedule.isEmpty()) {
                survivors.add(bug.name());
            }
            scheduleKills += failingSchedule.isEmpty() ? 0 : 1;
            report.append(String.format(
                    Locale.ROOT,
                    "  %2d %-42s test: %-5s schedules: %s%n",
                    bug.pitfall,
                    bug,
                    failingTest.isEmpty() ? "no" : "yes",
                    failingSchedule.isEmpty() ? "no" : failingSchedule));
        }
        // Control run: a schedule that always fails would otherwise appear to detect every bug.
        assertThat(killedBySchedule(RaftRules.PAPER))
                .as("the unmodified rules pass the same schedules")
                .isEmpty();
        int total = InjectedBug.values().length;
        System.out.printf(
                "%s%d of %d injected bugs killed, %d of them by schedules alone (%d seeds per schedule)%n",
                report, total - survivors.size(), total, scheduleKills, SEEDS);
        assertThat(survivors).isEmpty();
    }

    /**
     * Runs the bug's pitfall tests with the bug injected. Returns the name of the first failing test, or an empty
     * string.
     */
    private static String killedByPitfallTest(InjectedBug bug) {
        String prefix = bug.pitfall == 0 ? "regression" : String.format(Locale.ROOT, "pitfall%02d", bug.pitfall);
        for (Supplier<PitfallTests> testFactory : PITFALL_TESTS) {
            List<Method> methods = Arrays.stream(testFactory.get().getClass().getDeclaredMethods())
                    .filter(m ->
                            m.isAnnotationPresent(Test.class) && m.getName().startsWith(prefix))
                    .sorted(Comparator.comparing(Method::getName))
                    .toList();
            for (Method method : methods) {
                PitfallTests test = testFactory.get();
                test.rules = bug.rules;
                try {
                    method.invoke(test);
                } catch (InvocationTargetException e) {
                    if (e.getCause() instanceof VirtualMachineError error) {
                        // Running out of memory does not count as detection, and would break the test runner.
                        throw error;
                    }
                    return method.getName();
                } catch (IllegalAccessException e) {
                    throw new IllegalStateException(e);
                }
            }
        }
        return "";
    }

    private static String killedBySchedule(RaftRules rules) {
        for (long seed = 1; seed <= SEEDS; seed++) {
            for (int voters : new int[] {3, 2}) {
                String failure = run(new SimCluster(voters, seed, rules), SimFaults.LOSSY);
                if (failure.isEmpty()) {
                    failure = run(new SimCluster(voters, seed, rules), SimFaults.CRASH_HEAVY);
                }
                if (failure.isEmpty()) {
                    SimCluster busy = new SimCluster(5, voters, SimCluster.LEASES, seed, rules);
                    failure = run(busy, SimFaults.ADMIN_HEAVY);
                }
                // A two-voter group loses its quorum when one node is wiped, even with correct rules.
                if (failure.isEmpty() && voters > 2) {
                    SimCluster trackedCluster = SimCluster.withIdentityTracking(voters, voters, seed, rules);
                    failure = run(trackedCluster, SimFaults.WIPES);
                }
                if (!failure.isEmpty()) {
                    return "seed " + seed + ", " + failure;
                }
            }
        }
        return "";
    }

    private static String run(SimCluster cluster, SimFaults faults) {
        try {
            cluster.faults(faults);
            cluster.runWithLoad(1_500);
            cluster.heal();
            cluster.makeProgress();
            return "";
        } catch (RuntimeException | AssertionError e) {
            String text = String.valueOf(e.getMessage());
            return text.substring(0, Math.min(text.length(), 70)).replace('\n', ' ');
        }
    }
}
