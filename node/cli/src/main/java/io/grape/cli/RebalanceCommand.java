package io.grape.cli;

import io.grape.client.GrapeClient;
import io.grape.client.Rebalance;
import io.grape.client.ShardAdmin;
import io.grape.shards.ShardGroup;
import io.grape.shards.ShardTable;
import java.io.PrintWriter;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code grape rebalance}: who owns the shards, what a plan would move, and moving them. */
@Command(
        name = "rebalance",
        mixinStandardHelpOptions = true,
        description = "Shows which group owns how many shards, and moves shards between groups.",
        subcommands = {
            RebalanceCommand.Status.class,
            RebalanceCommand.Planned.class,
            RebalanceCommand.Run.class,
            RebalanceCommand.Pause.class,
            RebalanceCommand.Resume.class,
            RebalanceCommand.Move.class,
            RebalanceCommand.GiveUp.class
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  grape rebalance plan",
            "  grape rebalance run",
            "  grape rebalance status",
        })
final class RebalanceCommand {
    private static final int METADATA = 0;

    /** What every one of them about plans has. */
    abstract static class OfPlan implements Callable<Integer> {
        @Spec
        @SuppressWarnings("NullAway.Init") // picocli sets it before call
        private CommandSpec spec;

        @Mixin
        private final ClientOptions options = new ClientOptions();

        @Mixin
        private final OutputOptions output = new OutputOptions();

        abstract Rebalance ask(ShardAdmin shards);

        void print(PrintWriter out, Rebalance said, ShardAdmin shards) {
            RebalanceReport.status(out, said);
        }

        @Override
        public Integer call() {
            PrintWriter out = spec.commandLine().getOut();
            try (GrapeClient client = options.connect()) {
                ShardAdmin shards = client.shards();
                Rebalance said = ask(shards);
                if (output.isJson()) {
                    OutputOptions.print(out, json -> RebalanceReport.write(json, said));
                } else {
                    print(out, said, shards);
                }
            }
            out.flush();
            return ExitCode.OK;
        }
    }

    /** Shows a plan. */
    @Command(
            name = "plan",
            mixinStandardHelpOptions = true,
            description =
                    "Shows which shards would be moved and why: deviations before and after, and the least that any"
                            + " placement can reach. Moves nothing.")
    static final class Planned extends OfPlan {
        @Override
        Rebalance ask(ShardAdmin shards) {
            return shards.plan();
        }

        @Override
        void print(PrintWriter out, Rebalance said, ShardAdmin shards) {
            RebalanceReport.plan(out, said);
        }
    }

    /** Carries a plan out. */
    @Command(
            name = "run",
            mixinStandardHelpOptions = true,
            description = "Carries out the plan that grape rebalance plan shows; the cluster goes on by itself.")
    static final class Run extends OfPlan {
        @Option(names = "--dry-run", description = "Only show the plan.")
        private boolean dryRun;

        @Override
        Rebalance ask(ShardAdmin shards) {
            return dryRun ? shards.plan() : shards.run();
        }

        @Override
        void print(PrintWriter out, Rebalance said, ShardAdmin shards) {
            RebalanceReport.plan(out, said);
            if (said.isRunning()) {
                out.printf(Locale.ROOT, "run %d begins; see: grape rebalance status%n", said.runId());
            }
        }
    }

    /** Pauses. */
    @Command(
            name = "pause",
            mixinStandardHelpOptions = true,
            description = "Lets no further shard begin to move by a plan; moves that go on are finished.")
    static final class Pause extends OfPlan {
        @Override
        Rebalance ask(ShardAdmin shards) {
            return shards.pause();
        }
    }

    /** Goes on. */
    @Command(name = "resume", mixinStandardHelpOptions = true, description = "Goes on after a pause.")
    static final class Resume extends OfPlan {
        @Override
        Rebalance ask(ShardAdmin shards) {
            return shards.resume();
        }
    }

    /** Shows the table and the plan that runs. */
    @Command(
            name = "status",
            mixinStandardHelpOptions = true,
            description = "Shows which group owns how many shards, and how the plan that runs is doing.")
    static final class Status extends OfPlan {
        @Override
        Rebalance ask(ShardAdmin shards) {
            return shards.rebalance();
        }

        @Override
        void print(PrintWriter out, Rebalance said, ShardAdmin shards) {
            ShardTable table = shards.table();
            out.printf(Locale.ROOT, "%d shards, table of epoch %d%n", table.shardCount(), table.epoch());
            out.printf(Locale.ROOT, "%5s  %6s  %6s%n", "group", "shards", "leader");
            for (ShardGroup group : table.groups()) {
                int owned = 0;
                for (int shard = 0; shard < table.shardCount(); shard++) {
                    owned += table.groupOf(shard) == group.groupId() ? 1 : 0;
                }
                if (group.groupId() != METADATA) {
                    out.printf(Locale.ROOT, "%5d  %6d  %6d%n", group.groupId(), owned, table.leaderOf(group.groupId()));
                }
            }
            RebalanceReport.status(out, said);
        }
    }

    /** Moves one shard. */
    @Command(name = "move", mixinStandardHelpOptions = true, description = "Begins to hand a shard to another group.")
    static final class Move implements Callable<Integer> {
        @Spec
        @SuppressWarnings("NullAway.Init") // picocli sets it before call
        private CommandSpec spec;

        @Mixin
        private final ClientOptions options = new ClientOptions();

        @Option(names = "--shard", required = true, description = "Number of the shard.")
        private int shard;

        @Option(names = "--to", required = true, description = "Group that is to own it.")
        private int groupId;

        @Override
        public Integer call() {
            try (GrapeClient client = options.connect()) {
                client.shards().move(shard, groupId);
            }
            PrintWriter out = spec.commandLine().getOut();
            out.printf(Locale.ROOT, "shard %d moves to group %d; see: grape rebalance status%n", shard, groupId);
            out.flush();
            return ExitCode.OK;
        }
    }

    /** Gives a migration up. */
    @Command(
            name = "give-up",
            mixinStandardHelpOptions = true,
            description = "Ends the migration of a shard, unless it is committed already.")
    static final class GiveUp implements Callable<Integer> {
        @Mixin
        private final ClientOptions options = new ClientOptions();

        @Option(names = "--shard", required = true, description = "Number of the shard.")
        private int shard;

        @Override
        public Integer call() {
            try (GrapeClient client = options.connect()) {
                client.shards().giveUp(shard);
            }
            return ExitCode.OK;
        }
    }
}
