package io.grape.client.internal.coordinator;

import io.grape.codecs.GrapeException;
import io.grape.codecs.MessageLimits;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.Checks;
import io.grape.model.PointId;
import io.grape.model.query.Query;
import io.grape.model.query.QueryRequest;
import io.grape.model.query.RetrieveRequest;
import io.grape.model.schema.Metric;
import io.grape.model.stage.Grouping;
import io.grape.model.stage.IdPosition;
import io.grape.model.stage.Ranking;
import io.grape.model.stage.Stage;
import io.grape.model.stage.StageHit;
import io.grape.model.stage.StagePlan;
import io.grape.model.stage.StageResult;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Runs stages and merges the groups' hits. Limits the memory that one call accumulates. */
final class StageRunner {
    static final long MAX_RESULT_BYTES = 256L << 20;

    /** A pair of a matrix counts like a hit without values. */
    private static final long PAIR_BYTES = 128;

    /** The estimated heap of a pair, with its place in a queue and its node in a response. */
    private static final long PAIR_HEAP_BYTES = 400;

    private final StageTransport transport;
    private long resultBytes;

    /** A merged stage. {@code next} is where a read in id order continues, if some group cut it short, and {@code skipped} the rank of the first hit. */
    record Merged(
            List<StageHit> hits,
            Metric metric,
            @Nullable IdPosition next,
            Map<Integer, StagePlan> plans,
            int skipped) {}

    StageRunner(StageTransport transport) {
        this.transport = transport;
    }

    /** Returns the points that exist, by the application's id. An id has one point for each shard key that uses it. */
    Map<PointId, List<StageHit>> retrieve(RetrieveRequest request) {
        return retrieve(request, Integer.MAX_VALUE);
    }

    /** Like {@link #retrieve(RetrieveRequest)}, but may stop after {@code limit} points. */
    Map<PointId, List<StageHit>> retrieve(RetrieveRequest request, int limit) {
        RetrieveRequest resolved = request.shardKey(new KeyResolver(transport).resolve(request.shardKey()));
        Function<List<PointId>, Stage.Points> stageOf =
                ids -> lookup(ids, resolved).page(null, limit);
        List<StageHit> hits;
        if (request.ids().size() > MessageLimits.MAX_PAGE_POINTS) {
            hits = readPages(request.ids(), stageOf);
            reconcile(stageOf.apply(request.ids()), hits);
        } else {
            hits = request.ids().isEmpty() ? List.of() : run(stageOf.apply(request.ids()));
        }
        Map<PointId, List<StageHit>> byId = HashMap.newHashMap(hits.size());
        hits.forEach(hit ->
                byId.computeIfAbsent(hit.pointId(), id -> new ArrayList<>(1)).add(hit));
        return byId;
    }

    /** Returns the stage that reads some of a request's ids. */
    static Stage.Points lookup(List<PointId> ids, RetrieveRequest request) {
        QueryRequest query = QueryRequest.of(new Query.IdOrder())
                .shardKey(request.shardKey())
                .withPayload(request.withPayload())
                .withVectors(request.withVectors());
        return Stage.Points.among(ids, query.limit(Integer.MAX_VALUE));
    }

    List<StageHit> run(Stage.Points stage) {
        return run(List.of(stage)).getFirst().hits();
    }

    /** Runs independent stages in as few round trips as the message limits allow. */
    List<Merged> run(List<Stage.Points> stages) {
        List<Merged> results = send(stages);
        for (int i = 0; i < stages.size(); i++) {
            if (appendPages(stages.get(i), results.get(i))) {
                reconcile(stages.get(i), results.get(i).hits());
            }
        }
        return results;
    }

    /** Runs a stage whose pages need not share a snapshot. */
    List<StageHit> readPages(Stage.Points stage) {
        Merged first = send(List.of(stage)).getFirst();
        appendPages(stage, first);
        return first.hits();
    }

    /** Reads any number of ids, with a stage for each page of them. */
    List<StageHit> readPages(List<PointId> ids, Function<List<PointId>, Stage.Points> stageOf) {
        List<StageHit> hits = new ArrayList<>();
        for (int first = 0; first < ids.size(); first += MessageLimits.MAX_PAGE_POINTS) {
            int end = Math.min(ids.size(), first + MessageLimits.MAX_PAGE_POINTS);
            hits.addAll(readPages(stageOf.apply(ids.subList(first, end))));
        }
        return hits;
    }

    /** Adds the remaining pages to the hits of the first, and returns whether there were any. */
    private boolean appendPages(Stage.Points stage, Merged first) {
        List<StageHit> hits = first.hits();
        IdPosition next = first.next();
        boolean hasAppended = false;
        while (next != null && hits.size() < stage.request().limit()) {
            Merged page = send(List.of(stage.page(next, stage.request().limit() - hits.size())))
                    .getFirst();
            hits.addAll(page.hits());
            next = page.next();
            hasAppended = true;
        }
        return hasAppended;
    }

    /** Replaces the hits of several pages with those of one snapshot, if the stage needs that. */
    private void reconcile(Stage.Points stage, List<StageHit> hits) {
        if (stage.groupBy() == null && transport.needsOneSnapshot(stage) && !transport.isUnchanged(stage)) {
            List<StageHit> reconciled = new PageReconciler(transport, this, stage).reconcile(hits);
            hits.clear();
            hits.addAll(reconciled);
        }
    }

    private List<Merged> send(List<Stage.Points> stages) {
        if (stages.isEmpty()) {
            return List.of();
        }
        if (stages.size() > Stage.MAX_PER_REQUEST) {
            return sendHalves(stages);
        }
        Map<Integer, List<StageResult>> replies;
        try {
            replies = transport.send(List.copyOf(stages));
        } catch (GrapeException failure) {
            if (failure.code() == ErrorCode.MESSAGE_TOO_LARGE && stages.size() > 1) {
                return sendHalves(stages);
            }
            throw failure;
        }
        Merged[] merged = new Merged[stages.size()];
        Map<Integer, Stage.Points> repeated = new LinkedHashMap<>();
        for (int i = 0; i < merged.length; i++) {
            StageResult.Statistics total = totalStatistics(replies, i);
            if (total != null && stages.get(i).statistics() == null) {
                repeated.put(i, stages.get(i).statistics(total));
            } else {
                merged[i] = merge(stages.get(i), replies, i);
                retain(merged[i].hits());
            }
        }
        Iterator<Merged> weighted = send(List.copyOf(repeated.values())).iterator();
        repeated.keySet().forEach(i -> merged[i] = weighted.next());
        return List.of(merged);
    }

    private List<Merged> sendHalves(List<Stage.Points> stages) {
        List<Merged> results = new ArrayList<>(send(stages.subList(0, stages.size() / 2)));
        results.addAll(send(stages.subList(stages.size() / 2, stages.size())));
        return results;
    }

    /** Returns the collection's statistics if every group answered a stage with its own, and otherwise null. */
    private static StageResult.@Nullable Statistics totalStatistics(
            Map<Integer, List<StageResult>> replies, int index) {
        StageResult.Statistics total = null;
        for (List<StageResult> reply : replies.values()) {
            if (!(reply.get(index) instanceof StageResult.Statistics statistics)) {
                return null;
            }
            total = total == null ? statistics : total.plus(statistics);
        }
        return total;
    }

    static Merged merge(Stage.Points stage, Map<Integer, List<StageResult>> replies, int index) {
        List<StageHit> hits = new ArrayList<>();
        Map<Integer, StagePlan> plans = new TreeMap<>();
        Metric metric = Metric.DOT;
        IdPosition next = null;
        for (Map.Entry<Integer, List<StageResult>> reply : replies.entrySet()) {
            StageResult result = reply.getValue().get(index);
            if (result instanceof StageResult.Points all && all.skipped() > 0) {
                return new Merged(all.hits(), all.metric(), null, Map.of(reply.getKey(), all.plan()), all.skipped());
            }
            if (result instanceof StageResult.Points points && (plans.isEmpty() || points.metric() == metric)) {
                hits.addAll(points.hits());
                plans.put(reply.getKey(), points.plan());
                metric = points.metric();
                IdPosition omitted = points.next();
                next = omitted != null && (next == null || omitted.compareTo(next) < 0) ? omitted : next;
            } else if (!(result instanceof StageResult.Statistics statistics && statistics.points() == 0)) {
                // Empty statistics come from a group that has just handed its last shard to the only other one.
                throw redefined(stage.request().using());
            }
        }
        Grouping grouping = stage.grouping();
        if (grouping != null) {
            hits.sort(Ranking.of(stage, metric));
            List<StageHit> selected = grouping.select(hits);
            return new Merged(selected, metric, null, plans, 0);
        }
        if (next != null) {
            IdPosition end = next;
            hits.removeIf(hit -> hit.position().compareTo(end) >= 0);
        }
        // The order values of a sample are priorities, which serve only this merge.
        boolean isSample = stage.request().query() instanceof Query.Sample;
        List<StageHit> best = Ranking.best(
                hits,
                Ranking.of(stage, metric),
                hit -> isSample || hit.orderValue() == null ? hit.id() : List.of(hit.id(), hit.orderValue()),
                stage.request().limit());
        if (isSample) {
            best.replaceAll(hit -> hit.rescored(hit.score(), null));
        }
        return new Merged(best, metric, next, plans, 0);
    }

    static GrapeException redefined(String vector) {
        return new GrapeException(
                ErrorCode.BACK_PRESSURE,
                "vector " + Checks.quote(vector) + " was redefined during the query; retry it");
    }

    /** Accounts for hits that the call keeps; throws if they do not fit. */
    void retain(List<StageHit> hits) {
        transport.onRetained(hits);
        for (StageHit hit : hits) {
            resultBytes += hit.sizeBytes();
        }
        checkSize("lower the limit, or select fewer payload fields and vectors");
    }

    /** Accounts for the pairs of a matrix before they are computed; throws if they do not fit. */
    void retainPairs(long pairs) {
        resultBytes += pairs * PAIR_BYTES;
        checkSize("lower the sample or the limit");
        transport.onAllocated(pairs * PAIR_HEAP_BYTES);
    }

    private void checkSize(String remedy) {
        if (resultBytes > MAX_RESULT_BYTES) {
            throw new GrapeException(
                    ErrorCode.MESSAGE_TOO_LARGE,
                    "the results need at least " + resultBytes + " bytes, but the maximum per call is "
                            + MAX_RESULT_BYTES + "; " + remedy);
        }
    }
}
