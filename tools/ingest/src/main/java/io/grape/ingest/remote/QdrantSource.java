package io.grape.ingest.remote;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.filter.Filter;
import io.grape.model.json.Input;
import io.grape.model.json.SchemaCodec;
import io.grape.model.json.ShardKeyCodec;
import io.grape.model.json.Trees;
import io.grape.model.key.ShardKey;
import io.grape.model.schema.Bm25Tokens;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.RecordedModel;
import io.grape.model.schema.Sharding;
import io.grape.model.schema.StrictMode;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.net.MalformedURLException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** A Qdrant-compatible server. Definitions are read over REST, and points over gRPC where possible. Not thread-safe. */
public final class QdrantSource implements RemoteSource {
    private static final int REST_PORT = 6333;
    private static final int GRPC_PORT = 6334;

    /** Smaller collections are not worth probing a port that may be blocked. */
    private static final int MIN_POINTS_TO_PROBE = 10_000;

    private final URI url;
    private final String apiKey;
    private final int grpcPort;
    private final QdrantRest rest;
    private @Nullable QdrantGrpc grpc;

    /**
     * Creates a source without contacting it.
     *
     * @param url base of the REST API, such as {@code http://localhost:6333}
     * @param apiKey a key that can read, or an empty string
     * @param grpcPort gRPC port on the same host, or 0 to try 6334 if the URL has port 6333 or none
     * @throws GrapeException with {@code INVALID_CONFIGURATION} if the URL has credentials, a query or no host
     */
    public QdrantSource(URI url, String apiKey, int grpcPort) {
        String authority = url.getRawAuthority();
        if (authority == null || authority.contains("@") || url.getRawQuery() != null || url.getRawFragment() != null) {
            throw new GrapeException(
                    ErrorCode.INVALID_CONFIGURATION,
                    "the source must have the form http://HOST:PORT; give its key with --source-key-file");
        }
        this.url = url;
        this.apiKey = apiKey;
        this.grpcPort = grpcPort;
        this.rest = new QdrantRest(url.toString().replaceFirst("/+$", ""), apiKey);
    }

    @Override
    public List<String> names() {
        return rest
                .get("/collections")
                .get("collections")
                .list(in -> in.get("name").string())
                .stream()
                .sorted()
                .toList();
    }

    @Override
    public RemoteCollection open(String name) {
        String path = "/collections/"
                + URLEncoder.encode(name, StandardCharsets.UTF_8).replace("+", "%20");
        Input info = rest.get(path);
        Input summary = grapeSummary(path);
        CollectionSchema schema = schema(info, summary);
        if (summary != null) {
            // Collection info does not say which tokens the vectors have, and with this choice, queries find both
            // kinds.
            schema = schema.mapVectors(Bm25Tokens.LEGACY::asDefaultFor);
        }
        long points = info.get("points_count").or(0L, Input::integer);
        List<String> notes = new ArrayList<>();
        QdrantGrpc usable = grpcPort > 0 || points >= MIN_POINTS_TO_PROBE ? probeGrpc(name, path, notes) : null;
        boolean isReplicated = schema.options().path("replication_factor").asInt(1) > 1;
        QdrantReplicas replicas =
                isReplicated ? QdrantReplicas.choose(rest, path, notes::add) : QdrantReplicas.MAJORITY;
        var description = new RemoteCollection.Description(
                rest.base() + path,
                schema,
                rest.get(path + "/aliases")
                        .get("aliases")
                        .list(in -> in.get("alias_name").string()),
                schema.sharding() == Sharding.BY_KEY ? shardKeys(path) : List.of(),
                points,
                notes);
        StrictMode strict = Objects.requireNonNullElse(StrictMode.of(schema), StrictMode.enabled(false));
        int maxLimit = Math.clamp(strict.limit(StrictMode.Limit.MAX_QUERY_LIMIT), 1, PageSize.MAX);
        // Each retrieved id costs a token, and the application may still be reading.
        int maxSample = Math.clamp(strict.limit(StrictMode.Limit.READ_RATE_LIMIT) / 2, 1, maxLimit);
        return new QdrantCollection(rest, usable, replicas, name, path, description, maxLimit, maxSample);
    }

    /** Returns what Grape adds to collection info, or null if the server is not Grape. */
    private @Nullable Input grapeSummary(String path) {
        try {
            Input summary = rest.get("/grape/v1" + path);
            return summary.has("vectors") ? summary : null;
        } catch (QdrantRest.RejectedException noSuchRoute) {
            return null;
        }
    }

    /** Rearranges collection info into the request that creates the collection. */
    private static CollectionSchema schema(Input info, @Nullable Input summary) {
        ObjectNode body = Trees.object();
        body.setAll(info.get("config").payload());
        body.setAll(info.get("config").get("params").payload());
        body.remove("params");
        for (JsonNode vector :
                summary == null ? List.<JsonNode>of() : summary.get("vectors").node()) {
            String model = vector.path("model").asString("");
            if (!model.isEmpty()) {
                boolean isSparse = vector.path("kind").asString("").equalsIgnoreCase("sparse");
                ObjectNode vectors = body.withObjectProperty(isSparse ? "sparse_vectors" : "vectors");
                boolean isUnnamed = vectors.path("size").isNumber();
                (isUnnamed
                                ? vectors
                                : vectors.withObjectProperty(vector.path("name").asString()))
                        .put(RecordedModel.OPTION, model);
            }
        }
        ObjectNode indexes = body.putObject("payload_schema");
        info.get("payload_schema")
                .members(index ->
                        index.get(index.has("params") ? "params" : "data_type").node())
                .forEach(indexes::set);
        return SchemaCodec.decodeDescription(body);
    }

    private List<ShardKey> shardKeys(String path) {
        try {
            return rest.get(path + "/shards").get("shard_keys").optionalList(in -> ShardKeyCodec.key(in.get("key")));
        } catch (QdrantRest.RejectedException olderServer) {
            Input cluster = rest.get(path + "/cluster");
            return Stream.of("local_shards", "remote_shards")
                    .flatMap(shards -> cluster.get(shards).list(in -> ShardKeyCodec.key(in.get("shard_key"))).stream())
                    .distinct()
                    .toList();
        }
    }

    /** Returns null, and adds a note, if the collection must be read over REST. */
    private @Nullable QdrantGrpc probeGrpc(String name, String path, List<String> notes) {
        int port = grpcPort > 0 ? grpcPort : GRPC_PORT;
        String problem = "the gRPC port is unknown";
        if (grpcPort > 0 || url.getPort() == REST_PORT || url.getPort() < 0) {
            try {
                if (grpc == null) {
                    grpc = new QdrantGrpc(url.toURL().getHost(), port, "https".equals(url.getScheme()), apiKey);
                }
                long points = grpc.estimate(name);
                // A guessed port can belong to another server, even the destination.
                if (grpcPort > 0 || points == QdrantCollection.requestCount(rest, path, "", Filter.all(), false)) {
                    return grpc;
                }
                problem = "port " + port + " reports a different number of points";
            } catch (StatusRuntimeException | MalformedURLException | IllegalArgumentException failure) {
                // A rate limit shows that the port works.
                if (grpcPort > 0 && Status.fromThrowable(failure).getCode() == Status.Code.RESOURCE_EXHAUSTED) {
                    return grpc;
                }
                problem = "gRPC failed on port " + port + " (" + failure.getMessage() + ")";
            }
        }
        if (grpcPort > 0) {
            throw new GrapeException(ErrorCode.IO_FAILURE, problem + "; correct or remove --source-grpc-port");
        }
        notes.add("Reading over REST, which is slower, because " + problem + "; see --source-grpc-port");
        return null;
    }

    @Override
    public void close() {
        if (grpc != null) {
            grpc.close();
        }
    }
}
