package io.grape.node.config;

import io.grape.cluster.MemberConfig;
import io.grape.cluster.monitor.BalanceSettings;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.platform.file.IoErrors;
import io.grape.raft.journal.JournalBackEnd;
import io.grape.raft.journal.SyncPolicy;
import io.grape.server.security.ServerKey;
import io.grape.store.config.IndexSettings;
import io.grape.store.config.NodeLimits;
import io.grape.transport.driver.IdleMode;
import io.grape.transport.tls.TlsFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;

/**
 * Parses a {@link NodeConfig} from YAML. Unknown keys are rejected, so that a typo cannot silently leave a default in
 * effect.
 *
 * <pre>
 * node:    {id: 0}
 * cluster: {members: [{id: 0, endpoint: "localhost:9410"}, {id: 1, endpoint: "localhost:9411"}]}
 *           # optional, and fixed at bootstrap: shards: 1024, groups: 2
 * data:    {directory: ./data-0}
 * sync:    {policy: force}
 * </pre>
 *
 * <p>The keys are listed in {@link ConfigKeys} and docs/reference/configuration.md.
 */
public final class NodeConfigFile {
    private static final String DEFAULT_ENDPOINT = "localhost:" + NodeConfig.DEFAULT_PORT;

    private final Map<String, Map<String, @Nullable Object>> root;
    private final Path baseDirectory;
    private final Map<String, String> variables;

    private NodeConfigFile(
            Map<String, Map<String, @Nullable Object>> root, Path baseDirectory, Map<String, String> variables) {
        this.root = root;
        this.baseDirectory = baseDirectory;
        this.variables = variables;
    }

    /**
     * Loads a configuration file. A relative data directory is resolved against the file's directory.
     *
     * @throws GrapeException with INVALID_CONFIGURATION and the name of the offending key
     */
    public static NodeConfig load(Path file) {
        return load(file, Map.of());
    }

    /**
     * Like {@link #load(Path)}, with environment overrides.
     *
     * @param environment variables with YAML values; for example, {@code GRAPE_RAFT_HEARTBEAT_MS} overrides
     *     {@code raft.heartbeat-ms}
     */
    public static NodeConfig load(Path file, Map<String, String> environment) {
        return parse(readFile(file), file.toAbsolutePath().resolveSibling(""), environment);
    }

    /**
     * Checks that a configuration leaves unset the keys that a cluster assigns to a joining node.
     *
     * @param file the configuration file, or null if there is none
     */
    public static void checkJoinable(@Nullable Path file, Map<String, String> environment) {
        JoinedConfig.merge(sections(file == null ? "{}" : readFile(file), environment), Map.of());
    }

    private static String readFile(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException ex) {
            throw new GrapeException(
                    ErrorCode.INVALID_CONFIGURATION,
                    "cannot read configuration file " + file + ": " + IoErrors.reason(ex),
                    ex);
        }
    }

    /**
     * Returns the configuration of a single-node cluster, or of the cluster that the directory has joined.
     *
     * @param dataDirectory the directory, or null for {@code grape-data}
     * @param endpoint the single node's UDP {@code host:port}
     */
    public static NodeConfig single(@Nullable Path dataDirectory, String endpoint, Map<String, String> environment) {
        Map<String, Map<String, @Nullable Object>> sections = new HashMap<>();
        if (dataDirectory == null && !environment.containsKey("GRAPE_DATA_DIRECTORY")) {
            QdrantVariables.checkDefaultDirectory(environment);
        }
        sections.put("data", new HashMap<>(Map.of("directory", Objects.toString(dataDirectory, "grape-data"))));

        applyEnvironment(sections, environment);
        return new NodeConfigFile(sections, Path.of(""), environment).build(endpoint);
    }

    /** Like {@link #single(Path, String, Map)}, on loopback. */
    public static NodeConfig single(Path dataDirectory, int port, Map<String, String> environment) {
        return single(dataDirectory, "localhost:" + port, environment);
    }

    /** Parses a YAML configuration. */
    public static NodeConfig parse(String yaml, Path baseDirectory) {
        return parse(yaml, baseDirectory, Map.of());
    }

    /**
     * Parses a YAML configuration and applies environment overrides.
     *
     * @param baseDirectory directory against which relative paths are resolved
     * @param environment variables; those that start with {@code GRAPE_} and a section name must match a key
     */
    public static NodeConfig parse(String yaml, Path baseDirectory, Map<String, String> environment) {
        return new NodeConfigFile(sections(yaml, environment), baseDirectory, environment).build(DEFAULT_ENDPOINT);
    }

    static Map<String, Map<String, @Nullable Object>> sections(String yaml, Map<String, String> environment) {
        Object tree = parseYaml(yaml, "the configuration");
        if (!(tree instanceof Map<?, ?> map)) {
            throw NodeConfig.invalid("the configuration must be a map with sections from " + ConfigKeys.sections());
        }
        checkNames("", map, ConfigKeys.sections());
        Map<String, Map<String, @Nullable Object>> sections = new HashMap<>();
        for (Map.Entry<?, ?> section : map.entrySet()) {
            String name = String.valueOf(section.getKey());
            if (ConfigKeys.isValue(name)) {
                sections.computeIfAbsent(name, _ -> new HashMap<>()).put(ConfigKey.TOP_LEVEL, section.getValue());
                continue;
            }
            // A section is null if all of its keys are commented out.
            if (!(orElse(section.getValue(), Map.of()) instanceof Map<?, ?> values)) {
                throw NodeConfig.invalid(name + ": must be a map, but is " + section.getValue());
            }
            checkNames(name + ".", values, ConfigKeys.names(name));
            Map<String, @Nullable Object> copied = new HashMap<>();
            values.forEach((key, value) -> copied.put(String.valueOf(key), value));
            sections.put(name, copied);
        }
        applyEnvironment(sections, environment);
        return sections;
    }

    private static @Nullable Object parseYaml(String text, String source) {
        try {
            return new Load(LoadSettings.builder().setAllowDuplicateKeys(false).build()).loadFromString(text);
        } catch (YamlEngineException ex) {
            throw new GrapeException(
                    ErrorCode.INVALID_CONFIGURATION, source + ": not valid YAML: " + ex.getMessage(), ex);
        }
    }

    private static void checkNames(String prefix, Map<?, ?> map, Set<String> known) {
        for (Object key : map.keySet()) {
            String name = String.valueOf(key);
            if (!known.contains(name)) {
                throw NodeConfig.invalid(prefix + name + ": unknown key; did you mean " + prefix
                        + NameSuggester.closest(name, known) + "? Valid keys: " + known);
            }
        }
    }

    private static void applyEnvironment(
            Map<String, Map<String, @Nullable Object>> sections, Map<String, String> environment) {
        Map<String, ConfigKey> byVariable = new HashMap<>();
        ConfigKeys.ALL.forEach(key -> byVariable.put(key.environmentVariable(), key));
        for (Map.Entry<String, String> variable : environment.entrySet()) {
            String name = variable.getKey();
            ConfigKey key = byVariable.get(name);
            if (key != null) {
                Object value = parseYaml(variable.getValue(), name);
                sections.computeIfAbsent(key.section(), _ -> new HashMap<>()).put(key.name(), value);
            } else if (ConfigKeys.sections().stream()
                    .anyMatch(section -> name.startsWith(ConfigKey.variablePrefix(section)))) {
                throw NodeConfig.invalid(name + ": unknown variable; did you mean "
                        + NameSuggester.closest(name, byVariable.keySet()) + "?");
            }
        }
    }

    private NodeConfig build(String defaultEndpoint) {
        if (value("data", "directory") == null) {
            QdrantVariables.checkDefaultDirectory(variables);
        }
        String directory = dataDirectory();
        if (JoinedConfig.exists(resolve("data.directory", directory))) {
            // The default directory depends on the node id, which is about to change.
            root.computeIfAbsent("data", _ -> new HashMap<>()).put("directory", directory);
            JoinedConfig.merge(
                    root,
                    sections(readFile(resolve("data.directory", directory).resolve(JoinedConfig.FILE)), Map.of()));
        }
        NodeConfig config = read(defaultEndpoint);
        OperationSettings operation = config.operation();
        QdrantVariables.checkTls(operation, variables);
        requireEffect(config, "cluster.initial-groups", !config.groups().isFixed(), "cluster.groups is not 0");
        requireEffect(config, "http.", operation.http().enabled(), "http.enabled is false");
        requireEffect(config, "http.plain-text", operation.security().tls() != null, "tls.certificate is not set");
        requireEffect(config, "index.", config.index().enabled(), "index.enabled is false");
        requireEffect(config, "sync.interval-ms", config.syncPolicy() == SyncPolicy.ASYNC, "sync.policy is not async");

        return config;
    }

    /** Rejects the keys of a disabled feature. Default values pass, so that a printed configuration can be loaded. */
    private void requireEffect(NodeConfig config, String keyPrefix, boolean hasEffect, String reason) {
        if (hasEffect) {
            return;
        }
        NodeConfig defaults = new NodeConfigFile(Map.of(), baseDirectory, Map.of()).read(DEFAULT_ENDPOINT);
        for (ConfigKey key : ConfigKeys.ALL) {
            if (key.fullName().startsWith(keyPrefix)
                    && !key.name().equals("enabled")
                    && !Objects.equals(key.value().apply(config), key.value().apply(defaults))) {
                throw NodeConfig.invalid(key.fullName() + ": " + key.value().apply(config) + " has no effect because "
                        + reason + "; remove the key or change that setting");
            }
        }
    }

    private String dataDirectory() {
        return String.valueOf(orElse(value("data", "directory"), "grape-data-" + integer("node", "id", 0)));
    }

    private NodeConfig read(String defaultEndpoint) {
        int nodeId = integer("node", "id", 0);
        NodeTiming timing = NodeTiming.defaults();
        JournalSettings journal = JournalSettings.defaults();
        NodeLimits limits = NodeLimits.defaults();
        Object directory = value("aeron", "directory");
        return new NodeConfig(
                nodeId,
                members(nodeId, defaultEndpoint),
                resolve("data.directory", dataDirectory()),
                syncPolicy(),
                new NodeTiming(
                        integer("raft", "heartbeat-ms", timing.heartbeatMs()),
                        integer("raft", "election-timeout-ms", timing.electionTimeoutMs()),
                        integer("sync", "interval-ms", timing.syncIntervalMs()),
                        integer("clients", "expiry-ms", timing.clientExpiryMs()),
                        integer("raft", "lease-percent", timing.leasePercent())),
                new JournalSettings(
                        integer("journal", "segment-mib", journal.segmentMib()),
                        integer("journal", "min-free-mib", journal.minFreeMib()),
                        checkpoint(journal.checkpoint()),
                        JournalBackEnd.ofConfigName(String.valueOf(orElse(
                                value("journal", "back-end"), journal.backEnd().configName())))),
                new AeronSettings(
                        Objects.toString(value("aeron", "bind"), null),
                        flag("aeron", "external", false),
                        directory == null ? null : String.valueOf(directory),
                        IdleMode.of(String.valueOf(orElse(value("aeron", "idle"), "backoff"))),
                        processors()),
                limits(limits),
                new GroupSettings(
                        integer("cluster", "shards", GroupSettings.defaults().shards()),
                        groups(),
                        integer("cluster", "initial-groups", 0),
                        placement(PlacementSettings.defaults())),
                index(IndexSettings.defaults()),
                new OperationSettings(
                        http(),
                        security(),
                        balance(),
                        threads(),
                        integer("scrub", "mib-per-s", OperationSettings.DEFAULT_SCRUB_MIB_PER_SECOND),
                        integer("warm-up", "max-s", OperationSettings.DEFAULT_WARM_UP_SECONDS)));
    }

    private int groups() {
        return GroupSettings.ONE_PER_NODE_NAME.equals(value("cluster", "groups"))
                ? GroupSettings.ONE_PER_NODE
                : integer("cluster", "groups", GroupSettings.AUTOMATIC);
    }

    private ThreadSettings threads() {
        return new ThreadSettings(
                ThreadingMode.of(String.valueOf(orElse(value("threading", ConfigKey.TOP_LEVEL), "auto"))),
                integer("threads", "pipelines", 0),
                integer("threads", "query-workers", 0));
    }

    private Map<String, Integer> processors() {
        Map<String, Integer> processors = new HashMap<>();
        if (!(orElse(value("threads", "processors"), Map.of()) instanceof Map<?, ?> configured)) {
            throw NodeConfig.invalid("threads.processors: must be a map of thread names to CPU numbers");
        }
        for (Map.Entry<?, ?> entry : configured.entrySet()) {
            if (!(entry.getValue() instanceof Integer processor)) {
                throw NodeConfig.invalid("threads.processors: " + entry.getValue() + " is not a valid CPU number");
            }
            processors.put(String.valueOf(entry.getKey()), processor);
        }
        return processors;
    }

    private PlacementSettings placement(PlacementSettings defaults) {
        return new PlacementSettings(
                integer("cluster", "replicas", defaults.replicas()),
                integer("cluster", "replace-after-s", defaults.replaceAfterSeconds()),
                String.valueOf(orElse(value("node", "zone"), defaults.zone())),
                weight(defaults.weight()));
    }

    private double weight(double defaultWeight) {
        Object value = orElse(value("node", "weight"), defaultWeight);
        if (value instanceof Number number) {
            return number.doubleValue();
        }
        throw NodeConfig.invalid("node.weight: '" + value + "' is not a number");
    }

    private IndexSettings index(IndexSettings defaults) {
        return new IndexSettings(
                flag("index", "enabled", defaults.enabled()),
                integer("index", "min-rows", defaults.minRows()),
                integer("index", "builders", defaults.builders()),
                integer("payload-index", "max-automatic", defaults.maxAutomatic()));
    }

    private HttpSettings http() {
        HttpSettings defaults = HttpSettings.defaults();
        if (!(orElse(value("http", "allowed-hosts"), List.of()) instanceof List<?> hosts)) {
            throw NodeConfig.invalid("http.allowed-hosts: must be a list of host names");
        }
        if (!(orElse(value("http", "allowed-origins"), List.of()) instanceof List<?> origins)) {
            throw NodeConfig.invalid("http.allowed-origins: must be a list, such as [\"https://app.example.org\"]");
        }
        boolean isEnabled = flag("http", "enabled", defaults.enabled());
        Map<String, String> fallbacks = isEnabled ? variables : Map.of();
        return new HttpSettings(
                isEnabled,
                String.valueOf(orElse(value("http", "host"), defaults.host())),
                QdrantVariables.port(integer("http", "port", defaults.port()), QdrantVariables.HTTP_PORT, fallbacks),
                QdrantVariables.port(
                        integer("http", "grpc-port", defaults.grpcPort()), QdrantVariables.GRPC_PORT, fallbacks),
                flag("http", "plain-text", defaults.plainText()),
                hosts.stream().map(String::valueOf).toList(),
                origins.stream().map(String::valueOf).toList());
    }

    private BalanceSettings balance() {
        BalanceSettings defaults = BalanceSettings.defaults();
        return new BalanceSettings(
                flag("rebalance", "automatic", defaults.automatic()),
                integer("rebalance", "mib-per-s", defaults.mibPerSecond()),
                integer("consistency-check", "interval-s", defaults.consistencyCheckSeconds()));
    }

    private SecuritySettings security() {
        return new SecuritySettings(
                file("security", "keys-file"), ServerKey.from(variables), tls(), flag("security", "insecure", false));
    }

    private @Nullable TlsFiles tls() {
        Path ca = file("tls", "ca");
        Path certificate = file("tls", "certificate");
        Path key = file("tls", "key");
        if (ca == null && certificate == null && key == null) {
            return null;
        }
        if (ca == null || certificate == null || key == null) {
            throw NodeConfig.invalid(
                    "tls.certificate, tls.key and tls.ca must be set together; 'grape certs' creates them for development");
        }
        return new TlsFiles(ca, certificate, key);
    }

    private boolean flag(String section, String key, boolean defaultValue) {
        Object value = orElse(value(section, key), defaultValue);
        if (value instanceof Boolean flag) {
            return flag;
        }
        throw NodeConfig.invalid(section + "." + key + ": '" + value + "' is not true or false");
    }

    private @Nullable Path file(String section, String key) {
        Object path = value(section, key);
        return path == null ? null : resolve(section + "." + key, String.valueOf(path));
    }

    private Path resolve(String key, String path) {
        try {
            return baseDirectory.resolve(path);
        } catch (InvalidPathException ex) {
            throw NodeConfig.invalid(key + ": '" + path + "' is not a valid path (" + ex.getReason()
                    + "); characters beyond ASCII need a UTF-8 locale, such as LANG=C.UTF-8");
        }
    }

    private CheckpointSettings checkpoint(CheckpointSettings defaults) {
        return new CheckpointSettings(
                integer("checkpoint", "entries", defaults.entries()),
                integer("checkpoint", "interval-s", defaults.intervalSeconds()),
                integer("checkpoint", "trailing-entries", defaults.trailingEntries()),
                integer("checkpoint", "trailing-mib", defaults.trailingMib()),
                integer("checkpoint", "send-mib-per-s", defaults.sendMibPerSecond()));
    }

    private NodeLimits limits(NodeLimits defaults) {
        int dropRetentionSeconds = integer("limits", "drop-retention-s", (int) (defaults.dropRetentionMs() / 1000));
        NodeConfig.requireAtLeast("limits.drop-retention-s", dropRetentionSeconds, 0);
        try {
            return new NodeLimits(
                    defaults.maxMessageLength(),
                    limit("max-batch-points", defaults.maxBatchPoints()),
                    limit("max-k", defaults.maxK()),
                    defaults.maxPayloadLength(),
                    limit("max-sessions", defaults.maxSessions()),
                    limit("max-clients", defaults.maxClients()),
                    limit("max-collections", defaults.maxCollections()),
                    mebibytes("in-flight-mib", defaults.inFlightBytes()),
                    mebibytes("budget-mib", defaults.budgetBytes()),
                    mebibytes("node-budget-mib", defaults.nodeBudgetBytes()),
                    TimeUnit.SECONDS.toMillis(dropRetentionSeconds));
        } catch (IllegalArgumentException ex) {
            throw new GrapeException(ErrorCode.INVALID_CONFIGURATION, "limits: " + ex.getMessage(), ex);
        }
    }

    private int limit(String key, int defaultValue) {
        int value = integer("limits", key, defaultValue);
        NodeConfig.requireAtLeast("limits." + key, value, 1);
        return value;
    }

    private long mebibytes(String key, long defaultBytes) {
        return (long) limit(key, (int) (defaultBytes >> 20)) << 20;
    }

    private SyncPolicy syncPolicy() {
        String name = String.valueOf(orElse(value("sync", "policy"), "force"));
        for (SyncPolicy policy : SyncPolicy.values()) {
            if (policy.name().toLowerCase(Locale.ROOT).equals(name)) {
                return policy;
            }
        }
        throw NodeConfig.invalid("sync.policy: '" + name + "' is not one of force, async, none");
    }

    private List<MemberConfig> members(int nodeId, String defaultEndpoint) {
        Object configured = value("cluster", "members");
        if (configured == null) {
            return List.of(new MemberConfig(nodeId, defaultEndpoint));
        }
        if (!(configured instanceof List<?> list)) {
            throw NodeConfig.invalid("cluster.members: must be a list of {id, endpoint}, but is " + configured);
        }
        List<MemberConfig> members = new ArrayList<>();
        for (Object item : list) {
            if (!(item instanceof Map<?, ?> map)
                    || !(map.get("id") instanceof Integer id)
                    || !(map.get("endpoint") instanceof String endpoint)
                    || map.size() != (map.get("joining") instanceof Boolean ? 3 : 2)) {
                throw NodeConfig.invalid(
                        "cluster.members: each member must be {id: NUMBER, endpoint: \"host:port\"}, with "
                                + "joining: true if it was added after bootstrap, but found " + item);
            }
            members.add(new MemberConfig(id, endpoint, Boolean.TRUE.equals(map.get("joining"))));
        }
        return members;
    }

    private int integer(String section, String key, int defaultValue) {
        Object value = value(section, key);
        if (value == null) {
            return defaultValue;
        }
        if (value instanceof Integer number) {
            return number;
        }
        throw NodeConfig.invalid(
                section + "." + key + ": '" + value + "' is not an integer of at most " + Integer.MAX_VALUE);
    }

    private @Nullable Object value(String section, String key) {
        Map<String, @Nullable Object> values = root.get(section);
        return values == null ? null : values.get(key);
    }

    private static Object orElse(@Nullable Object value, Object defaultValue) {
        return value == null ? defaultValue : value;
    }
}
