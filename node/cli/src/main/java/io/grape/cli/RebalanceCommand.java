package io.grape.cli;

import io.grape.client.GrapeClient;
import io.grape.client.ShardAdmin;
import io.grape.client.admin.ClusterStatus;
import io.grape.client.admin.Rebalance;
import io.grape.codecs.GrapeException;
import io.grape.model.json.Trees;
import io.grape.shards.ShardTable;
import java.io.PrintWriter;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code grape rebalance}: plans, runs and monitors shard migrations between groups. */
@Command(
        name = "rebalance",
        description = "Rebalances shards across Raft groups.",
        subcommands = {
            RebalanceCommand.Status.class,
            RebalanceCommand.Plan.class,
            RebalanceCommand.Run.class,
            RebalanceCommand.Pause.class,
            RebalanceCommand.Resume.class,
            RebalanceCommand.Move.class,
            RebalanceCommand.Abort.class
        },
        footer = {
            "  grape rebalance plan",
            "  grape rebalance run",
            "  grape rebalance status",
        })
final class RebalanceCommand {
    private static final int METADATA_GROUP_ID = 0;

    /** Base class for subcommands that send one request and print the resulting rebalance state. */
    abstract static class PlanSubcommand extends ClientCommand {
        abstract Rebalance execute(ShardAdmin shards);

        void print(PrintWriter out, Rebalance rebalance, GrapeClient client) {
            RebalanceReport.printStatus(out, rebalance);
        }

        /** The lookup needs every data group, unlike the command itself. */
        private List<LargestKey> largestKeys(GrapeClient client, Rebalance rebalance) {
            try {
                return LargestKey.of(client, rebalance.oversizedShards());
            } catch (GrapeException failure) {
                err().println("Cannot find the largest shard keys: " + failure.getMessage());
                return List.of();
            }
        }

        @Override
        public Integer call() {
            PrintWriter out = out();
            try (GrapeClient client = options.connect()) {
                Rebalance rebalance = execute(client.shards());
                List<LargestKey> keys = largestKeys(client, rebalance);
                if (printer.isJson()) {
                    out.println(Trees.toJson(RebalanceReport.json(rebalance, keys)));
                } else {
                    print(out, rebalance, client);
                    keys.forEach(key -> out.println(key.describe()));
                }
            }
            return ExitCode.OK;
        }
    }

    /** Prints a plan without executing it. */
    @Command(
            name = "plan",
            description = {
                "Previews a rebalance without moving any shards.",
                "Shows which shards would move and why, the imbalance before and after, and its lower bound."
            },
            footer = "  grape rebalance plan --json")
    static final class Plan extends PlanSubcommand {
        @Override
        Rebalance execute(ShardAdmin shards) {
            return shards.plan();
        }

        @Override
        void print(PrintWriter out, Rebalance rebalance, GrapeClient client) {
            RebalanceReport.printPlan(out, rebalance);
        }
    }

    /** Starts executing a plan. */
    @Command(
            name = "run",
            description = "Starts a rebalance in the background. Preview it with 'grape rebalance plan'.",
            footer = "  grape rebalance run")
    static final class Run extends PlanSubcommand {
        @Option(names = "--dry-run", description = "Show the plan without executing it")
        private boolean dryRun;

        @Override
        Rebalance execute(ShardAdmin shards) {
            return dryRun ? shards.plan() : shards.run();
        }

        @Override
        void print(PrintWriter out, Rebalance rebalance, GrapeClient client) {
            RebalanceReport.printPlan(out, rebalance);
            if (rebalance.isRunning()) {
                out.printf(
                        Locale.ROOT,
                        "Started rebalance run %d. Check progress with 'grape rebalance status'.%n",
                        rebalance.runId());
            }
        }
    }

    /** Pauses rebalancing. */
    @Command(
            name = "pause",
            description = "Pauses rebalancing. Migrations already in progress run to completion.",
            footer = "  grape rebalance pause")
    static final class Pause extends PlanSubcommand {
        @Override
        Rebalance execute(ShardAdmin shards) {
            return shards.pause();
        }
    }

    /** Resumes rebalancing. */
    @Command(name = "resume", description = "Resumes a paused rebalance.", footer = "  grape rebalance resume")
    static final class Resume extends PlanSubcommand {
        @Override
        Rebalance execute(ShardAdmin shards) {
            return shards.resume();
        }
    }

    /** Prints the shard distribution and the progress of the current run. */
    @Command(
            name = "status",
            description = "Shows shard counts per group and rebalance progress.",
            footer = "  grape rebalance status")
    static final class Status extends PlanSubcommand {
        @Override
        Rebalance execute(ShardAdmin shards) {
            return shards.rebalance();
        }

        @Override
        void print(PrintWriter out, Rebalance rebalance, GrapeClient client) {
            ShardTable table = client.shards().table();
            out.printf(Locale.ROOT, "%d shards, shard table epoch %d%n", table.shardCount(), table.epoch());
            out.printf(Locale.ROOT, "%5s  %6s  %6s%n", "group", "shards", "leader");
            // A node's table names the leaders only of the groups that the node hosts.
            for (ClusterStatus.Group group : client.admin().status().groups()) {
                if (group.groupId() != METADATA_GROUP_ID) {
                    String leader = group.leaderNodeId() < 0 ? "none" : Integer.toString(group.leaderNodeId());
                    out.printf(Locale.ROOT, "%5d  %6d  %6s%n", group.groupId(), group.shards(), leader);
                }
            }
            RebalanceReport.printStatus(out, rebalance);
        }
    }

    /** Moves one shard. */
    @Command(
            name = "move",
            description = "Starts migrating one shard to another group.",
            footer = "  grape rebalance move --shard 17 --to 2")
    static final class Move extends BaseCommand implements Callable<Integer> {
        @Mixin
        private final ClientOptions options = new ClientOptions();

        @Option(names = "--shard", required = true, description = "Shard to migrate")
        private int shard;

        @Option(names = "--to", required = true, description = "Destination group id")
        private int groupId;

        @Override
        public Integer call() {
            try (GrapeClient client = options.connect()) {
                client.shards().move(shard, groupId);
            }
            out().printf(
                            "Migrating shard %d to group %d. Check progress with 'grape rebalance status'.%n",
                            shard, groupId);
            return ExitCode.OK;
        }
    }

    /** Aborts a migration. */
    @Command(
            name = "abort",
            description = "Aborts a shard migration that has not yet committed.",
            footer = "  grape rebalance abort --shard 17")
    static final class Abort implements Callable<Integer> {
        @Mixin
        private final ClientOptions options = new ClientOptions();

        @Option(names = "--shard", required = true, description = "Shard being migrated")
        private int shard;

        @Override
        public Integer call() {
            try (GrapeClient client = options.connect()) {
                client.shards().abortMigration(shard);
            }
            return ExitCode.OK;
        }
    }
}
