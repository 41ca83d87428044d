package io.grape.cli;

import io.grape.codecs.sbe.ErrorCode;
import io.grape.common.FaultException;
import io.grape.durability.recovery.StoredCheckpoints;
import io.grape.node.DataDirectory;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** {@code grape checkpoint}: verifies a node's latest checkpoint without modifying it. */
@Command(
        name = "checkpoint",
        description = {"Verifies checkpoints.", "Read-only, and safe to use while the node is running."},
        footer = "  grape checkpoint verify /var/lib/grape")
final class CheckpointCommand extends BaseCommand implements Runnable {
    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "Missing subcommand: verify");
    }

    @Command(
            description = "Verifies the checksum of every block. Exits with 1 if any block is corrupt.",
            footer = "  grape checkpoint verify /var/lib/grape")
    int verify(@Parameters(paramLabel = "PATH", description = "Node data directory") Path path) {
        DataDirectory.requireSupportedFormat(path);
        try {
            List<StoredCheckpoints.Summary> summaries = StoredCheckpoints.verify(path);
            out().println("OK: " + summarize(summaries));
            return ExitCode.OK;
        } catch (FaultException ex) {
            if (ex.code() != ErrorCode.DATA_CORRUPT) {
                throw ex;
            }
            out().println("CORRUPT: " + ex.getMessage());
            return ExitCode.CHECK_FAILED;
        }
    }

    /** Formats totals across groups. Every data group stores every collection, so collection counts are not summed. */
    static String summarize(List<StoredCheckpoints.Summary> groups) {
        int collections = 0;
        long points = 0;
        long bytes = 0;
        for (StoredCheckpoints.Summary group : groups) {
            collections = Math.max(collections, group.collections());
            points += group.points();
            bytes += group.bytes();
        }
        String positions = groups.stream()
                .map(group -> group.groupId() + ":" + group.index())
                .collect(Collectors.joining(" "));
        return collections + (collections == 1 ? " collection, " : " collections, ") + points + " points ("
                + bytes / (1 << 20) + " MiB; group:index " + positions + ")";
    }
}
