package io.grape.benchmarks.stores;

import io.grape.benchmarks.harness.Points;
import io.grape.model.Payloads;
import io.grape.model.Point;
import io.grape.testbed.process.Subprocess;
import io.grape.transport.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import redis.clients.jedis.CommandArguments;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Pipeline;
import redis.clients.jedis.Response;
import redis.clients.jedis.params.VAddParams;
import redis.clients.jedis.params.VSimParams;

/** Redis with a vector set, whose attributes hold the payloads. Supports only cosine distance. */
final class RedisStore implements VectorStore, VectorStore.Api, StreamingStore {
    private static final String NAME = "Redis, a vector set";
    private static final String KEY = "points";
    private static final int TIMEOUT_MS = 600_000;

    private final Subprocess server;
    private final ConnectionPool<Jedis> connections;
    private final Path home;
    private int ef = Peers.DEFAULT_EF;

    private RedisStore(Subprocess server, int port, Path home) {
        this.home = home;
        this.server = server;
        this.connections = new ConnectionPool<>(() -> new Jedis("127.0.0.1", port, TIMEOUT_MS));
    }

    /** Starts {@code redis-server}, 8.2 or later, in an empty directory. */
    static RedisStore start(Path program, Path home) throws IOException {
        int port = FreePorts.find(1).getFirst();
        Path config = Files.writeString(home.resolve("redis.conf"), """
                bind 127.0.0.1
                port %d
                dir "%s"
                save ""
                appendonly yes
                appendfsync always
                """.formatted(port, home));
        Subprocess server = Subprocess.start(List.of(program.toString(), config.toString()), home.resolve("redis.log"));
        return new RedisStore(server.awaitOutput("Ready to accept connections"), port, home);
    }

    @Override
    public String settings() {
        String version = connections.call(Jedis::info).replaceAll("(?s).*redis_version:(\\S+).*", "$1");
        return "Redis " + version + "; durability: appendfsync always; freshness: indexed before the response;"
                + " default index (int8, M 16, EF 200), one pipeline per batch";
    }

    @Override
    public Map<String, Api> apis() {
        return Map.of(NAME, this);
    }

    /** Attributes have no index. The limit on filtered candidates is lifted, so that only {@code ef} decides recall. */
    @Override
    public Map<String, Search> prepareFilteredSearches() {
        return Map.of(
                NAME, query -> search(query, new FilterParams().count(Points.K).ef(ef)));
    }

    /** Redis indexes each point before acknowledging it. */
    @Override
    public double finishIndexing() {
        return 0;
    }

    @Override
    public void setEf(int ef) {
        this.ef = ef;
    }

    @Override
    public List<Long> pids() {
        return List.of(server.pid());
    }

    @Override
    public void upsert(List<Point> points) {
        connections.call(jedis -> {
            List<Response<Boolean>> replies = new ArrayList<>();
            try (Pipeline pipeline = jedis.pipelined()) {
                for (Point point : points) {
                    VAddParams payload = new VAddParams();
                    if (!point.payload().isEmpty()) {
                        payload.setAttr(point.payload().toString());
                    }
                    replies.add(pipeline.vadd(
                            KEY, VectorStore.vectorOf(point), point.id().toString(), payload));
                }
            }
            return replies.stream().map(Response::get).toList(); // throws if a command failed
        });
    }

    @Override
    public int[] search(float[] query) {
        return search(query, options());
    }

    private VSimParams options() {
        return new VSimParams().count(Points.K).ef(ef);
    }

    private int[] search(float[] query, VSimParams options) {
        return connections.call(jedis -> jedis.vsimWithScoresAndAttribs(KEY, query, options)).entrySet().stream()
                .mapToInt(hit -> Points.checkedId(
                        Long.parseLong(hit.getKey()),
                        Payloads.parse(hit.getValue().getAttributes())))
                .toArray();
    }

    @Override
    public void delete(long[] ids) {
        connections.call(jedis -> {
            List<Response<Boolean>> replies = new ArrayList<>();
            try (Pipeline pipeline = jedis.pipelined()) {
                for (long id : ids) {
                    replies.add(pipeline.vrem(KEY, Long.toString(id)));
                }
            }
            return replies.stream().map(Response::get).toList();
        });
    }

    @Override
    public int[] nearestIds(float[] query) {
        return connections.call(jedis -> jedis.vsim(KEY, query, options())).stream()
                .mapToInt(Integer::parseInt)
                .toArray();
    }

    @Override
    public List<Path> dataDirectories() {
        return List.of(home.resolve("appendonlydir"));
    }

    @Override
    public void close() {
        connections.close();
        server.close();
    }

    /** Jedis misspells the option {@code FILTER-EF}, so its {@code filterEf} cannot be used. */
    private static final class FilterParams extends VSimParams {
        @Override
        public void addParams(CommandArguments arguments) {
            super.addParams(arguments);
            arguments.addObjects("FILTER", ".year < " + YEAR_LIMIT, "FILTER-EF", Integer.MAX_VALUE);
        }
    }
}
