package io.grape.benchmarks.queries;

import io.grape.benchmarks.harness.Outcome;
import io.grape.benchmarks.harness.Points;
import io.grape.benchmarks.qdrant.ApiServer;
import io.grape.benchmarks.qdrant.Connection;
import io.grape.benchmarks.qdrant.QdrantPeer;
import io.grape.benchmarks.report.Report;
import io.grape.benchmarks.stores.EfTuning;
import io.grape.benchmarks.vectors.data.Corpus;
import io.grape.model.json.Trees;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import tools.jackson.databind.JsonNode;

/** One configuration of one server, with its collection. Not thread-safe. */
final class Contender {
    static final int CONNECTIONS = 4;

    private static final int LOAD_CONNECTIONS = 2;
    private static final int CHECKED_REQUESTS = 3;

    final String name;
    final ApiServer server;
    private final boolean isInt8;
    private final Workload workload;
    private final String collection;
    private final String path;

    /** A kind that is not tuned uses the value of {@link RequestKind#NEAREST}. */
    private final Map<RequestKind, Integer> efs = new HashMap<>();

    /** The time to load the points, the time until they were also indexed, and the server's CPU time for both. */
    record LoadTime(double loadSeconds, double indexedSeconds, double cpuSeconds) {}

    Contender(String name, ApiServer server, boolean isInt8, Workload workload) {
        this.name = name;
        this.server = server;
        this.isInt8 = isInt8;
        this.workload = workload;
        this.collection = collection(workload, isInt8);
        this.path = "/collections/" + collection;
    }

    /** The name identifies the content, so that a later run can recognize it. */
    static String collection(Workload workload, boolean isInt8) {
        return "bench-" + workload.name() + (isInt8 ? "-int8" : "");
    }

    /** Returns whether an earlier run has left all points. If so, waits until they are indexed. */
    boolean isLoaded() {
        if (!exists()
                || server.call("POST", path + "/points/count", Map.of("exact", true))
                                .required("count")
                                .asLong()
                        != workload.set().rows()) {
            return false;
        }
        server.awaitIndexed(collection);
        return true;
    }

    private boolean exists() {
        return server.call("GET", path + "/exists").required("exists").asBoolean();
    }

    void drop() {
        if (exists()) {
            server.call("DELETE", path);
        }
    }

    /** Creates the collection with its payload indexes, and sends the upserts over REST. */
    LoadTime load(List<MemorySegment> batches) {
        drop();
        Map<String, Object> schema = new HashMap<>(workload.schema());
        if (isInt8) {
            schema.put("quantization_config", QdrantPeer.INT8);
        }
        server.call("PUT", path, schema);
        workload.indexes()
                .forEach((field, type) -> server.call(
                        "PUT", path + "/index?wait=true", Map.of("field_name", field, "field_schema", type)));

        // A connection claims a batch when it decides to continue, and then takes the next one.
        AtomicInteger claimed = new AtomicInteger();
        AtomicInteger taken = new AtomicInteger();
        double cpuBefore = server.cpuSeconds();
        double seconds = Connection.send(
                        LOAD_CONNECTIONS,
                        () -> Protocol.REST.connect(server),
                        connection -> connection.call(
                                "PUT " + path + "/points?wait=true",
                                batches.get(taken.getAndIncrement()).toArray(ValueLayout.JAVA_BYTE)),
                        load -> load.runUntil(() -> claimed.getAndIncrement() >= batches.size()))
                .elapsedSeconds();
        return new LoadTime(seconds, seconds + server.awaitIndexed(collection), server.cpuSeconds() - cpuBefore);
    }

    /** Selects the smallest {@code ef} that reaches a recall, and adds both to a row. */
    void tune(RequestKind kind, Corpus truth, double targetRecall, Report.Row row) {
        int ef = EfTuning.smallestEf(candidate -> recall(kind, truth, candidate) >= targetRecall);
        efs.put(kind, ef);
        row.info(name + " ef", 0, ef).info(name + " recall@10", 3, recall(kind, truth, ef));
    }

    private double recall(RequestKind kind, Corpus truth, int ef) {
        int hits = 0;
        try (Connection connection = Protocol.REST.connect(server)) {
            for (int query = 0; query < truth.queryCount(); query++) {
                byte[] response = workload.encode(kind, Protocol.REST, query, collection, params(ef))
                        .getFirst()
                        .send(connection);
                int[] ids = Trees.fromJson(response).findValues("id").stream()
                        .mapToInt(JsonNode::intValue)
                        .toArray();
                hits += truth.countHits(query, ids, ids.length);
            }
        }
        return (double) hits / (Points.K * truth.queryCount());
    }

    private String params(int ef) {
        return "{hnsw_ef: " + ef
                + (isInt8 ? ", quantization: {rescore: true, oversampling: " + QdrantPeer.OVERSAMPLING + "}}" : "}");
    }

    /** Encodes the requests of a kind. */
    Requests prepare(RequestKind kind, Protocol protocol) {
        String params = params(efs.getOrDefault(kind, efs.get(RequestKind.NEAREST)));
        // The second protocol must not repeat the writes of the first.
        int first = kind.isWrite() && protocol == Protocol.GRPC ? kind.distinctRequests() : 0;
        List<List<Call>> requests = IntStream.range(first, first + kind.distinctRequests())
                .parallel()
                .mapToObj(number -> workload.encode(kind, protocol, number, collection, params))
                .toList();
        return new Requests(protocol, requests);
    }

    /** Encoded requests, which are sent in turn. */
    final class Requests {
        private final Protocol protocol;
        private final List<List<Call>> requests;
        private final AtomicInteger sent = new AtomicInteger();

        private Requests(Protocol protocol, List<List<Call>> requests) {
            this.protocol = protocol;
            this.requests = requests;
        }

        /** Returns the mean size of the first results, by which servers and protocols can be seen to do the same work. */
        double resultSize() {
            try (Connection connection = protocol.connect(server)) {
                return requests.stream()
                        .limit(CHECKED_REQUESTS)
                        .flatMap(List::stream)
                        .mapToLong(call -> protocol.resultSize(call.endpoint(), call.send(connection)))
                        .average()
                        .orElseThrow();
            }
        }

        Outcome send(int connections, double seconds) {
            return Connection.send(
                    connections,
                    () -> protocol.connect(server),
                    connection -> requests.get(sent.getAndIncrement() % requests.size())
                            .forEach(call -> call.send(connection)),
                    load -> load.run(seconds));
        }

        /** Adds one round to a row. */
        void measure(double seconds, Report.Row row) {
            double cpuBefore = server.cpuSeconds();
            Outcome serial = send(1, seconds);
            row.lower(name + " ms", 2, serial.percentileMs(50))
                    .lower(cpuColumn(), 3, 1e3 * (server.cpuSeconds() - cpuBefore) / serial.responses());
            row.higher(rateColumn(), 0, send(CONNECTIONS, seconds).responsesPerSecond());
        }
    }

    String rateColumn() {
        return name + " /s";
    }

    String cpuColumn() {
        return name + " CPU ms";
    }
}
