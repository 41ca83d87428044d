package io.grape.benchmarks.stores;

import io.grape.transport.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Pipeline;
import redis.clients.jedis.params.VSimParams;

/** Redis with a vector set, syncing its append-only file before each response. Supports only cosine distance. */
final class RedisStore implements VectorStore {
    private static final String KEY = "points";
    private static final int TIMEOUT_MS = 600_000;

    private final ServerProcess server;
    private final int port;
    private final String version;

    private RedisStore(ServerProcess server, int port, String version) {
        this.server = server;
        this.port = port;
        this.version = version;
    }

    /**
     * Starts a server on an empty directory.
     *
     * @param binDir directory with {@code redis-server}, 8.0 or newer
     */
    static VectorStore start(Path binDir, Path home) throws IOException {
        Files.createDirectories(home);
        int port = FreePorts.find(1).getFirst();
        ServerProcess server = ServerProcess.start(
                List.of(
                        binDir.resolve("redis-server").toString(),
                        "--port",
                        Integer.toString(port),
                        "--bind",
                        "127.0.0.1",
                        "--dir",
                        home.toString(),
                        "--save",
                        "",
                        "--appendonly",
                        "yes",
                        "--appendfsync",
                        "always"),
                home.resolve("redis.log"),
                port);
        try (Jedis jedis = new Jedis("127.0.0.1", port, TIMEOUT_MS)) {
            String info = jedis.info("server");
            String version = info.lines()
                    .filter(line -> line.startsWith("redis_version:"))
                    .findFirst()
                    .orElse("redis_version:?");
            return new RedisStore(server, port, version.substring(version.indexOf(':') + 1));
        }
    }

    @Override
    public String name() {
        return "Redis, a vector set";
    }

    @Override
    public String settings() {
        return "Redis " + version + ", one server, appendfsync always, default index (int8, M 16, EF 200),"
                + " one pipeline per batch";
    }

    @Override
    public Session connect() {
        return new RedisSession(new Jedis("127.0.0.1", port, TIMEOUT_MS));
    }

    @Override
    public long finishIndexing() {
        // Redis indexes each point before acknowledging it.
        return System.nanoTime();
    }

    @Override
    public List<Integer> efValues() {
        return List.of(40, 80, 160, 320, 640, 1280, 2560);
    }

    @Override
    public double residentBytes() throws IOException {
        return ProportionalSetSize.bytes(server.pid());
    }

    @Override
    public void close() {
        server.close();
    }

    private record RedisSession(Jedis jedis) implements Session {
        @Override
        public void upsert(long firstId, float[][] vectors) {
            Pipeline pipeline = jedis.pipelined();
            for (int i = 0; i < vectors.length; i++) {
                pipeline.vadd(KEY, vectors[i], Long.toString(firstId + i));
            }
            pipeline.syncAndReturnAll();
        }

        @Override
        public int search(float[] query, int ef, int[] resultIds) {
            List<String> nearest = jedis.vsim(
                    KEY, query, new VSimParams().count(resultIds.length).ef(ef));
            for (int i = 0; i < nearest.size(); i++) {
                resultIds[i] = Integer.parseInt(nearest.get(i));
            }
            return nearest.size();
        }

        @Override
        public void close() {
            jedis.close();
        }
    }
}
