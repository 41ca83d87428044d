package io.grape.cli;

import io.grape.cli.progress.ProgressLine;
import io.grape.client.admin.Rebalance;
import io.grape.client.admin.Rebalance.Move;
import io.grape.model.json.ShardKeyCodec;
import io.grape.model.json.Trees;
import io.grape.shards.rebalance.MoveState;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Renders a rebalance plan and its progress as text or JSON. */
final class RebalanceReport {
    private static final int MAX_LINES = 20;
    private static final double MIB = 1 << 20;

    private RebalanceReport() {}

    /** Prints a plan's explanation and its moves. */
    static void printPlan(PrintWriter out, Rebalance plan) {
        plan.summary().lines().forEach(out::println);
        if (plan.moves().isEmpty()) {
            out.println("No shards need to move.");
        }
        plan.moves().stream().limit(MAX_LINES).forEach(move -> out.println(formatMove(move)));
        if (plan.moves().size() > MAX_LINES) {
            out.printf(
                    Locale.ROOT,
                    "... and %d more (use --json to list all)%n",
                    plan.moves().size() - MAX_LINES);
        }
    }

    private static String formatMove(Move move) {
        return String.format(
                Locale.ROOT,
                "shard %5d  group %3d -> %3d  %-6s %9.1f MiB",
                move.shard(),
                move.from(),
                move.to(),
                move.reason().name().toLowerCase(Locale.ROOT),
                (double) move.bytes() / MIB);
    }

    /** Prints the progress of the current or most recent run. */
    static void printStatus(PrintWriter out, Rebalance run) {
        run.summary().lines().forEach(out::println);
        String mode = run.isAutomatic() ? "automatic" : "manual";
        if (run.runId() == 0) {
            out.printf("Rebalancing (%s): no runs yet%s%n", mode, run.isPaused() ? "; paused" : "");
            return;
        }
        int done = run.count(MoveState.DONE);
        int aborted = run.count(MoveState.ABORTED);
        out.printf(
                Locale.ROOT,
                "Rebalancing (%s): run %d %s%s%n",
                mode,
                run.runId(),
                run.isRunning() ? "in progress" : "finished",
                run.isPaused() ? ", paused" : "");
        out.printf(
                Locale.ROOT,
                "%s %d of %d shards, %.1f of %.1f MiB, %d migrating (limit %d), %d aborted%s%n",
                progressBar(done + aborted, run.moves().size()),
                done,
                run.moves().size(),
                (double) run.bytesDone() / MIB,
                (double) run.bytes() / MIB,
                run.count(MoveState.RUNNING),
                run.maxConcurrent(),
                aborted,
                run.etaMs() < 0 ? "" : ", about " + formatDuration(Duration.ofMillis(run.etaMs())) + " left");
        if (run.underReplicated() > 0) {
            out.printf(
                    Locale.ROOT, "%d groups are under-replicated; new migrations are on hold%n", run.underReplicated());
        }
        run.moves().stream()
                .filter(move -> move.state() == MoveState.RUNNING)
                .limit(MAX_LINES)
                .forEach(
                        move -> out.printf("  %s %s%n", progressBar(move.bytesDone(), move.bytes()), formatMove(move)));
    }

    static String progressBar(long done, long total) {
        int percent = total <= 0 ? 0 : Math.clamp(done * 100 / total, 0, 100);
        return String.format(Locale.ROOT, "%s %3d %%", ProgressLine.bar(percent / 100.0), percent);
    }

    static String formatDuration(Duration duration) {
        long seconds = duration.toSeconds();
        return seconds >= 3600
                ? String.format(Locale.ROOT, "%d h %02d min", seconds / 3600, seconds / 60 % 60)
                : seconds >= 60
                        ? String.format(Locale.ROOT, "%d min %02d s", seconds / 60, seconds % 60)
                        : seconds + " s";
    }

    /** Returns the state's JSON value. Scripts depend on these values, so they do not follow the enum's names. */
    static String jsonName(MoveState state) {
        return switch (state) {
            case PENDING -> "waits";
            case RUNNING -> "moves";
            case DONE -> "done";
            case ABORTED -> "given_up";
        };
    }

    /** Returns the plan and its progress as a JSON object. */
    static JsonNode json(Rebalance run, List<LargestKey> keys) {
        return Trees.object()
                .put("run", run.runId())
                .put("running", run.isRunning())
                .put("paused", run.isPaused())
                .put("automatic", run.isAutomatic())
                .put("underReplicatedGroups", run.underReplicated())
                .put("atATime", run.maxConcurrent())
                .put("etaMs", run.etaMs())
                .put("bytes", run.bytes())
                .put("bytesDone", run.bytesDone())
                .put("explanation", run.summary())
                .set("oversizedShards", Trees.array(run.oversizedShards(), shard -> shardJson(shard, keys)))
                .set("moves", Trees.array(run.moves(), RebalanceReport::moveJson));
    }

    private static JsonNode shardJson(int shard, List<LargestKey> keys) {
        ObjectNode json = Trees.object().put("shard", shard);
        for (LargestKey key : keys) {
            if (key.shard() == shard) {
                json.put("collection", key.collection())
                        .set("largestKey", ShardKeyCodec.encodeKey(key.key()))
                        .put("points", key.points());
            }
        }
        return json;
    }

    private static JsonNode moveJson(Move move) {
        return Trees.object()
                .put("shard", move.shard())
                .put("from", move.from())
                .put("to", move.to())
                .set("reason", Trees.scalar(move.reason()))
                .put("state", jsonName(move.state()))
                .put("bytes", move.bytes())
                .put("bytesDone", move.bytesDone());
    }
}
