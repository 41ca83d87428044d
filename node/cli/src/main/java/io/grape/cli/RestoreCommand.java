package io.grape.cli;

import io.grape.cluster.metadata.ClusterState;
import io.grape.raft.core.membership.Membership;
import io.grape.store.checkpoint.LocalBackup;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code grape restore}: creates a data directory from a backup. */
@Command(
        name = "restore",
        mixinStandardHelpOptions = true,
        description = {
            "Restores a data directory from a backup.",
            "Every block is verified. The restored directory has no journal, and the node gets a new storage id. "
                    + "Restore all members of the cluster, or a single one with --force-new-cluster. "
                    + "Never restore one member into a cluster that has kept running."
        })
final class RestoreCommand implements Callable<Integer> {
    @Spec
    @SuppressWarnings("NullAway.Init") // injected by picocli
    private CommandSpec spec;

    @Parameters(index = "0", paramLabel = "PATH", description = "Backup directory")
    @SuppressWarnings("NullAway.Init") // injected by picocli
    private Path backup;

    @Option(
            names = "--data",
            required = true,
            paramLabel = "DIR",
            description = "Data directory to create; must be empty or not exist")
    @SuppressWarnings("NullAway.Init") // injected by picocli
    private Path data;

    @Option(
            names = "--force-new-cluster",
            paramLabel = "NODE",
            description = "Discard the backup's membership and make this node id the only member")
    private @Nullable Integer soleNodeId;

    @Override
    public Integer call() {
        Membership members = soleNodeId == null ? null : Membership.ofVoters(List.of(soleNodeId));
        List<LocalBackup.Summary> summaries = LocalBackup.copy(backup, data, members, ClusterState::decodeShardTable);
        spec.commandLine().getOut().println("Restored " + BackupCommand.summarize(summaries) + " to " + data);
        int groups =
                summaries.stream().mapToInt(LocalBackup.Summary::groupId).max().orElse(0);
        if (soleNodeId != null && groups > 1) {
            // A single node defaults to one data group, so the other groups would never elect a leader.
            spec.commandLine()
                    .getOut()
                    .println("Set 'cluster.groups: " + groups + "' in the node's configuration before starting it.");
        }
        return ExitCode.OK;
    }
}
