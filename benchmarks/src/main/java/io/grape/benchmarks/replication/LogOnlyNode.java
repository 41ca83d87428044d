package io.grape.benchmarks.replication;

import io.grape.cli.GrapeCli;
import io.grape.testbed.MethodReplacement;
import java.io.IOException;
import java.lang.classfile.CodeBuilder;
import java.util.List;

/**
 * Main class of a node that discards each point when it is applied, as the state machines of the peers do. Everything
 * else is production code, so the difference from a normal node is the cost of storage.
 */
final class LogOnlyNode {

    static final List<MethodReplacement> REPLACEMENTS =
            List.of(new MethodReplacement("io.grape.store.apply.UpsertHandler", "writePoints", CodeBuilder::return_));

    private LogOnlyNode() {}

    public static void main(String[] arguments) throws IOException {
        MethodReplacement.define("io.grape.store.apply.package-info", REPLACEMENTS);
        GrapeCli.main(arguments);
    }
}
