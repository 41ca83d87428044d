package io.grape.cli;

import io.grape.codecs.FaultException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.store.checkpoint.LocalBackup;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code grape checkpoint}: verifies a node's latest checkpoint, or a backup, without modifying it. */
@Command(
        name = "checkpoint",
        mixinStandardHelpOptions = true,
        description = {"Verifies checkpoints and backups.", "Read-only, and safe to use while the node is running."})
final class CheckpointCommand implements Runnable {
    @Spec
    @SuppressWarnings("NullAway.Init") // injected by picocli
    private CommandSpec spec;

    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "Missing subcommand: verify");
    }

    @Command(
            mixinStandardHelpOptions = true,
            description = "Verifies the checksum of every block. Exits with 1 if any block is corrupt.")
    int verify(@Parameters(paramLabel = "PATH", description = "Node data directory or backup directory") Path path) {
        try {
            List<LocalBackup.Summary> summaries = LocalBackup.verify(path);
            spec.commandLine().getOut().println("OK: " + BackupCommand.summarize(summaries));
            return ExitCode.OK;
        } catch (FaultException ex) {
            if (ex.code() != ErrorCode.DATA_CORRUPT) {
                throw ex;
            }
            spec.commandLine().getOut().println("CORRUPT: " + ex.getMessage());
            return ExitCode.CHECK_FAILED;
        }
    }
}
