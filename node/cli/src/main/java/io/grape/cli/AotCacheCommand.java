package io.grape.cli;

import io.grape.raft.journal.SyncPolicy;
import java.time.Duration;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;

/** {@code grape aot-cache}: runs {@link WarmUp}s, during which the launcher records classes and method profiles. */
@Command(
        name = "aot-cache",
        description = "Creates the JVM class cache now, instead of at the first start of a node.",
        footer = "  grape aot-cache")
final class AotCacheCommand implements Callable<Integer> {
    private static final Duration LIMIT = Duration.ofMinutes(5);

    /** Loads the classes of replication and TLS, and calls the commit path often enough to profile it. */
    private static final int REPLICATED_ROUNDS = 2;

    @Override
    public Integer call() throws InterruptedException {
        var single = new WarmUp.Shape(false, false, false, SyncPolicy.FORCE);
        var replicated = new WarmUp.Shape(true, false, true, SyncPolicy.FORCE);
        boolean isRecorded = new WarmUp(single.rounds(), LIMIT, single).run(_ -> {})
                && new WarmUp(REPLICATED_ROUNDS, LIMIT, replicated).run(_ -> {});
        return isRecorded ? ExitCode.OK : ExitCode.INTERNAL_ERROR;
    }
}
