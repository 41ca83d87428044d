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
 * Makes plans and carries them out, on every node; only the one that leads group 0 does anything.
 *
 * <p>The plan and whether it is paused are entries of group 0, and what is done of it is what group 0 says of its migrations, so
 * whoever leads next goes on. What a leader keeps for itself is when it last asked for something, how fast the plan has gone since
 * it looked, and how long ago the last one ended: a new leader rests first.
 *
 * <p>A group that retires is emptied without being asked, as part of the drain that somebody asked for; only a pause holds that up.
 *
 * <p>Thread: the inbound agent's.
 */
public final class RebalanceDuty implements InboundDuty, RebalanceDesk {
    private static final Logger LOG = LoggerFactory.getLogger(RebalanceDuty.class);
    private static final long LOOK_NS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final long DECIDE_NS = TimeUnit.SECONDS.toNanos(1);
    /** Before a proposal whose effect is not seen is made again. */
    private static final long AGAIN_NS = TimeUnit.MILLISECONDS.toNanos(500);
    /** A plan with more is carried out in several runs: each is one entry of the log. */
    private static final int MOST_MOVES = 1024;

    /** Shards that a group which retires hands on in one plan, or as many as may move at a time if that is more. */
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
     * As given.
     *
     * @param groups     of this node
     * @param cluster    group 0's
     * @param shardMoves begins the move of one shard
     * @param proposals  where commands go
     * @param figures    what plans are made from
     * @param settings   how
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

    /** Returns what the trigger last said; REST on a node that does not lead group 0. Any thread. */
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

    /** A leader that has not applied its predecessors' entries may know an older plan. */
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
                    "rebalance run={} ends: done={} given up={}",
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
        LOG.info("rebalance run={} moves={} deviation={}", runId, moves.size(), plan.deviation());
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
            return said(asker, "A plan is being carried out already.\n");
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

    /** Answers with what group 0 says of rebalancing once that shows the wish. */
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

    /** What this node's replica of the destination holds of a shard on its way there. */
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
