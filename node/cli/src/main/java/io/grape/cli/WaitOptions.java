package io.grape.cli;

import picocli.CommandLine.Option;

/** The options of commands that show how far something is. */
final class WaitOptions {
    @Option(names = "--no-wait", description = "End as soon as the cluster has taken it up.")
    private boolean noWait;

    @Option(
            names = "--wait",
            paramLabel = "SECONDS",
            defaultValue = "3600",
            description = "How long to show how far it is; it goes on afterwards. Default: ${DEFAULT-VALUE}")
    private int seconds;

    /** Returns for how long to look; 0 for not at all. */
    int seconds() {
        return noWait ? 0 : seconds;
    }
}
