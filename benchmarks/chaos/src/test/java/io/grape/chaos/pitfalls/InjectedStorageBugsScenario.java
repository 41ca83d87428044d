package io.grape.chaos.pitfalls;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.testbed.MethodReplacement;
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
        FAILED_SYNC_IS_RETRIED(27, "io.grape.raft.journal.IoFailureLatch", "check", CodeBuilder::return_),
        SEGMENTS_ARE_SPARSE(29, "io.grape.raft.journal.segment.SegmentAllocator", "zeroFill", CodeBuilder::return_),
        GENERATIONS_SHARE_A_SALT(
                30,
                "io.grape.raft.journal.segment.SegmentDescriptor",
                "saltOf",
                code -> code.iload(2).ireturn()),
        REPEATED_COMMAND_IS_APPLIED_AGAIN(
                32,
                "io.grape.store.deduplication.DeduplicationWindow",
                "contains",
                code -> code.iconst_0().ireturn()),
        REPLICA_USES_LOCAL_CLOCK(
                35, "io.grape.store.deduplication.DeduplicationTable", "advanceTime", Bug::useLocalClock),
        UNKNOWN_COMMAND_IS_SKIPPED(37, "io.grape.store.state.StateMachine", "applyGroupCommand", CodeBuilder::return_);

        private final int pitfall;

        @SuppressWarnings("ImmutableEnumChecker") // immutable record
        private final MethodReplacement replacement;

        Bug(int pitfall, String className, String method, Consumer<CodeBuilder> body) {
            this.pitfall = pitfall;
            this.replacement = new MethodReplacement(className, method, body);
        }

        private static void useLocalClock(CodeBuilder code) {
            code.aload(0)
                    .invokestatic(
                            ClassDesc.of("java.lang.System"), "nanoTime", MethodTypeDesc.of(ConstantDescs.CD_long))
                    .putfield(
                            ClassDesc.of("io.grape.store.deduplication.DeduplicationTable"),
                            "timeMs",
                            ConstantDescs.CD_long)
                    .return_();
        }
    }

    /** Reloads all Grape classes, replacing the given method bodies. */
    private static final class MutatingClassLoader extends ClassLoader {
        private final List<MethodReplacement> replacements;

        /** @param replacements replacements that all target the same class; may be empty */
        private MutatingClassLoader(List<MethodReplacement> replacements) {
            super(InjectedStorageBugsScenario.class.getClassLoader());
            this.replacements = replacements;
        }

        @Override
        protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            if (!name.startsWith("io.grape.")) {
                return super.loadClass(name, resolve);
            }
            synchronized (getClassLoadingLock(name)) {
                Class<?> loaded = findLoadedClass(name);
                return loaded != null ? loaded : define(name);
            }
        }

        private Class<?> define(String name) throws ClassNotFoundException {
            try (InputStream in = getParent().getResourceAsStream(name.replace('.', '/') + ".class")) {
                if (in == null) {
                    throw new ClassNotFoundException(name);
                }
                boolean isMutated = replacements.stream()
                        .anyMatch(replacement -> replacement.className().equals(name));
                byte[] bytes = isMutated ? MethodReplacement.transformClass(replacements) : in.readAllBytes();
                return defineClass(name, bytes, 0, bytes.length);
            } catch (IOException e) {
                throw new ClassNotFoundException(name, e);
            }
        }
    }

    @Test
    void pitfallTestsDetectEveryInjectedBug() throws Exception {
        List<Bug> survivors = new ArrayList<>();
        for (Bug bug : Bug.values()) {
            // The test must pass without the bug; otherwise a broken class loader would look like a detection.
            assertThat(runPitfallTest(bug.pitfall, List.of()))
                    .as("pitfall %d without mutation", bug.pitfall)
                    .isEmpty();
            String failure = runPitfallTest(bug.pitfall, List.of(bug.replacement));
            System.out.printf(
                    Locale.ROOT, "  %2d %-34s %s%n", bug.pitfall, bug, failure.isEmpty() ? "SURVIVES" : failure);
            if (failure.isEmpty()) {
                survivors.add(bug);
            }
        }
        int total = Bug.values().length;
        System.out.printf(
                "%d of %d injected journal and state machine bugs detected%n", total - survivors.size(), total);
        assertThat(survivors).isEmpty();
    }

    /** Runs a pitfall test and returns its failure message, or an empty string if it passed. */
    private static String runPitfallTest(int pitfall, List<MethodReplacement> replacements) throws Exception {
        Class<?> testClass = new MutatingClassLoader(replacements).loadClass(StoragePitfallsTest.class.getName());
        Method test = Arrays.stream(testClass.getDeclaredMethods())
                .filter(method -> method.getName().startsWith("pitfall" + pitfall))
                .findFirst()
                .orElseThrow();
        Constructor<?> constructor = testClass.getDeclaredConstructor();
        constructor.setAccessible(true);
        test.setAccessible(true);
        try {
            test.invoke(constructor.newInstance());
            return "";
        } catch (InvocationTargetException e) {
            if (e.getCause() instanceof LinkageError linkageError) {
                throw linkageError;
            }
            String text = String.valueOf(e.getCause()).strip().replaceAll("\\s+", " ");
            return text.substring(0, Math.min(text.length(), 100));
        }
    }
}
