package io.grape.benchmarks.replication;

import io.grape.benchmarks.chaos.nodes.ChangedMethod;
import io.grape.cli.GrapeCli;
import java.io.IOException;
import java.lang.classfile.CodeBuilder;
import java.util.List;

/**
 * A node whose stores drop every point, as the state machines of the peers do. Sessions, checks, consensus, journal, the clients' windows and the
 * answers are as shipped, so what it gains over a whole node is what storing costs. Takes the arguments of {@code grape}.
 */
final class LogOnlyNode {
    private static final String STORE = "io.grape.store.state.MappedStore";

    private LogOnlyNode() {}

    public static void main(String[] arguments) throws IOException {
        ChangedMethod.define(
                "io.grape.store.state.Replies",
                List.of(
                        new ChangedMethod(STORE, "announce", CodeBuilder::return_),
                        new ChangedMethod(STORE, "upsert", CodeBuilder::return_)));
        GrapeCli.main(arguments);
    }
}
