package io.grape.benchmarks.replication;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** A running cluster of three member processes. Closing it stops them. Not thread-safe. */
interface SystemUnderTest extends AutoCloseable {
    /** Starts a system under test. */
    interface Launcher {
        /** Returns the name shown in the report: product, version and durability setting. */
        String name();

        /** Returns the identifier that {@code ClientMain} uses to select a client. */
        String kind();

        /** Returns the class path of the client process. */
        default String clientClassPath() {
            return System.getProperty("java.class.path");
        }

        /** Returns additional JVM options for the client process. */
        default List<String> clientOptions() {
            return List.of();
        }

        /**
         * Starts the members in an empty directory. May return before a leader is elected.
         *
         * @throws IOException if a member cannot be started
         */
        SystemUnderTest start(Path directory) throws IOException;
    }

    /** Returns the member addresses in the format that the system's client expects. */
    String address();

    /** Returns the process ids of the members. */
    List<Long> processIds();

    @Override
    void close();
}
