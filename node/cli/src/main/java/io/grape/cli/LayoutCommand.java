package io.grape.cli;

import io.grape.cli.progress.LayoutPreview;
import io.grape.client.ClusterAdmin;
import io.grape.client.GrapeClient;
import io.grape.client.LayoutChange;
import io.grape.client.admin.Rebalance;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Previews a change of the cluster's layout, starts it and follows its progress. */
abstract class LayoutCommand extends ReplicaPlacementCommand {
    @Option(names = "--dry-run", description = "Show the preview, and change nothing")
    private boolean isDryRun;

    /** {@code grape cluster partition}. */
    @Command(
            name = "partition",
            description = {
                "Divides the data into one group per node, to hold more than fits on one.",
                "Shows the change in capacity, search cost and atomicity, then moves the shards while the cluster serves requests."
            },
            footer = {"  grape cluster partition --dry-run", "  grape cluster partition"})
    static final class Partition extends LayoutCommand {
        @Override
        LayoutChange prepare(ClusterAdmin admin) {
            return admin.partition();
        }
    }

    /** {@code grape cluster unpartition}. */
    @Command(
            name = "unpartition",
            description = {
                "Merges the data into one group, and gives every node a full copy.",
                "Checks that the copies fit, then moves the shards while the cluster serves requests."
            },
            footer = "  grape cluster unpartition")
    static final class Unpartition extends LayoutCommand {
        @Override
        LayoutChange prepare(ClusterAdmin admin) {
            return admin.unpartition();
        }
    }

    abstract LayoutChange prepare(ClusterAdmin admin);

    @Override
    final void checkOptions(OptionRules rules) {
        rules.excludes("--dry-run", "--wait", "--no-wait");
    }

    @Override
    final int execute(GrapeClient client) {
        LayoutChange change = prepare(client.admin());
        report(ExitCode.OK, String.join(System.lineSeparator(), LayoutPreview.lines(change.preview())));
        if (isDryRun) {
            change.checkCapacity();
            return report(ExitCode.OK, "Nothing was changed.");
        }
        change.start();
        Rebalance rebalance = client.shards().rebalance();
        if (rebalance.isPaused()) {
            report(ExitCode.OK, "No shards move until you run 'grape rebalance resume'.");
        }
        if (awaitWithProgress(change::poll)) {
            return report(
                    ExitCode.OK,
                    this instanceof Partition ? "The cluster is partitioned." : "The cluster keeps full copies.");
        }
        return report(
                incompleteExitCode(),
                rebalance.isAutomatic()
                        ? "The change continues in the background. Run this command again to follow it."
                        : "Automatic rebalancing is off. Run this command again to finish the change.");
    }
}
