package io.grape.cli;

import io.grape.cli.demo.cluster.Await;
import io.grape.client.ClientConfig;
import io.grape.client.GrapeClient;
import io.grape.client.admin.ReplicaPlacement;
import io.grape.client.bulk.PointBatch;
import io.grape.client.collection.CollectionInfo;
import io.grape.client.collection.Consistency;
import io.grape.gateway.Gateway;
import io.grape.model.query.QueryRequest;
import io.grape.model.schema.Metric;
import io.grape.node.GrapeNode;
import io.grape.node.config.NodeConfig;
import io.grape.node.config.NodeConfigFile;
import io.grape.raft.core.BootstrapPolicy;
import io.grape.transport.FreePorts;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.agrona.IoUtil;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code grape aot-cache}: runs a short workload on a temporary in-process cluster while the JVM records the classes it
 * loads. The launcher enables the recording with {@code -XX:AOTCacheOutput}.
 */
@Command(
        name = "aot-cache",
        mixinStandardHelpOptions = true,
        description = "Records a JVM class cache that shortens startup. Optional; run it again after an upgrade.",
        footer = {"%nExamples:", "  grape aot-cache"})
final class AotCacheCommand implements Callable<Integer> {
    private static final int NODES = 3;
    private static final int DIMENSION = 100;

    /** Large enough for every group to build a graph index. */
    private static final int POINTS = 7_500;

    /** Less than the node count, so that some nodes observe migrations only through their peers. */
    private static final int REPLICAS = 2;

    private static final int SHARDS = 64;
    private static final int BATCH_SIZE = 100;
    private static final int SEARCHES = 50;

    private static final List<String> HTTP_PATHS = List.of("/metrics", "/livez", "/shards", "/migrations");

    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @Option(names = "--scratch", paramLabel = "DIR", description = "Directory for temporary node data")
    private @Nullable Path scratchDirectory;

    @Override
    public Integer call() throws Exception {
        Path data = scratchDirectory == null
                ? Files.createTempDirectory("grape-train")
                : Files.createTempDirectory(scratchDirectory, "grape-train");
        try {
            List<NodeConfig> configs = configure(data);
            run(configs, true);
            run(configs, false);
        } finally {
            IoUtil.delete(data.toFile(), false);
        }
        return ExitCode.OK;
    }

    /** Creates the configurations of the initial members, followed by that of the node that joins later. */
    private static List<NodeConfig> configure(Path data) throws IOException {
        List<Integer> ports = FreePorts.find(NODES + 1);
        String members = IntStream.range(0, NODES)
                .mapToObj(id -> "{ id: " + id + ", endpoint: 'localhost:" + ports.get(id) + "' }")
                .collect(Collectors.joining(", "));
        List<NodeConfig> configs = new ArrayList<>();
        for (int id = 0; id <= NODES; id++) {
            String joining = id < NODES
                    ? ""
                    : ", { id: " + id + ", endpoint: 'localhost:" + ports.get(id) + "', joining: true }";
            Path file = data.resolve("node-" + id + ".yaml");
            Files.writeString(
                    file,
                    "node: { id: " + id + " }\ncluster: { shards: " + SHARDS + ", replicas: " + REPLICAS
                            + ", members: [ " + members + joining + " ] }\nhttp: { port: 0 }\ndata: { directory: '"
                            + data.resolve("node-" + id) + "' }\n");
            configs.add(NodeConfigFile.load(file, Map.of()));
        }
        return configs;
    }

    private static void run(List<NodeConfig> configs, boolean isFirstRun) throws IOException {
        List<NodeConfig> initialMembers = configs.subList(0, NODES);
        List<GrapeNode> nodes = new ArrayList<>();
        try {
            initialMembers.forEach(config -> nodes.add(GrapeNode.launch(config)));
            try (GrapeClient client = GrapeClient.connect(ClientConfig.builder()
                    .endpoints(initialMembers.stream().map(NodeConfig::endpoint).toList())
                    .connectTimeout(TIMEOUT)
                    .requestTimeout(TIMEOUT)
                    .build())) {
                runWorkload(client, isFirstRun);
                if (isFirstRun) {
                    growAndShrink(client, configs.getLast());
                }
            }
        } finally {
            nodes.forEach(GrapeNode::close);
        }
    }

    private static void runWorkload(GrapeClient client, boolean isFirstRun) {
        CollectionInfo collection = isFirstRun
                ? client.createCollection("points", DIMENSION, Metric.EUCLIDEAN).info()
                : client.collection("points").info();
        float[] vector = new float[DIMENSION];
        for (int first = 0; isFirstRun && first < POINTS; first += BATCH_SIZE) {
            PointBatch batch = new PointBatch(DIMENSION);
            for (int i = first; i < first + BATCH_SIZE; i++) {
                vector[i % DIMENSION] = i;
                batch.add(i, vector);
            }
            client.bulk().upsert(collection, batch);
        }
        // Wait for indexing, so that the searches exercise the graph.
        Await.until(
                "the graph index to be built",
                TIMEOUT,
                () -> !client.on(collection).query(QueryRequest.nearest(vector)).exact());
        for (int i = 0; i < SEARCHES; i++) {
            client.on(collection)
                    .withConsistency(i % 2 == 0 ? Consistency.LOCAL : Consistency.LINEARIZABLE)
                    .query(QueryRequest.nearest(vector));
        }
        client.bulk().upsert(collection, new PointBatch(DIMENSION).add(1, vector));
    }

    /** Adds a node, rebalances onto it, then drains and removes it. */
    private static void growAndShrink(GrapeClient client, NodeConfig joining) throws IOException {
        client.admin().addNode(joining.nodeId(), joining.endpoint());
        try (ServedNode node = ServedNode.launch(joining, BootstrapPolicy.ALL_MEMBERS)) {
            Await.until("a group for the new node", TIMEOUT, () -> isSettledWith(client, NODES + 1));
            client.shards().run();
            Await.until(
                    "rebalancing to finish",
                    TIMEOUT,
                    () -> !client.shards().rebalance().isRunning());
            Gateway gateway = node.awaitGateway().orElseThrow();
            fetchHttpEndpoints(gateway);
            upsertAndSearchOverRest(gateway);
            client.admin().drain(joining.nodeId());
            Await.until(
                    "the new node to drain",
                    TIMEOUT,
                    () -> isSettledWith(client, NODES)
                            && client.admin()
                                    .placement()
                                    .groupsOf(joining.nodeId())
                                    .isEmpty()
                            && !client.shards().rebalance().isRunning());
            client.admin().removeNode(joining.nodeId());
            Await.until(
                    "the new node to be removed",
                    TIMEOUT,
                    () -> !client.admin().placement().hasNode(joining.nodeId()));
        }
    }

    private static boolean isSettledWith(GrapeClient client, int groups) {
        ReplicaPlacement placement = client.admin().placement();
        long serving = placement.groups().stream()
                .filter(group -> group.phase() == ReplicaPlacement.Phase.SERVING)
                .count();
        return serving == groups && placement.isSettled();
    }

    /** Without the cache, loading classes takes most of the time of a node's first request. */
    private static void upsertAndSearchOverRest(Gateway gateway) throws IOException {
        String points = gateway.httpUrl() + "/collections/points/points";
        String vector = Arrays.toString(new float[DIMENSION]);
        send("PUT", points + "?wait=true", """
                {"points": [{"id": 1, "vector": %s, "payload": {"a": 1}}]}""".formatted(vector));
        send("POST", points + "/query", """
                {"query": %s, "filter": {"must": [{"key": "a", "match": {"value": 1}}]}, "with_payload": true}""".formatted(vector));
    }

    private static void send(String method, String url, String json) throws IOException {
        HttpURLConnection connection =
                (HttpURLConnection) URI.create(url).toURL().openConnection();
        connection.setRequestMethod(method);
        connection.setRequestProperty("Content-Type", "application/json");
        connection.setDoOutput(true);
        connection.getOutputStream().write(json.getBytes(StandardCharsets.UTF_8));
        try (InputStream in = connection.getInputStream()) {
            in.transferTo(OutputStream.nullOutputStream());
        }
    }

    private static void fetchHttpEndpoints(Gateway gateway) throws IOException {
        for (String path : HTTP_PATHS) {
            try (InputStream in = URI.create(gateway.httpUrl() + path).toURL().openStream()) {
                in.transferTo(OutputStream.nullOutputStream());
            }
        }
    }
}
