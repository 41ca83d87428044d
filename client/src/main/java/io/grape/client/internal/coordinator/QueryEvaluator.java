package io.grape.client.internal.coordinator;

import io.grape.client.collection.GroupPlan;
import io.grape.model.PayloadPath;
import io.grape.model.PointId;
import io.grape.model.filter.Filter;
import io.grape.model.query.PayloadSelector;
import io.grape.model.query.Query;
import io.grape.model.query.QueryRequest;
import io.grape.model.query.VectorSelector;
import io.grape.model.schema.Metric;
import io.grape.model.stage.Grouping;
import io.grape.model.stage.IdRestriction;
import io.grape.model.stage.Stage;
import io.grape.model.stage.StageHit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Evaluates trees of prefetches bottom-up, with one round trip per level. The groups' results are merged after every
 * level, so that a parent sees the same candidates for any number of groups.
 */
record QueryEvaluator(StageTransport transport, StageRunner runner, LongSupplier seeds) {
    /** A formula must have a prefetch to be valid, but the groups need only the scores. */
    private static final List<QueryRequest> COMPLETED_PREFETCH = List.of(QueryRequest.of(new Query.IdOrder()));

    /** From this offset on, the payloads and vectors of the skipped hits are worth avoiding. */
    static final int DEEP_OFFSET = 1024;

    private record Node(
            String name,
            QueryRequest request,
            @Nullable PayloadPath groupBy,
            @Nullable IdRestriction restriction) {
        boolean isFusion() {
            return request.query() instanceof Query.Fusion;
        }

        int offset() {
            return request.query() instanceof Query.Sample && request.prefetch().isEmpty() ? 0 : request.offset();
        }

        int end() {
            return offset() + request.limit();
        }

        boolean isDeepPage() {
            Query query = request.query();
            boolean hasMmr = query instanceof Query.Nearest nearest && nearest.mmr() != null;
            return offset() >= DEEP_OFFSET
                    && !isFusion()
                    && !hasMmr
                    && !(query instanceof Query.IdOrder || query instanceof Query.Sample);
        }

        /** Fusion reads no points itself, so its prefetches return the selected fields from their own snapshots. */
        Node child(int index) {
            QueryRequest child = request.prefetch()
                    .get(index)
                    .where(request.filter())
                    .shardKey(request.shardKey())
                    .withPayload(isFusion() ? request.withPayload() : PayloadSelector.NONE)
                    .withVectors(isFusion() ? request.withVectors() : VectorSelector.NONE);
            return new Node(name + ".prefetch[" + index + "]", child, isFusion() ? groupBy : null, restriction);
        }
    }

    /** Evaluates queries. Hits carry their keys at {@code groupBy}, if it is given. */
    List<RankedHits> evaluate(List<RestrictedQuery> queries, @Nullable PayloadPath groupBy) {
        return evaluateLevel(queries.stream()
                .map(query -> new Node("query", query.request(), groupBy, query.restriction()))
                .toList());
    }

    /** Evaluates a request without prefetches or MMR as one stage that limits the hits per key. */
    StageRunner.Merged evaluateGrouped(RestrictedQuery query, PayloadPath groupBy, Grouping grouping) {
        // The stage ranks its rows in batches. With a seed of over 32 bits, a sample's priorities depend only on the
        // ids.
        long seed = seeds.getAsLong() >>> 1 | 1L << 62;
        QueryRequest request = query.request().lookupFrom(null);
        var stage =
                new Stage.Points(request, List.of(), null, seed, groupBy, null, grouping, query.restriction(), false);
        return runner.run(List.of(stage)).getFirst();
    }

    /** Accounts for a request that copies the conditions and vector names of another one. */
    void onDerived(QueryRequest request) {
        transport.checkDeadline();
        long conditions =
                request.filter() instanceof Filter.And and ? and.filters().size() : 1;
        transport.onAllocated(
                Long.BYTES * (conditions + request.withVectors().names().size()));
    }

    private List<RankedHits> evaluateLevel(List<Node> nodes) {
        List<Node> children = new ArrayList<>();
        int[] firstChild = new int[nodes.size() + 1];
        for (int i = 0; i < nodes.size(); i++) {
            for (int child = 0; child < nodes.get(i).request().prefetch().size(); child++) {
                children.add(nodes.get(i).child(child));
                onDerived(children.getLast().request());
            }
            firstChild[i + 1] = children.size();
        }
        List<RankedHits> prefetched = children.isEmpty() ? List.of() : evaluateLevel(children);
        List<Stage.Points> stages = new ArrayList<>();
        for (int i = 0; i < nodes.size(); i++) {
            if (!nodes.get(i).isFusion()) {
                stages.add(stageOf(nodes.get(i), prefetched.subList(firstChild[i], firstChild[i + 1])));
            }
        }
        Iterator<StageRunner.Merged> merged = runner.run(stages).iterator();
        List<RankedHits> results = new ArrayList<>();
        for (int i = 0; i < nodes.size(); i++) {
            Node node = nodes.get(i);
            List<RankedHits> inputs = prefetched.subList(firstChild[i], firstChild[i + 1]);
            List<GroupPlan> plans = new ArrayList<>();
            inputs.forEach(input -> plans.addAll(input.plans()));
            StageRunner.Merged result = node.isFusion() ? null : merged.next();
            List<StageHit> hits =
                    result == null ? Fusion.fuse(node.request(), inputs, node.end()) : finish(node, result, plans);
            int first = node.offset() - (result == null ? 0 : result.skipped());
            List<StageHit> page = hits.subList(Math.min(first, hits.size()), hits.size());
            results.add(new RankedHits(
                    defersContents(node) ? withContents(page, node.request()) : page,
                    result == null ? Metric.DOT : result.metric(),
                    plans,
                    inputs));
        }
        return results;
    }

    private Stage.Points stageOf(Node node, List<RankedHits> inputs) {
        QueryRequest request = node.request()
                .offset(0)
                .limit(node.end())
                .lookupFrom(null)
                .prefetch(node.request().query() instanceof Query.Formula ? COMPLETED_PREFETCH : List.of());
        if (request.query() instanceof Query.Nearest nearest && nearest.mmr() != null) {
            List<String> vectors = new ArrayList<>(request.withVectors().names());
            vectors.add(request.using());
            request = request.query(new Query.Nearest(nearest.vector(), null))
                    .limit(Math.max(1, candidates(node, nearest.mmr())))
                    .withVectors(new VectorSelector(request.withVectors().all(), vectors));
        }
        if (defersContents(node)) {
            request = request.withPayload(PayloadSelector.NONE).withVectors(VectorSelector.NONE);
        }
        if (node.isDeepPage()) {
            request = request.limit(Math.min(node.end(), Integer.MAX_VALUE - node.offset()))
                    .offset(node.offset());
        }
        List<Map<PointId, Float>> prefetched = new ArrayList<>();
        for (RankedHits input : inputs) {
            Map<PointId, Float> scores = new LinkedHashMap<>();
            input.hits().forEach(hit -> scores.put(hit.id(), hit.score()));
            prefetched.add(scores);
        }
        long seed = request.query() instanceof Query.Sample ? seeds.getAsLong() : 0;
        return new Stage.Points(request, prefetched, null, seed, node.groupBy(), null, null, node.restriction(), false);
    }

    /** One group can skip the offset itself, but each of several would return all the points before the page. */
    private boolean defersContents(Node node) {
        return node.isDeepPage() && !transport.needsOneSnapshot(Stage.Points.of(node.request()));
    }

    /** Reads the selected fields of ranked hits, and leaves out those that have since stopped matching. */
    private List<StageHit> withContents(List<StageHit> ranked, QueryRequest request) {
        QueryRequest lookup = QueryRequest.of(new Query.IdOrder())
                .filter(request.filter())
                .shardKey(request.shardKey())
                .withPayload(request.withPayload())
                .withVectors(request.withVectors())
                .limit(Integer.MAX_VALUE);
        Map<PointId, StageHit> contents = new HashMap<>();
        runner.readPages(ranked.stream().map(StageHit::pointId).toList(), ids -> Stage.Points.among(ids, lookup))
                .forEach(hit -> contents.put(hit.id(), hit));
        return ranked.stream()
                .filter(hit -> contents.containsKey(hit.id()))
                .map(hit -> Objects.requireNonNull(contents.get(hit.id())).rescored(hit.score(), hit.orderValue()))
                .toList();
    }

    private List<StageHit> finish(Node node, StageRunner.Merged merged, List<GroupPlan> plans) {
        merged.plans().forEach((group, plan) -> plans.add(new GroupPlan(node.name(), group, plan)));
        if (node.request().query() instanceof Query.Nearest nearest && nearest.mmr() != null) {
            return new MmrSelector(
                            merged.metric(),
                            node.request().using(),
                            nearest.mmr().diversity())
                    .select(
                            merged.hits(),
                            Math.min(node.end(), candidates(node, nearest.mmr())),
                            transport::checkDeadline);
        }
        return merged.hits();
    }

    private static int candidates(Node node, Query.Mmr mmr) {
        return Objects.requireNonNullElse(mmr.candidatesLimit(), node.end());
    }
}
