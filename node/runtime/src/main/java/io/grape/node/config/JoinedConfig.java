package io.grape.node.config;

import io.grape.cluster.MemberConfig;
import io.grape.common.config.Setting.OnJoin;
import io.grape.common.config.SettingValue;
import io.grape.common.config.Settings;
import io.grape.platform.file.DurableFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The configuration that a cluster gives to a joining node, kept as {@code cluster.yaml} in the node's data directory.
 * It has the syntax of a configuration file, and supplies the keys that the node's own configuration leaves unset.
 */
public final class JoinedConfig {
    static final String FILE = "cluster.yaml";

    private JoinedConfig() {}

    /** Returns the YAML for a node that joins through the node configured by {@code leader}. */
    public static String format(NodeConfig leader, int nodeId, List<MemberConfig> members) {
        Map<String, @Nullable Object> cluster = new TreeMap<>();
        Map<String, Map<String, @Nullable Object>> sections = new TreeMap<>(Map.of("cluster", cluster));
        for (SettingValue setting : Settings.of(leader)) {
            if (setting.setting().onJoin() != OnJoin.OWN && !setting.key().equals("node.id")) {
                sections.computeIfAbsent(setting.section(), _ -> new TreeMap<>())
                        .put(setting.name(), YamlValues.toYaml(setting));
            }
        }
        cluster.put("members", YamlValues.members(members));
        if (!leader.groups().isFixed()) {
            // The default depends on cluster.replicas, which may differ from its value at bootstrap.
            cluster.put("initial-groups", leader.groupCount());
        }
        return "node: {id: " + nodeId + "}\n" + toYaml(sections);
    }

    private static String toYaml(Map<String, Map<String, @Nullable Object>> sections) {
        StringBuilder yaml = new StringBuilder();
        sections.forEach((name, keys) -> yaml.append(name)
                .append(": ")
                .append(ConfigPrinter.formatValue(keys))
                .append('\n'));
        return yaml.toString();
    }

    /** Returns whether the data directory belongs to a node that has joined a cluster. */
    public static boolean exists(Path dataDirectory) {
        return Files.exists(dataDirectory.resolve(FILE));
    }

    /** Durably saves the output of {@link #format} in an existing data directory. */
    public static void save(Path dataDirectory, String yaml) throws IOException {
        DurableFile.replace(dataDirectory, FILE, StandardCharsets.UTF_8.encode(yaml));
    }

    /** Durably changes a member's endpoint in the saved configuration. */
    public static void changeEndpoint(Path dataDirectory, String from, String to) throws IOException {
        var sections = new TreeMap<>(NodeConfigFile.sections(Files.readString(dataDirectory.resolve(FILE)), Map.of()));
        // The file may still list a node at the new endpoint that has since moved or been removed.
        Map<String, String> replacements = Map.of(from, to, to, "");
        List<MemberConfig> members = NodeConfigFile.single(dataDirectory, from, Map.of()).members().stream()
                .map(member -> new MemberConfig(
                        member.nodeId(),
                        replacements.getOrDefault(member.endpoint(), member.endpoint()),
                        member.joining()))
                .toList();
        sections.computeIfAbsent("cluster", _ -> new HashMap<>()).put("members", YamlValues.members(members));
        save(dataDirectory, toYaml(sections));
    }

    /** Adds the received keys to the node's own, which take precedence but must not contradict an assigned key. */
    static void merge(
            Map<String, Map<String, @Nullable Object>> own, Map<String, Map<String, @Nullable Object>> received) {
        for (SettingValue key : ConfigKeys.ALL) {
            Map<String, @Nullable Object> section = own.computeIfAbsent(key.section(), _ -> new HashMap<>());
            Object value = received.getOrDefault(key.section(), new HashMap<>()).get(key.name());
            Object ownValue = section.putIfAbsent(key.name(), value);
            if (ownValue != null && !ownValue.equals(value) && key.setting().onJoin() == OnJoin.ASSIGNED) {
                throw NodeConfig.invalid(key.key() + ": " + ownValue
                        + " cannot be used, because the cluster assigns this key to a node that joins; remove the key");
            }
        }
    }
}
