package io.grape.server.status;

import io.grape.server.metrics.GroupView;
import io.grape.shards.ShardGroup;
import io.grape.shards.ShardTable;
import io.grape.shards.health.ClusterHealth;
import io.grape.shards.health.Health;
import io.grape.shards.health.ShardView;
import io.grape.shards.health.ShardView.Migration;
import io.grape.shards.load.ShardLoad;
import io.grape.store.apply.VisiblePoints;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Renders the JSON probes and status pages from this node's view of the cluster. Thread-safe. */
public final class StatusPages {
    private static final int OK = 200;
    private static final int NOT_FOUND = 404;
    private static final int UNAVAILABLE = 503;
    private static final String STARTING = "the node is starting";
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
        return switch (path) {
            case "/metrics" -> new Page(OK, MetricsPage.CONTENT_TYPE, metrics.render());
            case "/livez" -> probe(health.livenessFailures());
            case "/readyz" -> probe(health.readinessFailures());
            case "/startupz" -> probe(isLoading || health.hasStarted() ? List.of() : List.of(STARTING));
            case "/cluster/health" -> json(OK, cluster());
            case "/shards" -> onceStarted(view -> json(OK, shards(view)));
            case "/migrations" -> onceStarted(view -> json(OK, migrations(view)));
            case "/metrics/shards" -> onceStarted(view -> json(OK, busiestShards(view, query)));
            default ->
                path.startsWith(SHARD_PREFIX)
                        ? onceStarted(view -> shardPage(view, path.substring(SHARD_PREFIX.length())))
                        : error(NOT_FOUND, "no such page");
        };
    }

    private Page onceStarted(Function<ShardView, Page> page) {
        ShardView view = shards.get();
        return view == null ? error(UNAVAILABLE, STARTING) : page.apply(view);
    }

    private Page probe(List<String> reasons) {
        ObjectNode body = newObject().put("node", nodeId).put("status", reasons.isEmpty() ? "ok" : "unavailable");
        reasons.forEach(body.putArray("reasons")::add);
        return json(reasons.isEmpty() ? OK : UNAVAILABLE, body);
    }

    private ObjectNode cluster() {
        ShardView view = shards.get();
        ObjectNode body = newObject().put("node", nodeId);
        if (view == null) {
            body.put("health", ClusterHealth.RED.label());
            body.putArray("reasons").add(STARTING);
        } else {
            Health cluster = view.health();
            body.put("health", cluster.status().label());
            cluster.reasons().forEach(body.putArray("reasons")::add);
            cluster.advice().forEach(body.putArray("advice")::add);
        }
        health.readinessFailures().forEach(body.putArray("notReady")::add);
        body.put("tableEpoch", view == null ? 0 : view.table().epoch());
        ArrayNode groups = body.putArray("groups");
        for (GroupView group : health.groups()) {
            groups.addObject()
                    .put("group", group.groupId())
                    .put("leader", group.leaderNodeId())
                    .put("term", group.term())
                    .put("lastIndex", group.lastIndex())
                    .put("commitIndex", group.commitIndex())
                    .put("appliedIndex", group.applied())
                    .put("points", VisiblePoints.count(group.state()));
        }
        return body;
    }

    private static ObjectNode shards(ShardView view) {
        ShardTable table = view.table();
        ObjectNode body = newObject().put("epoch", table.epoch());
        ArrayNode groups = body.putArray("groups");
        for (ShardGroup group : table.groups()) {
            ObjectNode entry =
                    groups.addObject().put("group", group.groupId()).put("leader", view.leaderOf(group.groupId()));
            group.members().forEach(entry.putArray("members")::add);
        }
        ArrayNode entries = body.putArray("shards");
        List<ShardLoad> loads = view.loads();
        Health cluster = view.health();
        for (int shard = 0; shard < table.shardCount(); shard++) {
            entries.add(shard(view, table, shard, loads.get(shard), cluster));
        }
        return body;
    }

    private static Page shardPage(ShardView view, String subPath) {
        ShardTable table = view.table();
        int shard = subPath.matches("[0-9]{1,6}") ? Integer.parseInt(subPath) : -1;
        if (shard < 0 || shard >= table.shardCount()) {
            return error(NOT_FOUND, "shard id must be between 0 and " + (table.shardCount() - 1));
        }
        return json(OK, shard(view, table, shard, view.load(shard), view.health()));
    }

    private static ObjectNode shard(ShardView view, ShardTable table, int shard, ShardLoad load, Health cluster) {
        ObjectNode entry = newObject()
                .put("shard", shard)
                .put("group", table.groupOf(shard))
                .put("epoch", table.shardEpoch(shard))
                .put("health", view.health(shard, cluster).name().toLowerCase(Locale.ROOT));
        ShardView.Contents contents = view.contents(shard);
        if (!load.isEmpty()) {
            entry.put("rows", load.rows()).put("deletedRows", load.deletedRows());
        }
        if (contents != null) {
            if (load.isEmpty()) {
                entry.put("rows", contents.rows());
            }
            entry.put("bytes", contents.bytes()).put("bytesAtIndex", contents.index());
        }
        if (!load.isEmpty()) {
            if (contents == null) {
                entry.put("bytes", load.storedBytes());
            }
            putRates(entry.putObject("tenSeconds"), load.shortTerm());
            putRates(entry.putObject("fiveMinutes"), load.longTerm());
        }
        return entry;
    }

    private static void putRates(ObjectNode target, ShardLoad.Rates rates) {
        target.put("readsPerSecond", rates.reads())
                .put("writesPerSecond", rates.writes())
                .put("bytesPerSecond", rates.bytes())
                .put("cpuNsPerSecond", rates.cpuNs());
    }

    private static ObjectNode migrations(ShardView view) {
        ObjectNode body = newObject();
        ArrayNode entries = body.putArray("migrations");
        for (Migration migration : view.migrations()) {
            entries.addObject()
                    .put("migration", migration.id())
                    .put("shard", migration.shard())
                    .put("source", migration.source())
                    .put("destination", migration.destination())
                    .put("phase", migration.phase())
                    .put("outcome", migration.outcome())
                    .put("bytes", migration.bytes())
                    .put("sealedNs", migration.sealedNs());
        }
        return body;
    }

    private static ObjectNode busiestShards(ShardView view, String query) {
        Matcher top = TOP_PARAMETER.matcher(query);
        int limit = Math.min(MAX_TOP, top.matches() ? Integer.parseInt(top.group(1)) : DEFAULT_TOP);
        ObjectNode body = newObject();
        ArrayNode entries = body.putArray("shards");
        for (ShardLoad load : view.busiest(limit)) {
            putRates(entries.addObject().put("shard", load.shard()).put("group", load.groupId()), load.shortTerm());
        }
        return body;
    }

    private static Page error(int status, String message) {
        return json(status, newObject().put("error", message));
    }

    private static Page json(int status, ObjectNode body) {
        return new Page(status, "application/json", body.toString());
    }

    private static ObjectNode newObject() {
        return JsonMapper.shared().createObjectNode();
    }
}
