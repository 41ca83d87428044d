package io.grape.ingest.remote;

import com.google.common.collect.Lists;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.Point;
import io.grape.model.PointId;
import io.grape.model.filter.Filter;
import io.grape.model.json.FilterCodec;
import io.grape.model.json.Input;
import io.grape.model.json.PointCodec;
import io.grape.model.json.ShardKeyCodec;
import io.grape.model.json.Trees;
import io.grape.model.key.ShardKey;
import io.grape.model.schema.Sharding;
import java.math.BigInteger;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Reads the points of a collection on a Qdrant-compatible server.
 *
 * @param rest the server's REST API
 * @param grpc its gRPC API, or null
 * @param replicas the replicas that answer
 * @param name name of the collection
 * @param path its REST path
 * @param description its definition
 * @param maxLimit maximum points per request, which strict mode can lower
 * @param maxSample maximum points in a sample, which a read rate limit can lower further
 */
record QdrantCollection(
        QdrantRest rest,
        @Nullable QdrantGrpc grpc,
        QdrantReplicas replicas,
        String name,
        String path,
        RemoteCollection.Description description,
        int maxLimit,
        int maxSample)
        implements RemoteCollection {
    private static final int IDS_PER_RETRIEVE = 8;
    private static final long POLL_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);

    /** Neither a scroll nor a count sees queued updates, or the points that {@code prevent_unoptimized} defers. */
    @Override
    public void awaitVisible(Consumer<String> notes) {
        long fewest = Long.MAX_VALUE;
        long progressNs = 0;
        for (long hidden = hiddenWrites(); hidden > 0; hidden = hiddenWrites()) {
            if (fewest == Long.MAX_VALUE) {
                notes.accept("Waiting for " + hidden
                        + " queued updates or deferred points, which the source's reads do not show yet");
            }
            if (hidden < fewest) {
                fewest = hidden;
                progressNs = System.nanoTime();
            } else if (System.nanoTime() - progressNs > TimeUnit.MILLISECONDS.toNanos(QdrantRest.TIMEOUT_MS)
                    || Thread.currentThread().isInterrupted()) {
                throw new GrapeException(
                        ErrorCode.TIMED_OUT,
                        "the source's '" + name + "' still has " + hidden
                                + " queued updates or deferred points, which a copy would miss;"
                                + " stop its writers, wait until its update_queue is empty or turn prevent_unoptimized off, and repeat the command");
            }
            LockSupport.parkNanos(POLL_INTERVAL_NS);
        }
    }

    private long hiddenWrites() {
        JsonNode queue = rest.get(path).get("update_queue").node();
        return queue.path("length").asLong(0) + queue.path("deferred_points").asLong(0);
    }

    @Override
    public Scan scan(String cursor) {
        return new Scroll(cursor, Filter.all(), true);
    }

    static long requestCount(QdrantRest rest, String path, String query, Filter filter, boolean isExact) {
        return rest.post(
                        path + "/points/count" + query,
                        where(Trees.object(), filter).put("exact", isExact))
                .get("count")
                .integer();
    }

    @Override
    public long count(Filter filter) {
        try {
            long agreed = requestCount(rest, path, replicas.query(), filter, true);
            // An even number of replicas can be split in half, and a majority then omits the points that one half has.
            int copies =
                    description.schema().options().path("replication_factor").asInt(1);
            return copies % 2 == 0 ? Math.max(agreed, requestCount(rest, path, "", filter, true)) : agreed;
        } catch (QdrantRest.RejectedException forbiddenByStrictMode) {
            Scan ids = new Scroll("", filter, false);
            long count = 0;
            for (List<RemotePoint> page = ids.nextPage(); !page.isEmpty(); page = ids.nextPage()) {
                count += page.size();
            }
            return count;
        }
    }

    /** Always uses REST, so that the comparison does not depend on the decoder or the port that the copy used. */
    @Override
    public void sample(int count, Filter filter, Consumer<RemotePoint> action) {
        ObjectNode request = where(request(null, false), filter).put("limit", Math.min(count, maxSample));
        // Each replica draws its own sample, so a majority would agree on hardly any id.
        Input found;
        try {
            found = rest.post(
                    path + "/points/query",
                    request.deepCopy().set("query", Trees.object().put("sample", "random")));
        } catch (QdrantRest.RejectedException olderServer) {
            found = rest.post(path + "/points/scroll", request);
        }
        Map<JsonNode, List<JsonNode>> idsByKey = new LinkedHashMap<>();
        for (JsonNode hit : found.get("points").list(Input::node)) {
            idsByKey.computeIfAbsent(hit.path("shard_key"), _ -> new ArrayList<>())
                    .add(hit.path("id"));
        }
        idsByKey.forEach((keyNode, ids) -> {
            ShardKey key = keyNode.isString() || keyNode.isNumber() ? ShardKeyCodec.key(Input.of(keyNode)) : null;
            for (List<JsonNode> part : Lists.partition(ids, IDS_PER_RETRIEVE)) {
                Input records = rest.post(
                        path + "/points" + replicas.query(),
                        request(key, true).set("ids", Trees.array(part, id -> id)));
                decode(records, key).forEach(action);
            }
        });
    }

    private static ObjectNode where(ObjectNode request, Filter filter) {
        return filter.isAll() ? request : request.set("filter", FilterCodec.encode(filter));
    }

    private static ObjectNode request(@Nullable ShardKey key, boolean withContent) {
        ObjectNode request = Trees.object().put("with_payload", withContent).put("with_vector", withContent);
        return key == null ? request : request.set("shard_key", ShardKeyCodec.encodeKey(key));
    }

    private static List<RemotePoint> decode(Input records, @Nullable ShardKey key) {
        String prefix = QdrantPage.cursorPrefix(key);
        return records.list(in -> {
            String id = in.get("id").node().asString();
            return RemotePoint.decode(
                    prefix + id,
                    key,
                    id,
                    () -> new Point(
                            PointId.parse(id),
                            in.has("vector")
                                    ? PointCodec.decodeVectors(in.get("vector").node())
                                    : Map.of(),
                            in.get("payload").payloadOrEmpty()));
        });
    }

    /** Scrolls one shard key after the other, because Qdrant's scroll of several returns an id that they share only once. */
    private final class Scroll implements Scan {
        private final Deque<Optional<ShardKey>> keys = new ArrayDeque<>();
        private final String start;
        private final Filter filter;
        private final boolean withContent;
        private String offset = "";
        private int limit = PageSize.FIRST;

        Scroll(String start, Filter filter, boolean withContent) {
            this.start = start;
            this.filter = filter;
            this.withContent = withContent;
            TreeMap<String, Optional<ShardKey>> byPrefix = new TreeMap<>();
            description.shardKeys().forEach(key -> byPrefix.put(QdrantPage.cursorPrefix(key), Optional.of(key)));
            if (description.schema().sharding() == Sharding.BY_ID) {
                byPrefix.put(QdrantPage.cursorPrefix(null), Optional.empty());
            }
            String prefix = start.substring(0, start.indexOf(' ') + 1);
            keys.addAll(byPrefix.tailMap(prefix).values());
            if (byPrefix.containsKey(prefix)) {
                offset = start.substring(prefix.length());
            }
        }

        @Override
        public List<RemotePoint> nextPage() {
            while (!keys.isEmpty()) {
                QdrantPage page = fetch(keys.getFirst().orElse(null));
                offset = page.nextOffset();
                if (offset.isEmpty()) {
                    keys.removeFirst();
                } else {
                    limit = PageSize.after(page.points().size(), page.bytes());
                }
                // An offset is inclusive, but the point at a cursor has been copied.
                List<RemotePoint> points = page.points().stream()
                        .filter(point -> !point.cursor().equals(start))
                        .toList();
                if (!points.isEmpty()) {
                    return points;
                }
            }
            return List.of();
        }

        private QdrantPage fetch(@Nullable ShardKey key) {
            limit = Math.min(limit, maxLimit);
            QdrantPage page = grpc != null && withContent ? grpc.scroll(name, replicas, key, offset, limit) : null;
            while (page == null) {
                ObjectNode request = where(request(key, withContent), filter).put("limit", limit);
                if (QdrantPage.isUuid(offset)) {
                    request.put("offset", offset);
                } else if (!offset.isEmpty()) {
                    request.put("offset", new BigInteger(offset));
                }
                try {
                    Input result = rest.post(path + "/points/scroll" + replicas.query(), request);
                    String next = result.get("next_page_offset")
                            .or("", id -> id.node().asString());
                    page = new QdrantPage(decode(result.get("points"), key), next, rest.responseBytes());
                } catch (QdrantRest.RejectedException perhapsTooLarge) {
                    if (limit == 1) {
                        throw perhapsTooLarge;
                    }
                    limit = Math.max(1, limit / 4);
                }
            }
            return page;
        }
    }
}
