package io.grape.benchmarks.replication;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Three member processes that run; closing ends them. One thread. */
interface Contender extends AutoCloseable {
    /** How a contender is brought up. */
    interface Launch {
        /** Returns the name in the table: program, version, durability. */
        String name();

        /** Returns what {@code ClientMain} calls it. */
        String kind();

        /** Returns the class path of its client. */
        default String clientClassPath() {
            return System.getProperty("java.class.path");
        }

        /** Returns what the JVM of its client needs besides the heap. */
        default List<String> clientOptions() {
            return List.of();
        }

        /**
         * Starts the members on an empty directory; they may still be electing when this returns.
         *
         * @throws IOException if they cannot be started
         */
        Contender start(Path directory) throws IOException;
    }

    /** Returns where a client finds the members, in the contender's own way. */
    String address();

    /** Returns the process ids of the members. */
    List<Long> processIds();

    @Override
    void close();
}
