package io.grape.node.config;

import io.grape.cluster.MemberConfig;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.common.config.SettingValue;
import io.grape.common.config.Settings;
import io.grape.model.NameSuggester;
import io.grape.platform.file.IoErrors;
import io.grape.raft.journal.SyncPolicy;
import io.grape.server.security.ServerKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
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
 * <p>Each key is declared by a {@link io.grape.common.config.Setting}, and listed in docs/reference/configuration.md.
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
        return load(file, DEFAULT_ENDPOINT, environment);
    }

    /** Like {@link #load(Path, Map)}, with the UDP {@code host:port} of a node whose configuration lists no members. */
    public static NodeConfig load(Path file, String endpoint, Map<String, String> environment) {
        Path directory = file.toAbsolutePath().resolveSibling("");
        String yaml = readFile(file);
        Map<String, String> overrides = new HashMap<>(environment);
        Object ca = sections(yaml, Map.of()).getOrDefault("tls", Map.of()).get("ca");
        Path caOfFile = ca == null ? null : YamlValues.resolve(directory, "tls.ca", ca.toString());
        if (caOfFile != null && Files.exists(caOfFile) && !environment.containsKey("GRAPE_TLS_CERTIFICATE")) {
            requireSameCa(caOfFile, overrides.remove("GRAPE_TLS_CA"));
        }
        return new NodeConfigFile(sections(yaml, overrides), directory, environment).build(endpoint);
    }

    /** {@code GRAPE_TLS_CA} is also the default of {@code --tls-ca}, so a shell may have it for another cluster. */
    private static void requireSameCa(Path ofFile, @Nullable String variable) {
        if (variable != null
                && !(Files.exists(Path.of(variable))
                        && readFile(Path.of(variable)).equals(readFile(ofFile)))) {
            throw NodeConfig.invalid("GRAPE_TLS_CA names " + variable + ", which is not a copy of tls.ca, " + ofFile
                    + "; unset the variable if it is meant for commands, or else remove tls.ca from the file");
        }
    }

    /**
     * Checks that a configuration leaves unset the keys that a cluster assigns to a joining node.
     *
     * @param file the configuration file, or null if there is none
     */
    public static void checkJoinable(@Nullable Path file, Map<String, String> environment) {
        JoinedConfig.merge(sections(file == null ? "{}" : readFile(file), environment), Map.of());
    }

    static String readFile(Path file) {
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
                sections.computeIfAbsent(name, _ -> new HashMap<>()).put(SettingValue.TOP_LEVEL, section.getValue());
                continue;
            }
            // A section is null if all of its keys are commented out.
            if (!(Objects.requireNonNullElse(section.getValue(), Map.of()) instanceof Map<?, ?> values)) {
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
        Map<String, SettingValue> byVariable = new HashMap<>();
        ConfigKeys.ALL.forEach(key -> byVariable.put(ConfigKeys.variable(key.key()), key));
        for (Map.Entry<String, String> variable : environment.entrySet()) {
            String name = variable.getKey();
            SettingValue key = byVariable.get(name);
            if (key != null) {
                Object value = parseYaml(variable.getValue(), name);
                sections.computeIfAbsent(key.section(), _ -> new HashMap<>()).put(key.name(), value);
            } else if (ConfigKeys.sections().stream()
                    .anyMatch(section -> name.startsWith(ConfigKeys.variable(section + ".")))) {
                throw NodeConfig.invalid(name + ": unknown variable; did you mean "
                        + NameSuggester.closest(name, byVariable.keySet()) + "?");
            }
        }
    }

    private NodeConfig build(String defaultEndpoint) {
        if (value("data", "directory") == null) {
            QdrantVariables.checkDefaultDirectory(variables);
            // The default depends on the node id, which the configuration of a joined node changes below.
            put("data", "directory", "grape-data-" + read(ConfigKeys.get("node.id")));
        }
        Path directory = (Path) Objects.requireNonNull(read(ConfigKeys.get("data.directory")));
        PythonDirectory.addSettings(directory, baseDirectory, root);
        if (JoinedConfig.exists(directory)) {
            JoinedConfig.merge(root, sections(readFile(directory.resolve(JoinedConfig.FILE)), Map.of()));
        }
        if (value("cluster", "members") == null) {
            int nodeId = (Integer) Objects.requireNonNull(read(ConfigKeys.get("node.id")));
            put("cluster", "members", YamlValues.members(List.of(new MemberConfig(nodeId, defaultEndpoint))));
        }
        if (!Boolean.FALSE.equals(value("http", "enabled"))) {
            put("http", "port", QdrantVariables.port(value("http", "port"), QdrantVariables.HTTP_PORT, variables));
            put(
                    "http",
                    "grpc-port",
                    QdrantVariables.port(value("http", "grpc-port"), QdrantVariables.GRPC_PORT, variables));
        }
        ServerKey key = ServerKey.from(variables);
        if (key == null && value("security", "keys-file") == null) {
            key = PythonDirectory.key(directory);
        }
        NodeConfig config = Settings.replace(NodeConfig.class, ConfigKeys.defaults(key), this::read);
        OperationSettings operation = config.operation();
        QdrantVariables.checkTls(operation, variables);
        requireEffect(config, "cluster.initial-groups", !config.groups().isFixed(), "cluster.groups is not 0");
        requireEffect(config, "http.", operation.http().enabled(), "http.enabled is false");
        requireEffect(config, "http.plain-text", operation.security().tls() != null, "tls.certificate is not set");
        requireEffect(config, "http.certificate", !operation.http().plainText(), "http.plain-text is true");
        if (!config.aeron().plainTextPeers()
                && config.members().size() > 1
                && operation.security().tls() == null) {
            throw NodeConfig.invalid("aeron.plain-text-peers: a member of a cluster without TLS needs true");
        }
        requireEffect(config, "index.", config.index().enabled(), "index.enabled is false");
        requireEffect(config, "sync.interval-ms", config.syncPolicy() == SyncPolicy.ASYNC, "sync.policy is not async");

        return config;
    }

    /** Rejects the keys of a disabled feature. Default values pass, so that a printed configuration can be loaded. */
    private static void requireEffect(NodeConfig config, String keyPrefix, boolean hasEffect, String reason) {
        if (hasEffect) {
            return;
        }
        for (SettingValue setting : Settings.of(config)) {
            if (setting.key().startsWith(keyPrefix)
                    && !setting.name().equals("enabled")
                    && !Objects.equals(
                            setting.value(), ConfigKeys.get(setting.key()).value())) {
                throw NodeConfig.invalid(setting.key() + ": " + YamlValues.toYaml(setting) + " has no effect because "
                        + reason + "; remove the key or change that setting");
            }
        }
    }

    /** Returns the configured value of a setting, or else the default that it has now. */
    private @Nullable Object read(SettingValue setting) {
        Object yaml = value(setting.section(), setting.name());
        return yaml == null ? setting.value() : YamlValues.fromYaml(setting, yaml, baseDirectory);
    }

    private void put(String section, String key, @Nullable Object value) {
        root.computeIfAbsent(section, _ -> new HashMap<>()).put(key, value);
    }

    private @Nullable Object value(String section, String key) {
        Map<String, @Nullable Object> values = root.get(section);
        return values == null ? null : values.get(key);
    }
}
