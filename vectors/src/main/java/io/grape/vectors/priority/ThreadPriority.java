package io.grape.vectors.priority;

import java.io.IOException;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ThreadFactory;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * How the system shares processors among the threads of a node. Linux has a nice value for each thread ({@code nice(2)}, "C
 * library/kernel differences"): of two that want the same core, one that is lower by 1 gets a quarter more of it. Elsewhere the value belongs to the process, and nothing is done.
 */
public final class ThreadPriority {
    private static final Logger LOGGER = LoggerFactory.getLogger(ThreadPriority.class);

    /** {@code PRIO_PROCESS} of {@code setpriority(2)}, which on Linux is a thread. */
    private static final int ONE_THREAD = 0;

    /** In place of the system's number of a thread: the one that calls. */
    static final int CALLER = 0;

    /** The number of no thread. */
    static final int NOBODY = -1;

    /** The first compiler, whose code is quickly made and several times as fast as none. Its name is cut to what the system knows of it. */
    private static final String FIRST_COMPILER = "C1 CompilerThre";

    /** Runs whatever stops all other threads, the serial collector above all. */
    private static final String AT_SAFEPOINTS = "VM Thread";

    private ThreadPriority() {}

    /**
     * Adds to the nice value of the calling thread, for good.
     *
     * @param steps above 0 for those that step aside; below 0 for those that go first, which the system may not allow
     * @return whether the value has changed
     */
    public static boolean add(int steps) {
        if (!isOfThreads()) {
            return false;
        }
        try {
            MethodHandle nice = function("nice", 1);
            int before = (int) nice.invokeExact(0);
            int _ = (int) nice.invokeExact(steps); // -1 if it is refused, and where that is the new value
            return (int) nice.invokeExact(0) != before;
        } catch (Throwable e) {
            // Native access may be forbidden to this module. The thread then competes as any does.
            LOGGER.info(
                    "thread={} keeps its priority: {}", Thread.currentThread().getName(), e.toString());
            return false;
        }
    }

    /**
     * Makes daemon threads for work that nobody waits for. Any other new thread has the value, the {@link TimeSlice} and the {@link Processors} of the one
     * that starts it, which for an executor is whichever gives it work: often one that goes first.
     */
    public static ThreadFactory ordinary(String name) {
        return work -> Thread.ofPlatform().daemon().name(name).unstarted(() -> {
            reset();
            TimeSlice.reset();
            Processors.release();
            work.run();
        });
    }

    /** Gives the calling thread the value of its process. */
    public static void reset() {
        setOwn(0);
    }

    /** Gives the calling thread the value of its process and so many steps; returns whether it has that now. */
    public static boolean setOwn(int steps) {
        return isOfThreads() && set(CALLER, steps);
    }

    /**
     * Sets the nice value of the JVM's threads that all others wait for: the first compiler, and the one that works while the world stands still. Beside
     * processes whose threads go first they would get a tenth of a core, and a collection would take ten times as long.
     *
     * @param steps from the value of the process
     * @return how many threads have the value now
     */
    public static int setOfJvm(int steps) {
        // All threads of its process wait for it, so it goes before any one of another process, if it may.
        int collectors = setOf(AT_SAFEPOINTS, 2 * steps);
        return setOf(FIRST_COMPILER, steps) + (collectors > 0 ? collectors : setOf(AT_SAFEPOINTS, steps));
    }

    /**
     * Sets the nice value of threads that Java code cannot run on, those of the JVM itself.
     *
     * @param name  how their names begin, of which the system knows 15 characters
     * @param steps from the value of the process; below 0 the system may not allow it
     * @return how many threads of this process have the value now
     */
    public static int setOf(String name, int steps) {
        int changed = 0;
        try {
            for (int id : idsOf(name)) {
                changed += set(id, steps) ? 1 : 0;
            }
        } catch (IOException e) {
            LOGGER.info("threads={} keep their priority: {}", name, e.toString());
        }
        return changed;
    }

    /** Returns the system's numbers of the threads whose names begin so, the oldest first. */
    static List<Integer> idsOf(String name) throws IOException {
        if (!isOfThreads()) {
            return List.of();
        }
        try (Stream<Path> threads = Files.list(Path.of("/proc/self/task"))) {
            return threads.filter(thread -> isNamed(thread, name))
                    .map(thread -> Integer.valueOf(thread.getFileName().toString()))
                    .toList();
        }
    }

    private static boolean isNamed(Path thread, String name) {
        try {
            return Files.readString(thread.resolve("comm")).startsWith(name);
        } catch (IOException endedMeanwhile) {
            return false;
        }
    }

    /** Returns the system's number of the calling thread, or {@link #NOBODY} where threads have no values of their own. */
    static int idOfCaller() {
        try {
            return isOfThreads()
                    ? Integer.parseInt(Files.readSymbolicLink(Path.of("/proc/thread-self"))
                            .getFileName()
                            .toString())
                    : NOBODY;
        } catch (IOException e) {
            LOGGER.info(
                    "thread={} keeps its priority: {}", Thread.currentThread().getName(), e.toString());
            return NOBODY;
        }
    }

    /** Returns the steps from the value of the process to that of a thread; 0 if the system cannot be asked. */
    static int stepsOf(int id) {
        try {
            return valueOf(id) - valueOfProcess();
        } catch (Throwable e) {
            // Native access may be forbidden to this module.
            LOGGER.info("the priority of a thread is not known: {}", e.toString());
            return 0;
        }
    }

    private static int valueOfProcess() throws Throwable {
        return valueOf((int) ProcessHandle.current().pid());
    }

    private static int valueOf(int id) throws Throwable {
        return (int) function("getpriority", 2).invokeExact(ONE_THREAD, id);
    }

    /** Gives a thread the value of the process and so many steps; returns whether it has that now. */
    static boolean set(int id, int steps) {
        try {
            return (int) function("setpriority", 3).invokeExact(ONE_THREAD, id, valueOfProcess() + steps) == 0;
        } catch (Throwable e) {
            // Native access may be forbidden to this module.
            LOGGER.info("a thread keeps its priority: {}", e.toString());
            return false;
        }
    }

    static boolean isOfThreads() {
        return System.getProperty("os.name", "").toLowerCase(Locale.ROOT).startsWith("linux");
    }

    /** Finds a function of the C library that takes ints and returns one: nothing that could break the JVM. */
    private static MethodHandle function(String name, int arguments) {
        MemoryLayout[] ints = new MemoryLayout[arguments];
        Arrays.fill(ints, ValueLayout.JAVA_INT);
        return SystemLibrary.function(name, FunctionDescriptor.of(ValueLayout.JAVA_INT, ints));
    }
}
