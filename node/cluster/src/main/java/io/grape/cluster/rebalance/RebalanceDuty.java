package io.grape.cluster.rebalance;

import io.grape.cluster.AwaitedWishes;
import io.grape.cluster.AwaitedWishes.Asker;
import io.grape.cluster.InboundDuty;
import io.grape.cluster.Proposals;
import io.grape.cluster.metadata.ClusterState;
import io.grape.cluster.migration.ShardMoves;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.RebalanceAction;
import io.grape.codecs.sbe.RebalanceRequestDecoder;
import io.grape.codecs.sbe.RebalanceWish;
import io.grape.platform.HotPath;
import io.grape.shards.ShardTable;
import io.grape.shards.planner.RebalanceTrigger;
import io.grape.shards.planner.RebalanceTrigger.Decision;
import io.grape.shards.rebalance.GroupPlan;
import io.grape.shards.rebalance.MoveState;
import io.grape.shards.rebalance.RebalanceRun;
import io.grape.shards.rebalance.RunMove;
import io.grape.shards.rebalance.RunProgress;
import io.grape.store.group.HostedGroup;
import io.grape.store.group.HostedGroups;
import io.grape.store.group.OwnedShards;
import io.grape.store.state.ResponseSender;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Plans and executes shard rebalancing. Runs on every node, but is active only on the metadata leader.
 *
 * <p>The plan and its paused flag are stored in the metadata group, and progress is derived from the migration table,
 * so a new leader resumes the run. Only retry timers, rate estimates and the cooldown timer are local. A new leader
 * starts with a full cooldown.
 *
 * <p>Shards are moved out of a retiring group even if automatic rebalancing is off, because that is part of a drain.
 * Only a pause prevents it.
 *
 * <p>Confined to the inbound agent's thread.
 */
public final class RebalanceDuty implements InboundDuty, RebalanceDesk {
    private static final Logger LOG = LoggerFactory.getLogger(RebalanceDuty.class);
    private static final long LOOK_NS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final long DECIDE_NS = TimeUnit.SECONDS.toNanos(1);
    /** Delay before an unapplied proposal is retried. */
    private static final long AGAIN_NS = TimeUnit.MILLISECONDS.toNanos(500);
    /** A run must fit in one log entry, so larger plans take several runs. */
    private static final int MOST_MOVES = 1024;

    /** Shards moved out of retiring groups per run, unless the concurrency limit is higher. */
    private static final int LEAST_OUT = 16;

    private final HostedGroups groups;
    private final ClusterState cluster;
    private final ShardMoves shardMoves;
    private final RebalanceProposals proposals;
    private final ClusterFigures figures;
    private final RebalanceSettings settings;
    private final RebalanceReplies replies = new RebalanceReplies();
    private final Map<Integer, Long> askedNs = new HashMap<>();
    private final RunPace pace = new RunPace();
    private final MoveWindow window = new MoveWindow();
    private final AwaitedWishes<RebalanceRun> asked = new AwaitedWishes<>();
    private long nowNs;
    private long lookedNs;
    private long decidedNs;
    private long endedNs;
    private long endProposedNs;
    private boolean wasLeading;
    private boolean wasRunning;
    private volatile RebalanceTrigger.Decision decision = Decision.REST;

    /**
     * Creates the controller.
     *
     * @param groups the groups hosted on this node
     * @param cluster state of the metadata group
     * @param shardMoves starts shard migrations
     * @param proposals proposes the commands
     * @param figures planner input
     * @param settings planner settings
     */
    public RebalanceDuty(
            HostedGroups groups,
            ClusterState cluster,
            ShardMoves shardMoves,
            Proposals proposals,
            ClusterFigures figures,
            RebalanceSettings settings) {
        this.groups = groups;
        this.cluster = cluster;
        this.shardMoves = shardMoves;
        this.proposals = new RebalanceProposals(proposals);
        this.figures = figures;
        this.settings = settings;
    }

    /**
     * Returns the trigger's latest decision, or {@link Decision#REST} if this node is not the metadata leader.
     * Thread-safe.
     */
    public RebalanceTrigger.Decision decision() {
        return decision;
    }

    @Override
    @HotPath
    public int doWork(long now) {
        nowNs = now;
        return now - lookedNs < LOOK_NS ? 0 : look() + answerAsked();
    }

    private int answerAsked() {
        return asked.isEmpty()
                ? 0
                : asked.answer(cluster.rebalance(), groups.metadata().status().isLeader(), nowNs);
    }

    private int look() {
        lookedNs = nowNs;
        boolean leads = leads();
        if (leads != wasLeading) {
            wasLeading = leads;
            endedNs = nowNs;
            decision = Decision.REST;
            askedNs.clear();
        }
        if (!leads) {
            return 0;
        }
        RebalanceRun run = cluster.rebalance();
        if (wasRunning && !run.isRunning()) {
            endedNs = nowNs;
            askedNs.clear();
        }
        wasRunning = run.isRunning();
        return run.isRunning() ? carryOut(run) : decide();
    }

    /** A new leader may have a stale plan until it has applied the entries of earlier terms. */
    private boolean leads() {
        HostedGroup metadata = groups.metadata();
        return metadata.status().isLeader()
                && metadata.appliedIndex().getAsLong() >= metadata.status().readyIndex();
    }

    private int carryOut(RebalanceRun run) {
        RunProgress progress = progress(run);
        window.saw(run.runId(), progress.count(MoveState.DONE), nowNs);
        pace.saw(run, progress, this::bytesHeld, nowNs);
        if (progress.isOver() && nowNs - endProposedNs >= AGAIN_NS) {
            LOG.info(
                    "Rebalance finished: run={} completed={} aborted={}",
                    run.runId(),
                    progress.count(MoveState.DONE),
                    progress.count(MoveState.GIVEN_UP));
            endProposedNs = nowNs;
            return proposals.offer(RebalanceAction.END, run.runId(), List.of()) ? 1 : 0;
        }
        int begun = 0;
        for (RunMove move : progress.next()) {
            Long asked = askedNs.get(move.shard());
            if (asked == null || nowNs - asked >= AGAIN_NS) {
                askedNs.put(move.shard(), nowNs);
                begun += shardMoves.request(move.shard(), move.to(), ShardMoves.Told.NOBODY) == ErrorCode.OK ? 1 : 0;
            }
        }
        return begun;
    }

    private RunProgress progress(RebalanceRun run) {
        ShardTable table = groups.router().table();
        int atATime = Math.min(window.open(), settings.limits().maxMoving(table.shardCount()));
        RunProgress.Together most = new RunProgress.Together(atATime, settings.mostBytes());
        List<Integer> owners = cluster.replicas().owners(table);
        return RunProgress.of(run, table, owners, cluster.migrations(), most, figures.underReplicated() == 0);
    }

    private int decide() {
        if (nowNs - decidedNs < DECIDE_NS) {
            return 0;
        }
        decidedNs = nowNs;
        boolean isEmptying = cluster.replicas().isAnyRetiring();
        if (!settings.isAutomatic() && !isEmptying) {
            return 0;
        }
        GroupPlan plan = plan();
        if (isEmptying && !cluster.rebalance().isPaused()) {
            List<RunMove> out = plan.moves().stream()
                    .filter(move -> cluster.replicas().isRetiring(move.from()))
                    .limit(Math.max(
                            LEAST_OUT,
                            settings.limits().maxMoving(groups.router().table().shardCount())))
                    .toList();
            if (!out.isEmpty()) {
                return begin(out, plan) ? 1 : 0;
            }
        }
        return settings.isAutomatic() ? balance(plan) : 0;
    }

    private int balance(GroupPlan plan) {
        decision = RebalanceTrigger.decide(
                plan.deviation(), false, figures.underReplicated(), nowNs - endedNs, settings.limits());
        boolean begins = decision == Decision.RUN
                && !plan.moves().isEmpty()
                && !cluster.rebalance().isPaused();
        return begins && begin(plan.moves(), plan) ? 1 : 0;
    }

    private GroupPlan plan() {
        ShardTable table = groups.router().table();
        return GroupPlan.of(
                table, cluster.replicas().owners(table), cluster.migrations(), figures.stats(), settings.limits());
    }

    private boolean begin(List<RunMove> all, GroupPlan plan) {
        List<RunMove> moves = all.subList(0, Math.min(MOST_MOVES, all.size()));
        long runId = cluster.rebalance().runId() + 1;
        LOG.info("Rebalance started: run={} moves={} deviation={}", runId, moves.size(), plan.deviation());
        return proposals.offer(RebalanceAction.RUN, runId, moves);
    }

    @Override
    public ErrorCode answer(RebalanceRequestDecoder request, ResponseSender to) {
        if (!groups.metadata().status().isLeader()) {
            return ErrorCode.NOT_LEADER;
        }
        if (!leads()) {
            return ErrorCode.BACK_PRESSURE;
        }
        Asker asker = new Asker(request.sessionId(), request.correlationId(), to);
        RebalanceWish wish = request.wish();
        return switch (wish) {
            case STATUS -> said(asker, "");
            case PLAN, RUN -> onPlan(asker, wish == RebalanceWish.RUN);
            case PAUSE, RESUME -> {
                boolean isPause = wish == RebalanceWish.PAUSE;
                RebalanceAction action = isPause ? RebalanceAction.PAUSE : RebalanceAction.RESUME;
                long runId = cluster.rebalance().runId();
                yield proposals.offer(action, runId, List.of())
                        ? saidOnce(run -> run.isPaused() == isPause, asker, "")
                        : ErrorCode.BACK_PRESSURE;
            }
            default -> ErrorCode.MALFORMED_MESSAGE;
        };
    }

    private ErrorCode onPlan(Asker asker, boolean begins) {
        RebalanceRun run = cluster.rebalance();
        if (begins && run.isRunning()) {
            return said(asker, "A rebalance is already running.\n");
        }
        GroupPlan plan = plan();
        String explained = plan.plan().explain();
        if (begins && !plan.moves().isEmpty()) {
            return begin(plan.moves(), plan)
                    ? saidOnce(then -> then.runId() > run.runId(), asker, explained)
                    : ErrorCode.BACK_PRESSURE;
        }
        List<MoveState> waiting =
                plan.moves().stream().map(move -> MoveState.WAITS).toList();
        return said(asker, new RebalanceRun(run.runId(), false, run.isPaused(), plan.moves()), waiting, explained);
    }

    /** Responds with the rebalance status once the request has been applied. */
    private ErrorCode saidOnce(Predicate<RebalanceRun> isDone, Asker asker, String text) {
        asked.add(asker, isDone, () -> said(asker, text), nowNs);
        return ErrorCode.OK;
    }

    private ErrorCode said(Asker asker, String text) {
        RebalanceRun run = cluster.rebalance();
        return said(asker, run, progress(run).states(), text);
    }

    private ErrorCode said(Asker asker, RebalanceRun run, List<MoveState> states, String text) {
        int atATime = settings.limits().maxMoving(groups.router().table().shardCount());
        replies.send(
                asker,
                new RebalanceReplies.Said(
                        run, states, settings.isAutomatic(), figures.underReplicated(), atATime, pace.etaMs(run), text),
                this::bytesHeld);
        return ErrorCode.OK;
    }

    /** Returns the bytes of a migrating shard that are staged in the local replica of its destination. */
    private long bytesHeld(int shard) {
        long held = 0;
        for (HostedGroup group : groups.data()) {
            if (group.state().commands() instanceof OwnedShards owned && !owned.owns(shard)) {
                held = Math.max(held, owned.stagedBytes(shard));
            }
        }
        return held;
    }
}
