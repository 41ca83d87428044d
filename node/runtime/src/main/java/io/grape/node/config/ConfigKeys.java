package io.grape.node.config;

import io.grape.common.config.SettingValue;
import io.grape.common.config.Settings;
import io.grape.server.security.ServerKey;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The keys that {@link NodeConfig} and the records in it declare. The parser rejects any other key. */
public final class ConfigKeys {
    /** All keys, with the defaults of a configuration file. */
    public static final List<SettingValue> ALL = Settings.of(defaults(null));

    private ConfigKeys() {}

    /** Returns the defaults of a configuration file. The parser computes the members and the data directory itself. */
    static NodeConfig defaults(@Nullable ServerKey serverKey) {
        return NodeConfig.single(Path.of(""), NodeConfig.DEFAULT_PORT)
                .withOperation(OperationSettings.defaults(serverKey));
    }

    /** Returns the environment variable that overrides a key, for example {@code GRAPE_RAFT_HEARTBEAT_MS}. */
    public static String variable(String key) {
        return "GRAPE_" + key.toUpperCase(Locale.ROOT).replace('-', '_').replace('.', '_');
    }

    static SettingValue get(String key) {
        return ALL.stream()
                .filter(setting -> setting.key().equals(key))
                .findAny()
                .orElseThrow();
    }

    /** Returns the names of the sections. */
    static Set<String> sections() {
        return ALL.stream().map(SettingValue::section).collect(Collectors.toCollection(LinkedHashSet::new));
    }

    /** Returns whether a section is a single value rather than a map of keys. */
    static boolean isValue(String section) {
        return names(section).contains(SettingValue.TOP_LEVEL);
    }

    /** Returns the key names in a section, or an empty set for an unknown section. */
    static Set<String> names(String section) {
        return ALL.stream()
                .filter(key -> key.section().equals(section))
                .map(SettingValue::name)
                .collect(Collectors.toCollection(LinkedHashSet::new));
    }
}
