package io.grape.reads.points;

import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.common.security.Principal;
import io.grape.engine.filter.Expiry;
import io.grape.engine.filter.KeyedRows;
import io.grape.engine.index.PayloadSearcher;
import io.grape.engine.stage.IdLookup;
import io.grape.engine.stage.StageContext;
import io.grape.engine.stage.StageExecutor;
import io.grape.engine.trace.PlanText;
import io.grape.model.key.StoredIds;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.stage.GroupResult;
import io.grape.model.stage.Stage;
import io.grape.model.stage.StageResult;
import io.grape.shards.ShardCoverage;
import io.grape.store.catalog.ShardKeyAccess;
import io.grape.store.group.HostedGroup;
import io.grape.store.ownership.ReadableShards;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/** Runs the stages of a read on one snapshot, for a session or a local caller alike. Belongs to one thread at a time. */
final class StageReader {
    private final QueryContext context;
    private final ResultReservation reservation;
    private final CollectionRead read;

    StageReader(QueryContext context) {
        this.context = context;
        this.reservation = new ResultReservation(context.resultBudget());
        this.read = new CollectionRead(context);
    }

    /**
     * Has the contract of {@link ReadHandler#execute}. The body of the request is not used.
     *
     * @param reply receives the results, while their memory is still reserved
     */
    ErrorCode read(
            RequestView request,
            Principal caller,
            List<Stage> stages,
            HostedGroup group,
            ReadMeter meter,
            Consumer<GroupResult> reply) {
        try {
            ErrorCode code = read.find(request, group);
            if (code != ErrorCode.OK) {
                return code;
            }
            List<StoredIds> scope = ShardKeyAccess.authorizeStages(caller, read.collection(), stages);
            StrictReads.admitStages(request, read.collection(), meter, stages);
            meter.chargeForLength(request);
            StageShards shards = new StageShards(stages, group.data().shards(), request.collectionId());
            code = read.begin();
            if (code == ErrorCode.OK) {
                reply.accept(run(stages, shards, scope, meter));
            }
            return code;
        } finally {
            read.end(meter);
            reservation.release();
        }
    }

    private GroupResult run(List<Stage> stages, StageShards shards, @Nullable List<StoredIds> scope, ReadMeter meter) {
        boolean areLookups = true;
        boolean areTotals = true;
        for (Stage stage : stages) {
            areLookups &= IdLookup.accepts(stage, read.collection().schema());
            areTotals &= isTotal(stage);
        }
        if (!areLookups && !areTotals) {
            read.countAsSearch();
        }
        // Starting a helper takes longer than counting the points of every index.
        boolean areShort = !stages.isEmpty() && stages.getFirst() instanceof Stage.IndexedPoints;
        List<StageResult> results = new ArrayList<>(stages.size());
        meter.trace().setPlan(() -> PlanText.ofRead(stages, results));
        new ParallelStages(
                        stages.size(),
                        runners(stages, shards, scope, areLookups),
                        reservation,
                        context.maxReplyLength())
                .run(read, meter, areShort ? null : context.helpers(), results);
        shards.recordLoad();
        ShardCoverage coverage = shards.coverage(read.ownership().coverage());
        return new GroupResult(read.index(), coverage.count(), coverage.hash(), sealedShards(results), results);
    }

    /** Clients poll these while they wait for a load or an index, which would yield to them if they counted as searches. */
    private static boolean isTotal(Stage stage) {
        return stage instanceof Stage.IndexedPoints
                || (stage instanceof Stage.Count count && count.filter().isAll());
    }

    /** Captures what the runners need, because a helper may open one after this reader has begun another read. */
    private ParallelStages.Runners runners(
            List<Stage> stages, StageShards shards, @Nullable List<StoredIds> scope, boolean areLookups) {
        boolean ownsAllShards = read.ownership().coverage().count()
                == context.groups().router().table().shardCount();
        CollectionSchema schema = read.collection().schema();
        double share = read.ownership().share(schema);
        long timeMs = read.timeMs();
        var searchers = read.searchers();
        return (view, meter, onGrowth) -> {
            // Finding all expired rows can mean reading every payload, which lookups do not need.
            List<StoredIds> existing = scope == null ? null : KeyedRows.existing(view, scope);
            PayloadSearcher allKeys = searchers.apply(view, meter).at(areLookups ? Expiry.NO_TIME : timeMs);
            PayloadSearcher searcher = existing == null ? allKeys : allKeys.withinKeys(existing);
            StageExecutor executor = new StageExecutor(
                    new StageContext(view, schema, searcher, Expiry.at(schema, timeMs), meter, ownsAllShards, share),
                    context.limits().effectiveMaxK(),
                    context.maxReplyLength(),
                    onGrowth);
            return new ParallelStages.Runner(i -> executor.execute(stages.get(i), shards.ownedKeys(i)), searcher);
        };
    }

    /** The coordinator can remove duplicate hits and keys of a shard that two groups serve, but not duplicate counts. */
    private DirectBuffer sealedShards(List<StageResult> results) {
        for (StageResult result : results) {
            if (!(result instanceof StageResult.Points || result instanceof StageResult.Keys)) {
                return ReadableShards.NONE.sealed();
            }
        }
        return read.ownership().sealedShards();
    }
}
