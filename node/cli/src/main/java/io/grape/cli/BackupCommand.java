package io.grape.cli;

import io.grape.cluster.metadata.ClusterState;
import io.grape.store.checkpoint.LocalBackup;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code grape backup}: copies a node's latest checkpoints. The node may be running. */
@Command(
        name = "backup",
        mixinStandardHelpOptions = true,
        description = {
            "Backs up a node's latest checkpoints.",
            "Every block is verified as it is copied. The node can keep running."
        })
final class BackupCommand implements Callable<Integer> {
    @Spec
    @SuppressWarnings("NullAway.Init") // injected by picocli
    private CommandSpec spec;

    @Option(
            names = "--data",
            required = true,
            paramLabel = "DIR",
            description = "Data directory of the node to back up")
    @SuppressWarnings("NullAway.Init") // injected by picocli
    private Path data;

    @Parameters(paramLabel = "PATH", description = "Destination directory; must be empty or not exist")
    @SuppressWarnings("NullAway.Init") // injected by picocli
    private Path target;

    @Override
    public Integer call() {
        List<LocalBackup.Summary> summaries = LocalBackup.copy(data, target, ClusterState::decodeShardTable);
        spec.commandLine().getOut().println("Backed up " + summarize(summaries) + " to " + target);
        List<Integer> missingGroups = LocalBackup.missingGroups(target, ClusterState::decodeShardTable);
        if (!missingGroups.isEmpty()) {
            spec.commandLine()
                    .getOut()
                    .println("WARNING: partial backup. This node does not host groups " + missingGroups
                            + ", so the backup cannot be restored.");
        }
        return ExitCode.OK;
    }

    /** Formats totals across groups. Every data group stores every collection, so collection counts are not summed. */
    static String summarize(List<LocalBackup.Summary> groups) {
        int collections = 0;
        long points = 0;
        long bytes = 0;
        for (LocalBackup.Summary group : groups) {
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
