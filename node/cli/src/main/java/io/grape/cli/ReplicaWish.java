package io.grape.cli;

import io.grape.client.GrapeClient;
import io.grape.client.ReplicaPlacement;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** A command that asks the cluster for other places of replicas, and shows how far that is. */
abstract class ReplicaWish implements Callable<Integer> {
    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it before call
    private CommandSpec spec;

    @Mixin
    private final ClientOptions options = new ClientOptions();

    @Mixin
    private final WaitOptions wait = new WaitOptions();

    /**
     * Asks for it, and waits if that is wanted.
     *
     * @return exit code
     */
    abstract int ask(GrapeClient client);

    @Override
    public final Integer call() {
        try (GrapeClient client = options.connect()) {
            return ask(client);
        }
    }

    /** Returns for how long to look; 0 for not at all. */
    final int seconds() {
        return wait.seconds();
    }

    /**
     * Shows a bar until nothing is left, unless nobody wants to wait.
     *
     * @return whether it was seen to come to its end
     */
    final boolean follow(GrapeClient client, Predicate<ReplicaPlacement> done, ToIntFunction<ReplicaPlacement> left) {
        return seconds() > 0 && ReplicaProgress.follow(out(), client, seconds(), done, left);
    }

    /** Says something, and returns {@code code}. */
    final int tell(int code, String text) {
        PrintWriter out = out();
        out.println(text);
        out.flush();
        return code;
    }

    /** Returns how a command ends that did not see the end of what it asked for. */
    final int unfinished() {
        return seconds() > 0 ? ExitCode.UNAVAILABLE : ExitCode.OK;
    }

    private PrintWriter out() {
        return spec.commandLine().getOut();
    }
}
