package io.grape.node.reference;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.client.CollectionClient;
import io.grape.client.GrapeClient;
import io.grape.client.bulk.PointBatch;
import io.grape.client.collection.CollectionInfo;
import io.grape.client.collection.Consistency;
import io.grape.client.collection.QueryResult;
import io.grape.client.collection.ScrollPage;
import io.grape.client.collection.UpdateException;
import io.grape.client.collection.WriteResult;
import io.grape.codecs.GrapeException;
import io.grape.model.ModelException;
import io.grape.model.Payloads;
import io.grape.model.Point;
import io.grape.model.PointId;
import io.grape.model.Vector;
import io.grape.model.filter.Filter;
import io.grape.model.query.FacetCount;
import io.grape.model.query.FacetRequest;
import io.grape.model.query.Hit;
import io.grape.model.query.PayloadSelector;
import io.grape.model.query.QueryRequest;
import io.grape.model.query.RetrieveRequest;
import io.grape.model.query.ScrollRequest;
import io.grape.model.query.VectorSelector;
import io.grape.model.schema.Datatype;
import io.grape.model.schema.IndexType;
import io.grape.model.schema.Metric;
import io.grape.model.schema.VectorSpec;
import io.grape.model.update.Selector;
import io.grape.model.update.Update;
import io.grape.node.reference.NaiveCollection.Outcome;
import io.grape.node.reference.NaiveCollection.Stored;
import io.grape.shards.ShardTable;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;

/** Sends random requests to a real collection and to a {@link NaiveCollection}, and fails if they disagree. */
public final class ComparedCollection {

    private static final Set<IndexType> FACET_TYPES =
            Set.of(IndexType.KEYWORD, IndexType.INTEGER, IndexType.UUID, IndexType.BOOL);
    private static final int DIMENSION = 4;

    private final NaiveCollection model = new NaiveCollection();
    private final Map<PointId, Long> versions = new HashMap<>();
    private final Set<String> exercised = new TreeSet<>();
    private final GrapeClient client;
    private final CollectionClient real;
    private final CollectionInfo info;
    private final boolean indexed;
    private final Random random;
    private final RandomRequests requests;

    /** Creates and fills a collection. Unless {@code indexed}, it never has a payload index. */
    public ComparedCollection(GrapeClient client, long seed, boolean indexed) {
        this.client = client;
        this.indexed = indexed;
        this.random = new Random(seed);
        this.requests = new RandomRequests(random, model);
        model.specs.putAll(Map.of(
                "", VectorSpec.dense(DIMENSION, Metric.COSINE),
                "half", VectorSpec.dense(3, Metric.EUCLIDEAN).datatype(Datatype.FLOAT16),
                "bytes", VectorSpec.dense(5, Metric.MANHATTAN).datatype(Datatype.UINT8),
                "multi", VectorSpec.multi(2, Metric.DOT),
                "sparse", VectorSpec.sparse(),
                "words", VectorSpec.bm25()));
        model.indexes.putAll(indexed ? RandomRequests.FIELDS : Map.of());
        this.info = client.createCollection(indexed ? "indexed" : "unindexed", model.schema())
                .info();
        this.real = client.collection(info.name());
        update(
                List.of(Update.upsert(
                        RandomRequests.IDS.stream().map(requests::point).toList())),
                () -> {});
    }

    /** Returns the real collection. */
    public CollectionClient real() {
        return real;
    }

    /** Returns the kinds of operation, error and non-trivial read that have been compared. */
    public Set<String> exercised() {
        return exercised;
    }

    /** Makes one random change, and compares one read of each kind. */
    public void step() {
        switch (random.nextInt(12)) {
            case 0 -> changeSchema();
            case 1 -> sendBadInput();
            case 2 -> upsertPlain();
            case 3 -> {
                PointId id = requests.pick(RandomRequests.IDS);
                Update operation =
                        requests.oneIn(2) ? Update.upsert(requests.point(id)) : requests.change(Selector.ids(id));
                update(List.of(operation.ifVersion(requests.oneIn(3) ? 0 : versions.get(id))), () -> {});
            }
            default -> update(requests.some(1, 3, requests::update), () -> {});
        }
        compareReads(real);
    }

    /** Runs {@code fault} while a write that must apply to every point exactly once is in flight. */
    public void incrementDuring(Runnable fault) {
        update(List.of(Update.increment(Selector.where(Filter.all()), "faults", 1)), fault);
    }

    /** Compares all points and some random reads on the replicas of the node that {@code pinned} is connected to. */
    public void compareReplicas(GrapeClient pinned) {
        CollectionClient replicas = pinned.collection(real.describe())
                .withConsistency(Consistency.atLeast(real.count(Filter.all()).positions()));
        compareRetrieve(replicas, RandomRequests.IDS);
        for (int i = 0; i < 10; i++) {
            compareReads(replicas);
        }
    }

    private void update(List<Update> operations, Runnable meanwhile) {
        List<Outcome> outcomes = predict(operations);
        CompletableFuture<WriteResult> reply = real.updateAsync(operations);
        meanwhile.run();
        WriteResult result;
        try {
            result = reply.join();
            operations.forEach(operation -> exercised.add(operation.getClass().getSimpleName()));
        } catch (CompletionException failure) {
            if (!(failure.getCause() instanceof UpdateException rejection)) {
                throw failure;
            }
            result = rejection.applied();
            outcomes = appliedDespite(rejection, outcomes);
        }
        assertThat(outcomes).as("%s", operations).allMatch(outcome -> outcome.error == null);
        assertThat(result.changed())
                .as("%s", operations)
                .isEqualTo(
                        outcomes.stream().mapToLong(outcome -> outcome.changed).sum());
        assertThat(result.inserted())
                .as("%s", operations)
                .isEqualTo(
                        outcomes.stream().mapToLong(outcome -> outcome.inserted).sum());
        commit(outcomes, operations);
    }

    /** Parts fail independently, but only with an error that the model predicts for one of their points. */
    private List<Outcome> appliedDespite(UpdateException rejection, List<Outcome> outcomes) {
        ShardTable table = client.shards().table();
        List<Outcome> applied = new ArrayList<>();
        assertThat(rejection.parts())
                .as("%s", rejection)
                .anyMatch(part -> part.status() == UpdateException.Status.REJECTED);
        for (UpdateException.Part part : rejection.parts()) {
            List<Outcome> own = outcomes.stream()
                    .filter(outcome -> part.shards().get(table.shardOf(info.id(), outcome.id.high(), outcome.id.low())))
                    .toList();
            switch (part.status()) {
                case APPLIED -> applied.addAll(own);
                case REJECTED -> {
                    assertThat(own)
                            .as("%s", part)
                            .extracting(outcome -> outcome.error)
                            .contains(part.error().code());
                    exercised.add(part.error().code().name());
                }
                case NOT_SENT -> {}
                case UNKNOWN -> throw rejection;
            }
        }
        return applied;
    }

    private List<Outcome> predict(List<Update> operations) {
        return RandomRequests.IDS.stream()
                .map(id -> model.new Outcome(id, versions.getOrDefault(id, 0L), operations))
                .toList();
    }

    /** Changes the model, and learns the new versions, which the server chooses. */
    private void commit(List<Outcome> outcomes, List<Update> operations) {
        outcomes.forEach(outcome -> model.points.compute(outcome.id, (_, _) -> outcome.point));
        List<PointId> changed = outcomes.stream()
                .filter(outcome -> outcome.changed > 0)
                .map(outcome -> outcome.id)
                .toList();
        List<Hit> hits = real.retrieve(RetrieveRequest.of(changed).withVectors(VectorSelector.ALL));
        for (Hit hit : hits) {
            assertThat(hit.version())
                    .as("new version of %s", hit.id())
                    .isGreaterThan(versions.getOrDefault(hit.id(), 0L));
            versions.put(hit.id(), hit.version());
        }
        compareHits(
                operations,
                hits,
                changed.stream().filter(model.points::containsKey).toList());
    }

    private void upsertPlain() {
        PointId id = requests.pick(RandomRequests.IDS);
        float[] vector = requests.floats(DIMENSION);
        Point point = Point.of(id).vector("", vector).payload(requests.object(1, 0.8));
        byte[] payload = Payloads.toBytes(point.payload());
        PointBatch batch = new PointBatch(DIMENSION);
        client.bulk()
                .upsert(
                        info,
                        id.isUuid() ? batch.add(id.uuid(), vector, payload) : batch.add(id.number(), vector, payload));
        List<Update> equivalent = List.of(Update.upsert(point));
        commit(predict(equivalent), equivalent);
    }

    private void sendBadInput() {
        Point point = Point.of(requests.pick(RandomRequests.IDS));
        Supplier<Point> bad = () -> switch (random.nextInt(4)) {
            case 0 -> point.vector("unknown", 1);
            case 1 -> point.vector("", 1, 2);
            case 2 -> point.vector("sparse", 1, 2);
            default -> point.vector("half", 1, 2, requests.oneIn(2) ? Float.NaN : Float.POSITIVE_INFINITY);
        };
        assertThatThrownBy(() -> real.update(Update.delete(Selector.where(Filter.all())), Update.upsert(bad.get())))
                .isInstanceOf(ModelException.class);
        byte[] payload = requests.pick(List.of("[]", "{", "{\"a\":1,\"a\":2}")).getBytes(StandardCharsets.UTF_8);
        assertThatThrownBy(() ->
                        client.bulk().upsert(info, new PointBatch(DIMENSION).add(1, new float[DIMENSION], payload)))
                .isInstanceOf(GrapeException.class)
                .hasMessageContaining("payload");
        compareRetrieve(real, RandomRequests.IDS);
        exercised.add("bad input");
    }

    private void changeSchema() {
        String name = "extra" + random.nextInt(2);
        String path = requests.path();
        if (indexed && !requests.oneIn(3)) {
            if (model.indexes.containsKey(path) && requests.oneIn(3)) {
                model.indexes.remove(path);
                real.dropIndex(path);
            } else {
                model.indexes.put(path, requests.typeOf(path));
                real.createIndex(path, model.indexes.get(path));
            }
        } else if (model.specs.remove(name) != null) {
            model.points.replaceAll((_, point) -> point.without(List.of(name)));
            real.dropVector(name);
        } else {
            model.specs.put(name, requests.spec());
            real.addVector(name, model.specs.get(name));
        }
        exercised.add("schema change");
    }

    private void compareReads(CollectionClient reader) {
        // Repeating one filter exercises the cached results of earlier states.
        Filter filter =
                requests.oneIn(4) ? Filter.field("text").text("red").or(Filter.hasVector("extra0")) : requests.filter();
        assertThat(reader.count(filter).points())
                .as("%s with %s", filter, model.indexes)
                .isEqualTo(model.select(filter).size());
        compareRetrieve(reader, requests.some(1, 10, () -> requests.pick(RandomRequests.IDS)));
        compareScroll(reader);
        compareFacet(reader);
        compareSearch(reader);
    }

    private void compareRetrieve(CollectionClient reader, List<PointId> ids) {
        compareHits(
                "retrieve",
                reader.retrieve(RetrieveRequest.of(ids).withVectors(VectorSelector.ALL)),
                ids.stream().distinct().filter(model.points::containsKey).toList());
    }

    private void compareScroll(CollectionClient reader) {
        PointId from = requests.oneIn(3) ? null : requests.pick(RandomRequests.IDS);
        int limit = random.nextInt(1, 25);
        ScrollRequest request =
                ScrollRequest.where(requests.filter()).offset(from).limit(limit).withVectors(VectorSelector.ALL);
        List<PointId> ids = model.select(request.filter()).stream()
                .map(Stored::id)
                .filter(id -> from == null || NaiveCollection.ID_ORDER.compare(id, from) >= 0)
                .toList();
        ScrollPage page = reader.scroll(request);
        compareHits(request, page.points(), ids.stream().limit(limit).toList());
        assertThat(page.nextOffset()).as("%s", request).isEqualTo(ids.size() > limit ? ids.get(limit) : null);
    }

    private void compareFacet(CollectionClient reader) {
        String path = indexed ? requests.pick(model.indexes.keySet()) : requests.path();
        FacetRequest request = FacetRequest.of(path).where(requests.filter()).limit(random.nextInt(1, 12));
        if (indexed && FACET_TYPES.contains(model.indexes.get(path))) {
            List<FacetCount> expected = model.facet(request);
            assertThat(reader.facet(request))
                    .as("%s with %s", request, model.indexes)
                    .isEqualTo(expected);
            exercised.add(expected.isEmpty() ? "empty facet" : "facet");
        } else {
            assertThatThrownBy(() -> reader.facet(request)).hasMessageContaining("needs a payload index");
        }
    }

    /** Rounding may reorder near ties, so each hit must have both its own score and the score of its rank. */
    private void compareSearch(CollectionClient reader) {
        String name = requests.pick(model.specs.keySet());
        VectorSpec spec = model.specs.get(name);
        Vector vector = requests.vector(name);
        QueryRequest request = QueryRequest.nearest(vector)
                .using(name)
                .where(requests.filter())
                .exact(true)
                .limit(random.nextInt(1, 15))
                .offset(random.nextInt(3))
                .withPayload(PayloadSelector.ALL)
                .withVectors(VectorSelector.ALL);
        Map<PointId, Double> scores = model.scores(name, vector, request.filter());
        int sign = spec.metric() == Metric.EUCLIDEAN || spec.metric() == Metric.MANHATTAN ? 1 : -1;
        List<Double> ranked = scores.values().stream()
                .sorted(Comparator.comparingDouble(score -> sign * score))
                .skip(request.offset())
                .limit(request.limit())
                .toList();
        QueryResult result = reader.query(request);
        List<Hit> hits = result.hits();
        compareHits(
                request,
                hits,
                hits.stream()
                        .map(Hit::id)
                        .distinct()
                        .filter(scores::containsKey)
                        .toList());
        assertThat(hits)
                .as("%s", request)
                .hasSameSizeAs(ranked)
                .isSortedAccordingTo(Comparator.<Hit>comparingDouble(hit -> sign * hit.score() + 0.0)
                        .thenComparing(Hit::id, NaiveCollection.ID_ORDER));
        for (int i = 0; i < hits.size(); i++) {
            assertClose(request, hits.get(i).score(), ranked.get(i));
            assertClose(request, hits.get(i).score(), scores.get(hits.get(i).id()));
            exercised.add(spec.kind() + " search");
        }
        if (result.plans().stream().anyMatch(group -> !group.plan().indexes().isEmpty())) {
            exercised.add("index lookup");
        }
    }

    private void compareHits(Object request, List<Hit> hits, List<PointId> ids) {
        assertThat(hits.stream().map(Hit::id).toList())
                .as("%s with %s", request, model.indexes)
                .isEqualTo(ids);
        for (Hit hit : hits) {
            Stored expected = model.points.get(hit.id());
            assertThat((Object) List.of(
                            hit.version(),
                            NaiveJson.of(hit.payload()),
                            hit.vectors().keySet()))
                    .as("point %s after %s", hit.id(), request)
                    .isEqualTo(List.of(
                            versions.get(hit.id()),
                            expected.payload(),
                            expected.vectors().keySet()));
            expected.vectors().forEach((name, rows) -> {
                var actual = NaiveVectors.rows(hit.vectors().get(name));
                assertThat(actual.stream().map(Map::keySet).toList())
                        .as("%s", hit)
                        .isEqualTo(rows.stream().map(Map::keySet).toList());
                for (int i = 0; i < rows.size(); i++) {
                    for (int index : rows.get(i).keySet()) {
                        assertClose(hit, actual.get(i).get(index), rows.get(i).get(index));
                    }
                }
            });
        }
    }

    /** Allows for one rounding step of float16 in a unit vector. */
    private static void assertClose(Object context, double actual, double expected) {
        if (!(Math.abs(actual - expected) <= 1e-3 + 1e-5 * Math.abs(expected))) {
            throw new AssertionError("expected " + expected + " but was " + actual + " in " + context);
        }
    }
}
