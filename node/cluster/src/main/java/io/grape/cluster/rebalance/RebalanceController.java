package io.grape.cluster.rebalance;

import io.grape.cluster.PendingAdminRequests;
import io.grape.cluster.PendingAdminRequests.Requester;
import io.grape.cluster.PeriodicTask;
import io.grape.cluster.Proposer;
import io.grape.cluster.metadata.ClusterState;
import io.grape.cluster.migration.MigrationRequester;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.RebalanceAction;
import io.grape.codecs.sbe.RebalanceCommandEncoder;
import io.grape.codecs.sbe.RebalanceOperation;
import io.grape.codecs.sbe.RebalanceReplyEncoder;
import io.grape.codecs.sbe.RebalanceRequestDecoder;
import io.grape.model.schema.Sharding;
import io.grape.platform.HotPath;
import io.grape.shards.ShardTable;
import io.grape.shards.planner.UnitStats;
import io.grape.shards.rebalance.MoveState;
import io.grape.shards.rebalance.OversizedShard;
import io.grape.shards.rebalance.RebalanceMove;
import io.grape.shards.rebalance.RebalanceProgress;
import io.grape.shards.rebalance.RebalanceRun;
import io.grape.shards.rebalance.RebalanceState;
import io.grape.shards.rebalance.ShardRebalancePlan;
import io.grape.shards.replicas.GroupReplicas;
import io.grape.store.group.HostedGroup;
import io.grape.store.group.HostedGroups;
import io.grape.store.request.ResponseSender;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.agrona.ExpandableArrayBuffer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Plans and executes shard rebalancing. Runs on every node, but is active only on the metadata leader.
 *
 * <p>The plan and its paused flag are stored in the metadata group, and progress is derived from the migration table,
 * so a new leader resumes the run. Only retry timers, rate estimates and the cooldown timer are local. A new leader
 * starts with a full cooldown. A change in the number of groups skips it, so that a new node is used at once.
 *
 * <p>Shards are moved out of a retiring group even if automatic rebalancing is off, because that is part of a drain.
 * Only a pause prevents it.
 *
 * <p>Confined to the inbound agent's thread.
 */
public final class RebalanceController implements PeriodicTask {
    private static final Logger LOG = LoggerFactory.getLogger(RebalanceController.class);
    private static final long POLL_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final long PLAN_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);
    /** Delay before an unapplied proposal is retried. */
    private static final long RETRY_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(500);
    /** A run must fit in one log entry and in one response, so larger plans take several runs. */
    private static final int MAX_MOVES_PER_RUN = 1024;

    /** Shards moved out of retiring groups per run, unless the concurrency limit is higher. */
    private static final int MIN_DRAIN_BATCH = 16;

    /**
     * Maximum total size of concurrently migrating shards, which bounds the time for which a cutover blocks writes. A
     * larger shard migrates alone.
     */
    private static final long MAX_IN_FLIGHT_BYTES = 32L << 20;

    private final HostedGroups groups;
    private final ClusterState cluster;
    private final MigrationRequester migrations;
    private final Proposer proposer;
    private final ClusterStats stats;
    private final SettledStats settledStats;
    private final RebalanceSettings settings;
    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer(4096);
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final Map<Integer, Long> requestedNsByShard = new HashMap<>();
    private final EtaEstimator etaEstimator = new EtaEstimator();
    private final MigrationWindow window = new MigrationWindow();
    private final PendingAdminRequests<RebalanceRun> pending = new PendingAdminRequests<>();
    private long nowNs;
    private long lastPollNs;
    private long lastPlanNs;
    private long cooldownStartNs;
    private long endProposedNs;
    private boolean wasLeader;
    private boolean wasRunning;
    private int groupCount;
    private long lastRunId;
    private boolean haveGroupsChanged;

    /**
     * Creates the controller.
     *
     * @param groups the groups hosted on this node
     * @param cluster state of the metadata group
     * @param migrations starts shard migrations
     * @param proposer proposes the commands
     * @param stats planner input
     * @param settings planner settings
     */
    public RebalanceController(
            HostedGroups groups,
            ClusterState cluster,
            MigrationRequester migrations,
            Proposer proposer,
            ClusterStats stats,
            RebalanceSettings settings) {
        this.groups = groups;
        this.cluster = cluster;
        this.migrations = migrations;
        this.proposer = proposer;
        this.stats = stats;
        this.settledStats = new SettledStats(stats, settings);
        this.groupCount = cluster.table().groupCount();
        this.settings = settings;
    }

    @Override
    @HotPath
    public int doWork(long now) {
        nowNs = now;
        if (now - lastPollNs < POLL_INTERVAL_NS) {
            return 0;
        }
        return poll()
                + pending.complete(
                        cluster.rebalance(), groups.metadata().status().isLeader(), now);
    }

    private int poll() {
        lastPollNs = nowNs;
        trackGroups();
        // A new leader may have a stale plan until it has applied the entries of earlier terms.
        boolean isLeader = groups.metadata().isReadyLeader();
        if (isLeader != wasLeader) {
            wasLeader = isLeader;
            cooldownStartNs = nowNs;

            requestedNsByShard.clear();
        }
        if (!isLeader) {
            return 0;
        }
        RebalanceRun run = cluster.rebalance();
        if (wasRunning && !run.isRunning()) {
            cooldownStartNs = nowNs;
            requestedNsByShard.clear();
        }
        wasRunning = run.isRunning();
        return run.isRunning() ? execute(run) : maybeStartRun();
    }

    /** Notes whether groups were added or removed since the last run began. Followers do so too, in case they lead. */
    private void trackGroups() {
        if (cluster.rebalance().runId() != lastRunId) {
            lastRunId = cluster.rebalance().runId();
            haveGroupsChanged = false;
        }
        if (cluster.table().groupCount() != groupCount) {
            groupCount = cluster.table().groupCount();
            haveGroupsChanged = true;
            // Nodes often join together. Leave time for the next group to be created.
            lastPlanNs = nowNs;
        }
        if (!cluster.activeMigrations().isEmpty()) {
            cooldownStartNs = nowNs;
        }
    }

    private int execute(RebalanceRun run) {
        RebalanceProgress progress = progress(run);
        window.update(run.runId(), progress.count(MoveState.DONE), nowNs);
        etaEstimator.update(run, progress, this::stagedBytes, nowNs);
        if (progress.isFinished() && nowNs - endProposedNs >= RETRY_INTERVAL_NS) {
            LOG.info(
                    "Rebalance finished: run={} completed={} aborted={}",
                    run.runId(),
                    progress.count(MoveState.DONE),
                    progress.count(MoveState.ABORTED));
            endProposedNs = nowNs;
            return propose(RebalanceAction.END, run.runId(), List.of()) ? 1 : 0;
        }
        int started = 0;
        for (RebalanceMove move : progress.nextMoves()) {
            Long requestedNs = requestedNsByShard.get(move.shard());
            if (requestedNs == null || nowNs - requestedNs >= RETRY_INTERVAL_NS) {
                requestedNsByShard.put(move.shard(), nowNs);
                ErrorCode code = migrations.request(move.shard(), move.to(), _ -> {});
                started += code == ErrorCode.OK ? 1 : 0;
            }
        }
        return started;
    }

    private RebalanceProgress progress(RebalanceRun run) {
        ShardTable table = cluster.table();
        int maxConcurrent = Math.min(window.limit(), settings.limits().maxConcurrentMoves(table.shardCount()));
        RebalanceProgress.ConcurrencyLimits limits =
                new RebalanceProgress.ConcurrencyLimits(maxConcurrent, MAX_IN_FLIGHT_BYTES);
        List<Integer> owners = cluster.replicas().eligibleOwners(table);
        return RebalanceProgress.of(run, table, owners, cluster.migrations(), limits, stats.underReplicated() == 0);
    }

    private int maybeStartRun() {
        if (nowNs - lastPlanNs < PLAN_INTERVAL_NS) {
            return 0;
        }
        lastPlanNs = nowNs;
        boolean hasRetiringGroup = cluster.replicas().isAnyRetiring();
        boolean isDue = nowNs - cooldownStartNs >= settings.limits().coolDownNs()
                || (haveGroupsChanged && cluster.replicas().groups().stream().allMatch(GroupReplicas::isConverged));
        boolean mayBalance = settings.isAutomatic() && isDue && stats.underReplicated() == 0;
        if (cluster.rebalance().isPaused() || !(mayBalance || hasRetiringGroup)) {
            return 0;
        }
        ShardRebalancePlan plan = plan(settledStats.read(cluster.table(), nowNs));
        if (hasRetiringGroup) {
            List<RebalanceMove> drainMoves = plan.moves().stream()
                    .filter(move -> cluster.replicas().isRetiring(move.from()))
                    .limit(Math.max(
                            MIN_DRAIN_BATCH,
                            settings.limits().maxConcurrentMoves(cluster.table().shardCount())))
                    .toList();
            if (!drainMoves.isEmpty()) {
                return startRun(drainMoves, plan) ? 1 : 0;
            }
        }
        return mayBalance ? balance(plan) : 0;
    }

    private int balance(ShardRebalancePlan plan) {
        if (plan.isWorthwhile()) {
            return startRun(plan.moves(), plan) ? 1 : 0;
        }
        haveGroupsChanged = false;
        cooldownStartNs = nowNs;
        return 0;
    }

    private ShardRebalancePlan plan(UnitStats shardStats) {
        ShardTable table = cluster.table();
        return ShardRebalancePlan.of(
                table,
                cluster.replicas().eligibleOwners(table),
                cluster.migrations(),
                evenUnlessKeyed(shardStats),
                settings.limits());
    }

    /** Shards of hashed ids only appear uneven, while measurements lag behind an import, a move or an election. */
    private UnitStats evenUnlessKeyed(UnitStats measured) {
        boolean hasShardKeys = groups.metadata().state().catalog().allIncludingDropped().stream()
                .anyMatch(collection -> collection.schema().sharding() == Sharding.BY_KEY);
        return hasShardKeys ? measured : measured.assumingEvenSizes();
    }

    private boolean startRun(List<RebalanceMove> plannedMoves, ShardRebalancePlan plan) {
        List<RebalanceMove> moves = plannedMoves.subList(0, Math.min(MAX_MOVES_PER_RUN, plannedMoves.size()));
        long runId = cluster.rebalance().runId() + 1;
        LOG.info("Rebalance started: run={} moves={} deviation={}", runId, moves.size(), plan.deviation());
        return propose(RebalanceAction.RUN, runId, moves);
    }

    /** Proposes a command. Returns false if back-pressured. */
    private boolean propose(RebalanceAction action, long runId, List<RebalanceMove> moves) {
        RebalanceCommandEncoder command = new RebalanceCommandEncoder();
        RebalanceCommandEncoder.MovesEncoder movesEncoder = command.wrapAndApplyHeader(buffer, 0, header)
                .action(action)
                .runId(runId)
                .movesCount(moves.size());
        for (RebalanceMove move : moves) {
            movesEncoder
                    .next()
                    .shard(move.shard())
                    .source(move.from())
                    .destination(move.to())
                    .reason(RebalanceState.codeOf(move.reason()))
                    .bytes(move.bytes())
                    .migrationId(move.migrationId());
        }
        return proposer.offer(HostedGroups.METADATA, buffer, command.limit());
    }

    /** Handles an admin request. Returns OK if a response was or will be sent, otherwise the error. */
    public ErrorCode handle(RebalanceRequestDecoder request, ResponseSender sender) {
        if (!groups.metadata().status().isLeader()) {
            return ErrorCode.NOT_LEADER;
        }
        if (!groups.metadata().isReadyLeader()) {
            return ErrorCode.BACK_PRESSURE;
        }
        Requester requester = new Requester(request.sessionId(), request.correlationId(), sender);
        RebalanceOperation operation = request.operation();
        return switch (operation) {
            case STATUS -> respond(requester, "");
            case PLAN, RUN -> onPlan(requester, operation == RebalanceOperation.RUN);
            case PAUSE, RESUME -> {
                boolean isPause = operation == RebalanceOperation.PAUSE;
                RebalanceAction action = isPause ? RebalanceAction.PAUSE : RebalanceAction.RESUME;
                long runId = cluster.rebalance().runId();
                yield propose(action, runId, List.of())
                        ? respondWhenApplied(run -> run.isPaused() == isPause, requester, "")
                        : ErrorCode.BACK_PRESSURE;
            }
            default -> ErrorCode.MALFORMED_MESSAGE;
        };
    }

    private ErrorCode onPlan(Requester requester, boolean shouldStart) {
        RebalanceRun run = cluster.rebalance();
        if (shouldStart && run.isRunning()) {
            return respond(requester, "A rebalance is already running.\n");
        }
        ShardRebalancePlan plan = plan(stats.stats());
        String explanation = plan.explain();
        if (shouldStart && !plan.moves().isEmpty()) {
            return startRun(plan.moves(), plan)
                    ? respondWhenApplied(applied -> applied.runId() > run.runId(), requester, explanation)
                    : ErrorCode.BACK_PRESSURE;
        }
        List<MoveState> waiting =
                plan.moves().stream().map(move -> MoveState.PENDING).toList();
        return respond(
                requester, new RebalanceRun(run.runId(), false, run.isPaused(), plan.moves()), waiting, explanation);
    }

    /** Responds with the rebalance status once the request has been applied. */
    private ErrorCode respondWhenApplied(Predicate<RebalanceRun> isApplied, Requester requester, String text) {
        pending.add(requester, isApplied, () -> respond(requester, text), nowNs);
        return ErrorCode.OK;
    }

    private ErrorCode respond(Requester requester, String text) {
        RebalanceRun run = cluster.rebalance();
        return respond(requester, run, progress(run).states(), text);
    }

    private ErrorCode respond(Requester requester, RebalanceRun run, List<MoveState> states, String explanation) {
        ShardTable table = cluster.table();
        RebalanceReplyEncoder reply = new RebalanceReplyEncoder()
                .wrapAndApplyHeader(buffer, 0, header)
                .sessionId(requester.sessionId())
                .correlationId(requester.correlationId())
                .runId(run.runId())
                .running(run.isRunning() ? 1 : 0)
                .paused(run.isPaused() ? 1 : 0)
                .automatic(settings.isAutomatic() ? 1 : 0)
                .underReplicated(stats.underReplicated())
                .maxConcurrent(settings.limits().maxConcurrentMoves(table.shardCount()))
                .etaMs(etaEstimator.etaMs(run));
        int count = Math.min(MAX_MOVES_PER_RUN, run.moves().size());
        RebalanceReplyEncoder.MovesEncoder movesEncoder = reply.movesCount(count);
        for (int i = 0; i < count; i++) {
            RebalanceMove move = run.moves().get(i);
            movesEncoder
                    .next()
                    .shard(move.shard())
                    .source(move.from())
                    .destination(move.to())
                    .reason(RebalanceState.codeOf(move.reason()))
                    .state(states.get(i).code())
                    .bytes(move.bytes())
                    .bytesDone(bytesDone(move, states.get(i)));
        }
        int owners = cluster.replicas().eligibleOwners(table).size();
        StringBuilder text = new StringBuilder(explanation);
        BitSet oversized = new BitSet();
        for (OversizedShard shard : OversizedShard.find(evenUnlessKeyed(stats.stats()), owners, settings.limits())) {
            text.append(shard.explain());
            oversized.set(shard.shard());
        }
        byte[] bitmap = oversized.toByteArray();
        reply.text(text.toString()).putOversizedShards(bitmap, 0, bitmap.length);
        requester.replies().send(requester.sessionId(), buffer, reply.limit());
        return ErrorCode.OK;
    }

    /** Returns a move's progress in bytes, capped at the shard's size because later rounds may copy a row again. */
    private long bytesDone(RebalanceMove move, MoveState state) {
        return switch (state) {
            case DONE -> move.bytes();
            case RUNNING -> Math.min(move.bytes(), stagedBytes(move.shard()));
            case PENDING, ABORTED -> 0;
        };
    }

    /** Returns the bytes of a migrating shard that are staged in the local replica of its destination. */
    private long stagedBytes(int shard) {
        long bytes = 0;
        for (HostedGroup group : groups.dataGroups()) {
            if (!group.data().shards().owns(shard)) {
                bytes = Math.max(bytes, group.data().shards().stagedBytes(shard));
            }
        }
        return bytes;
    }
}
