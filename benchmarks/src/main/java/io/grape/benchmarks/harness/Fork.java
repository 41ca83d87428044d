package io.grape.benchmarks.harness;

import io.grape.testbed.process.Subprocess;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.Serializable;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** Runs a measurement in a new JVM, so that it has its own heap and compiled code. */
public final class Fork {
    private Fork() {}

    /** A measurement. Its state and its result must be serializable. */
    @FunctionalInterface
    public interface Task<T> extends Serializable {
        /** Runs in the new JVM. */
        T call() throws IOException;
    }

    /** Returns the result of a task. The two JVMs exchange files in {@code directory}. */
    @SuppressWarnings("unchecked")
    public static <T> T call(Task<T> task, List<String> jvmOptions, Path directory, Duration timeout)
            throws IOException {
        Path file = directory.resolve("fork.ser");
        write(file, task);
        try (Subprocess jvm =
                Subprocess.startJava(Fork.class, jvmOptions, directory.resolve("fork.log"), List.of(file))) {
            jvm.awaitExit(timeout);
        }
        return (T) read(file);
    }

    /** Replaces the task in the given file with its result. */
    public static void main(String[] arguments) throws IOException {
        Path file = Path.of(arguments[0]);
        write(file, ((Task<?>) read(file)).call());
    }

    private static void write(Path file, Object value) throws IOException {
        try (var out = new ObjectOutputStream(Files.newOutputStream(file))) {
            out.writeObject(value);
        }
    }

    private static Object read(Path file) throws IOException {
        try (var in = new ObjectInputStream(Files.newInputStream(file))) {
            return in.readObject();
        } catch (ClassNotFoundException e) {
            throw new IOException(e);
        }
    }
}
