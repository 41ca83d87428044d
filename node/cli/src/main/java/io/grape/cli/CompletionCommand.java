package io.grape.cli;

import java.io.PrintWriter;
import java.util.concurrent.Callable;
import picocli.AutoComplete;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code grape completion}: generates a tab completion script for bash and zsh. */
@Command(
        name = "completion",
        mixinStandardHelpOptions = true,
        description = "Prints a tab completion script for bash and zsh.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  source <(./grape completion)",
            "  ./grape completion > ~/.local/share/bash-completion/completions/grape"
        })
final class CompletionCommand implements Callable<Integer> {
    @Spec
    @SuppressWarnings("NullAway.Init") // injected by picocli
    private CommandSpec spec;

    @Override
    public Integer call() {
        PrintWriter out = spec.commandLine().getOut();
        out.print(AutoComplete.bash("grape", spec.root().commandLine()));
        out.flush();
        return ExitCode.OK;
    }
}
