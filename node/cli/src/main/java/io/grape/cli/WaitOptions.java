package io.grape.cli;

import picocli.CommandLine.Option;

/** Options that control how long a command waits for a background operation. */
final class WaitOptions {
    @Option(names = "--no-wait", description = "Return as soon as the cluster accepts the request")
    private boolean noWait;

    @Option(
            names = "--wait",
            paramLabel = "SECONDS",
            defaultValue = "3600",
            description = "Maximum time to wait; the operation then continues in the background. "
                    + "Default: ${DEFAULT-VALUE}")
    private int seconds;

    /** Returns the wait timeout in seconds, or 0 if waiting is disabled. */
    int seconds() {
        return noWait ? 0 : seconds;
    }
}
