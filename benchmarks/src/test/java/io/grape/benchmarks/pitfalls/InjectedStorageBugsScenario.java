package io.grape.benchmarks.pitfalls;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.benchmarks.chaos.nodes.ChangedMethod;
import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.CodeBuilder;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.lang.constant.MethodTypeDesc;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Mutation test for {@link StoragePitfallsTest}: injects each bug in turn and checks that the matching test fails.
 * Method bodies are replaced in a separate class loader, so production code needs no test switches.
 */
@Tag("slow")
class InjectedStorageBugsScenario {
    /** An injected bug and the number of the pitfall test that must detect it. */
    private enum Bug {
        FAILED_FORCE_IS_RETRIED(27, "io.grape.raft.journal.Poison", "check", CodeBuilder::return_),
        SEGMENTS_ARE_SPARSE(29, "io.grape.raft.journal.segment.SegmentMaker", "clear", CodeBuilder::return_),
        GENERATIONS_SHARE_A_SALT(
                30,
                "io.grape.raft.journal.segment.SegmentDescriptor",
                "saltOf",
                code -> code.iload(2).ireturn()),
        REPEATED_COMMAND_IS_APPLIED_AGAIN(
                32,
                "io.grape.store.state.ClientWindow",
                "holds",
                code -> code.iconst_0().ireturn()),
        TIME_IS_THAT_OF_THE_REPLICA(35, "io.grape.store.state.ClientTable", "advance", Bug::takeTheLocalClock),
        UNKNOWN_COMMAND_IS_SKIPPED(37, "io.grape.store.state.StateMachine", "onOther", CodeBuilder::return_);

        private final int row;

        @SuppressWarnings("ImmutableEnumChecker") // immutable record
        private final ChangedMethod change;

        Bug(int row, String className, String method, Consumer<CodeBuilder> body) {
            this.row = row;
            this.change = new ChangedMethod(className, method, body);
        }

        private static void takeTheLocalClock(CodeBuilder code) {
            code.aload(0)
                    .invokestatic(
                            ClassDesc.of("java.lang.System"), "nanoTime", MethodTypeDesc.of(ConstantDescs.CD_long))
                    .putfield(ClassDesc.of("io.grape.store.state.ClientTable"), "timeMs", ConstantDescs.CD_long)
                    .return_();
        }
    }

    /** Reloads all Grape classes, replacing the given method bodies. */
    private static final class BrokenLoader extends ClassLoader {
        private final List<ChangedMethod> changes;

        /** @param changes replacements that all target the same class; may be empty */
        private BrokenLoader(List<ChangedMethod> changes) {
            super(InjectedStorageBugsScenario.class.getClassLoader());
            this.changes = changes;
        }

        @Override
        protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            if (!name.startsWith("io.grape.")) {
                return super.loadClass(name, resolve);
            }
            synchronized (getClassLoadingLock(name)) {
                Class<?> known = findLoadedClass(name);
                return known != null ? known : define(name);
            }
        }

        private Class<?> define(String name) throws ClassNotFoundException {
            try (InputStream in = getParent().getResourceAsStream(name.replace('.', '/') + ".class")) {
                if (in == null) {
                    throw new ClassNotFoundException(name);
                }
                boolean isChanged =
                        changes.stream().anyMatch(change -> change.className().equals(name));
                byte[] bytes = isChanged ? ChangedMethod.classWith(changes) : in.readAllBytes();
                return defineClass(name, bytes, 0, bytes.length);
            } catch (IOException unreadable) {
                throw new ClassNotFoundException(name, unreadable);
            }
        }
    }

    @Test
    void everyInjectedBugIsKilledByTheTestOfItsRow() throws Exception {
        List<Bug> survivors = new ArrayList<>();
        for (Bug bug : Bug.values()) {
            // The test must pass without the bug; otherwise a broken class loader would look like a detection.
            assertThat(noticed(bug.row, List.of()))
                    .as("pitfall %d without mutation", bug.row)
                    .isEmpty();
            String death = noticed(bug.row, List.of(bug.change));
            System.out.printf(Locale.ROOT, "  %2d %-34s %s%n", bug.row, bug, death.isEmpty() ? "SURVIVES" : death);
            if (death.isEmpty()) {
                survivors.add(bug);
            }
        }
        int total = Bug.values().length;
        System.out.printf("%d of %d injected journal and state machine bugs detected%n", total - survivors.size(), total);
        assertThat(survivors).isEmpty();
    }

    /** Runs a pitfall test and returns its failure message, or an empty string if it passed. */
    private static String noticed(int row, List<ChangedMethod> changes) throws Exception {
        Class<?> tests = new BrokenLoader(changes).loadClass(StoragePitfallsTest.class.getName());
        Method test = Arrays.stream(tests.getDeclaredMethods())
                .filter(method -> method.getName().startsWith("pitfall" + row))
                .findFirst()
                .orElseThrow();
        Constructor<?> constructor = tests.getDeclaredConstructor();
        constructor.setAccessible(true);
        test.setAccessible(true);
        try {
            test.invoke(constructor.newInstance());
            return "";
        } catch (InvocationTargetException failed) {
            if (failed.getCause() instanceof LinkageError notLoaded) {
                throw notLoaded;
            }
            String text = String.valueOf(failed.getCause()).strip().replaceAll("\\s+", " ");
            return text.substring(0, Math.min(text.length(), 100));
        }
    }
}
