package io.grape.server.status;

import io.grape.server.metrics.GroupView;
import io.grape.shards.ShardGroup;
import io.grape.shards.ShardTable;
import io.grape.shards.health.ClusterHealth;
import io.grape.shards.health.Health;
import io.grape.shards.health.ShardView;
import io.grape.shards.health.ShardView.Migration;
import io.grape.shards.load.ShardLoad;
import io.grape.store.query.VisiblePoints;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.StringWriter;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.json.JsonMapper;

/** Renders the JSON probes and status pages from this node's view of the cluster. Thread-safe. */
public final class StatusPages {
    private static final int OK = 200;
    private static final int NOT_FOUND = 404;
    private static final int UNAVAILABLE = 503;
    private static final String SHARD_PREFIX = "/shards/";
    private static final Pattern TOP_PARAMETER = Pattern.compile("(?:.*&)?top=([0-9]{1,4})(?:&.*)?");
    private static final int DEFAULT_TOP = 20;
    private static final int MAX_TOP = 100;

    private final int nodeId;
    private final NodeHealth health;
    private final Supplier<@Nullable ShardView> shards;
    private final MetricsPage metrics;
    private volatile boolean isLoading;

    /**
     * A rendered page.
     *
     * @param status HTTP status code
     * @param contentType media type of the body
     * @param body the text
     */
    public record Page(int status, String contentType, String body) {}

    /** Creates the pages of a node; {@code shards} supplies null until the node has started. */
    public StatusPages(
            int nodeId, NodeHealth health, PrometheusRegistry registry, Supplier<@Nullable ShardView> shards) {
        this.nodeId = nodeId;
        this.health = health;
        this.shards = shards;
        this.metrics = new MetricsPage(registry);
    }

    /** Returns the pages of a node that has not finished starting. */
    public static StatusPages starting(int nodeId) {
        return new StatusPages(nodeId, new NodeHealth(() -> null), new PrometheusRegistry(), () -> null);
    }

    /** Lets the startup probe succeed while the node loads its stores and graphs, which takes longer the more data it has. */
    public void markLoading() {
        isLoading = true;
    }

    /** Returns the node's view of the shards, or null while it is starting. */
    public @Nullable ShardView shardView() {
        return shards.get();
    }

    /**
     * Renders a page.
     *
     * @param path for example {@code /metrics} or {@code /readyz}
     * @param query the query string, or an empty string
     */
    public Page get(String path, String query) {
        if (path.equals("/metrics")) {
            return new Page(OK, MetricsPage.CONTENT_TYPE, metrics.render());
        }
        StringWriter body = new StringWriter();
        int status;
        try (JsonGenerator json = JsonMapper.shared().createGenerator(body)) {
            status = switch (path) {
                case "/livez" -> liveness(json);
                case "/readyz" -> readiness(json);
                case "/startupz" -> startup(json);
                case "/cluster/health" -> cluster(json);
                case "/shards" -> shards(json);
                case "/migrations" -> migrations(json);
                case "/metrics/shards" -> busiestShards(query, json);
                default ->
                    path.startsWith(SHARD_PREFIX) ? shard(path.substring(SHARD_PREFIX.length()), json) : notFound(json);
            };
        }
        return new Page(status, "application/json", body.toString());
    }

    private static void writeStringArray(JsonGenerator json, String name, List<String> values) {
        json.writeArrayPropertyStart(name);
        values.forEach(json::writeString);
        json.writeEndArray();
    }

    private int liveness(JsonGenerator json) {
        return writeProbe(json, health.livenessFailures());
    }

    private int readiness(JsonGenerator json) {
        return writeProbe(json, health.readinessFailures());
    }

    private int startup(JsonGenerator json) {
        return writeProbe(json, isLoading || health.hasStarted() ? List.of() : List.of("the node is starting"));
    }

    private int writeProbe(JsonGenerator json, List<String> reasons) {
        json.writeStartObject();
        json.writeNumberProperty("node", nodeId);
        json.writeStringProperty("status", reasons.isEmpty() ? "ok" : "unavailable");
        writeStringArray(json, "reasons", reasons);
        json.writeEndObject();
        return reasons.isEmpty() ? OK : UNAVAILABLE;
    }

    private int cluster(JsonGenerator json) {
        ShardView view = shards.get();
        json.writeStartObject();
        json.writeNumberProperty("node", nodeId);
        if (view == null) {
            json.writeStringProperty("health", ClusterHealth.RED.label());
            writeStringArray(json, "reasons", List.of("the node is starting"));
        } else {
            Health cluster = view.health();
            json.writeStringProperty("health", cluster.status().label());
            writeStringArray(json, "reasons", cluster.reasons());
            writeStringArray(json, "advice", cluster.advice());
        }
        writeStringArray(json, "notReady", health.readinessFailures());
        json.writeNumberProperty("tableEpoch", view == null ? 0 : view.table().epoch());
        json.writeArrayPropertyStart("groups");
        for (GroupView group : health.groups()) {
            json.writeStartObject();
            json.writeNumberProperty("group", group.groupId());
            json.writeNumberProperty("leader", group.status().leaderNodeId());
            json.writeNumberProperty("term", group.status().term());
            json.writeNumberProperty("lastIndex", group.status().lastIndex());
            json.writeNumberProperty("commitIndex", group.status().commitIndex());
            json.writeNumberProperty("appliedIndex", group.appliedIndex().getAsLong());
            json.writeNumberProperty("points", VisiblePoints.count(group.state()));
            json.writeEndObject();
        }
        json.writeEndArray();
        json.writeEndObject();
        return OK;
    }

    private int shards(JsonGenerator json) {
        ShardView view = shards.get();
        if (view == null) {
            return writeStartingError(json);
        }
        ShardTable table = view.table();
        json.writeStartObject();
        json.writeNumberProperty("epoch", table.epoch());
        json.writeArrayPropertyStart("groups");
        for (ShardGroup group : table.groups()) {
            json.writeStartObject();
            json.writeNumberProperty("group", group.groupId());
            json.writeNumberProperty("leader", view.leaderOf(group.groupId()));
            json.writeArrayPropertyStart("members");
            group.members().forEach(member -> json.writeNumber(member));
            json.writeEndArray();
            json.writeEndObject();
        }
        json.writeEndArray();
        json.writeArrayPropertyStart("shards");
        List<ShardLoad> loads = view.loads();
        Health cluster = view.health();
        for (int shard = 0; shard < table.shardCount(); shard++) {
            shard(json, view, table, shard, loads.get(shard), cluster);
        }
        json.writeEndArray();
        json.writeEndObject();
        return OK;
    }

    private int shard(String subPath, JsonGenerator json) {
        ShardView view = shards.get();
        if (view == null) {
            return writeStartingError(json);
        }
        ShardTable table = view.table();
        int shard = subPath.matches("[0-9]{1,6}") ? Integer.parseInt(subPath) : -1;
        if (shard < 0 || shard >= table.shardCount()) {
            json.writeStartObject();
            json.writeStringProperty("error", "shard id must be between 0 and " + (table.shardCount() - 1));
            json.writeEndObject();
            return NOT_FOUND;
        }
        shard(json, view, table, shard, view.load(shard), view.health());
        return OK;
    }

    private static void shard(
            JsonGenerator json, ShardView view, ShardTable table, int shard, ShardLoad load, Health cluster) {
        json.writeStartObject();
        json.writeNumberProperty("shard", shard);
        json.writeNumberProperty("group", table.groupOf(shard));
        json.writeNumberProperty("epoch", table.shardEpoch(shard));
        json.writeStringProperty("health", view.health(shard, cluster).name().toLowerCase(Locale.ROOT));
        ShardView.Contents contents = view.contents(shard);
        if (!load.isEmpty()) {
            json.writeNumberProperty("rows", load.rows());
            json.writeNumberProperty("deletedRows", load.deletedRows());
        }
        if (contents != null) {
            if (load.isEmpty()) {
                json.writeNumberProperty("rows", contents.rows());
            }
            json.writeNumberProperty("bytes", contents.bytes());
            json.writeNumberProperty("bytesAtIndex", contents.index());
        }
        if (!load.isEmpty()) {
            if (contents == null) {
                json.writeNumberProperty("bytes", load.storedBytes());
            }
            writeRates(json, "tenSeconds", load.shortTerm());
            writeRates(json, "fiveMinutes", load.longTerm());
        }
        json.writeEndObject();
    }

    private static void writeRates(JsonGenerator json, String window, ShardLoad.Rates rates) {
        json.writeObjectPropertyStart(window);
        json.writeNumberProperty("readsPerSecond", rates.reads());
        json.writeNumberProperty("writesPerSecond", rates.writes());
        json.writeNumberProperty("bytesPerSecond", rates.bytes());
        json.writeNumberProperty("cpuNsPerSecond", rates.cpuNs());
        json.writeEndObject();
    }

    private int migrations(JsonGenerator json) {
        ShardView view = shards.get();
        if (view == null) {
            return writeStartingError(json);
        }
        json.writeStartObject();
        json.writeArrayPropertyStart("migrations");
        for (Migration migration : view.migrations()) {
            json.writeStartObject();
            json.writeNumberProperty("migration", migration.id());
            json.writeNumberProperty("shard", migration.shard());
            json.writeNumberProperty("source", migration.source());
            json.writeNumberProperty("destination", migration.destination());
            json.writeStringProperty("phase", migration.phase());
            json.writeStringProperty("outcome", migration.outcome());
            json.writeNumberProperty("bytes", migration.bytes());
            json.writeNumberProperty("sealedNs", migration.sealedNs());
            json.writeEndObject();
        }
        json.writeEndArray();
        json.writeEndObject();
        return OK;
    }

    private int busiestShards(String query, JsonGenerator json) {
        ShardView view = shards.get();
        if (view == null) {
            return writeStartingError(json);
        }
        Matcher top = TOP_PARAMETER.matcher(query);
        int limit = Math.min(MAX_TOP, top.matches() ? Integer.parseInt(top.group(1)) : DEFAULT_TOP);
        json.writeStartObject();
        json.writeArrayPropertyStart("shards");
        for (ShardLoad load : view.busiest(limit)) {
            json.writeStartObject();
            json.writeNumberProperty("shard", load.shard());
            json.writeNumberProperty("group", load.groupId());
            json.writeNumberProperty("readsPerSecond", load.shortTerm().reads());
            json.writeNumberProperty("writesPerSecond", load.shortTerm().writes());
            json.writeNumberProperty("bytesPerSecond", load.shortTerm().bytes());
            json.writeNumberProperty("cpuNsPerSecond", load.shortTerm().cpuNs());
            json.writeEndObject();
        }
        json.writeEndArray();
        json.writeEndObject();
        return OK;
    }

    private static int notFound(JsonGenerator json) {
        json.writeStartObject();
        json.writeStringProperty("error", "no such page");
        json.writeEndObject();
        return NOT_FOUND;
    }

    private static int writeStartingError(JsonGenerator json) {
        json.writeStartObject();
        json.writeStringProperty("error", "the node is starting");
        json.writeEndObject();
        return UNAVAILABLE;
    }
}
