package io.grape.node.config;

import io.grape.cluster.MemberConfig;
import io.grape.common.config.SettingValue;
import io.grape.common.config.Settings;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Converts between the values of settings and those of the YAML library. */
final class YamlValues {
    private static final String MEMBERS = "cluster.members";
    private static final String GROUPS = "cluster.groups";

    private YamlValues() {}

    /** Returns the value of a setting as YAML data, or null if it is unset. */
    static @Nullable Object toYaml(SettingValue setting) {
        return switch (setting.value()) {
            case null -> null;
            case Integer groups
            when setting.key().equals(GROUPS) && groups == GroupSettings.ONE_PER_NODE ->
                GroupSettings.ONE_PER_NODE_NAME;
            case List<?> members
            when setting.key().equals(MEMBERS) ->
                members(members.stream().map(MemberConfig.class::cast).toList());
            case List<?> models
            when setting.key().equals(EmbeddingModels.KEY) ->
                models.stream()
                        .map(model -> EmbeddingModels.toYaml((Record) model))
                        .toList();
            case Long scaled -> setting.inConfiguredUnit(scaled);
            case Enum<?> constant -> Settings.spelling(constant);
            case Path path -> path.toString();
            case Map<?, ?> map -> new TreeMap<>(map);
            case Object plain -> plain;
        };
    }

    static List<Map<String, Object>> members(List<MemberConfig> members) {
        return members.stream()
                .map(member -> {
                    Map<String, Object> fields = new LinkedHashMap<>();
                    fields.put("id", member.nodeId());
                    fields.put("endpoint", member.endpoint());
                    if (member.joining()) {
                        fields.put("joining", true);
                    }
                    return fields;
                })
                .toList();
    }

    /**
     * Converts YAML data to the type of a setting, and checks its range.
     *
     * @param baseDirectory directory against which a relative path is resolved
     */
    static Object fromYaml(SettingValue setting, Object yaml, Path baseDirectory) {
        Class<?> type = setting.type();
        if (setting.key().equals(MEMBERS)) {
            return parseMembers(yaml);
        } else if (setting.key().equals(EmbeddingModels.KEY)) {
            return EmbeddingModels.fromYaml(yaml, baseDirectory);
        } else if (setting.key().equals(GROUPS) && yaml.equals(GroupSettings.ONE_PER_NODE_NAME)) {
            return GroupSettings.ONE_PER_NODE;
        } else if (type == int.class) {
            return parseInteger(setting, yaml);
        } else if (type == long.class) {
            return parseInteger(setting, yaml) * setting.setting().scale();
        } else if (type == double.class) {
            return expect(setting, yaml, Number.class, "a number").doubleValue();
        } else if (type == boolean.class) {
            // The parser follows YAML's JSON schema, in which True and FALSE are texts.
            Object value = yaml.toString().matches("(?i)true|false") ? Boolean.valueOf(yaml.toString()) : yaml;
            return expect(setting, value, Boolean.class, "true or false");
        } else if (type == Path.class) {
            return resolve(baseDirectory, setting.key(), yaml.toString());
        } else if (type == List.class) {
            return parseStrings(setting, yaml);
        } else if (type == Map.class) {
            return parseProcessors(yaml);
        }
        return type.isEnum() ? parseEnum(setting, yaml.toString()) : yaml.toString();
    }

    private static <T> T expect(SettingValue setting, Object yaml, Class<T> type, String expected) {
        if (!type.isInstance(yaml)) {
            throw NodeConfig.invalid(setting.key() + ": '" + yaml + "' is not " + expected);
        }
        return type.cast(yaml);
    }

    private static int parseInteger(SettingValue setting, Object yaml) {
        int value = expect(setting, yaml, Integer.class, "an integer of at most " + Integer.MAX_VALUE);
        setting.checkRange(value);
        return value;
    }

    private static Object parseEnum(SettingValue setting, String name) {
        List<String> spellings = Settings.spellings(setting.type());
        int ordinal = spellings.indexOf(name.toLowerCase(Locale.ROOT));
        if (ordinal < 0) {
            throw NodeConfig.invalid(setting.key() + ": '" + name + "' is not one of " + String.join(", ", spellings));
        }
        return setting.type().getEnumConstants()[ordinal];
    }

    private static List<String> parseStrings(SettingValue setting, Object yaml) {
        if (!(yaml instanceof List<?> items)) {
            throw NodeConfig.invalid(
                    setting.key() + ": must be a " + setting.setting().syntax());
        }
        return items.stream().map(String::valueOf).toList();
    }

    private static Map<String, Integer> parseProcessors(Object yaml) {
        Map<String, Integer> processors = new HashMap<>();
        if (!(yaml instanceof Map<?, ?> configured)) {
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

    private static List<MemberConfig> parseMembers(Object configured) {
        if (!(configured instanceof List<?> list)) {
            throw NodeConfig.invalid("cluster.members: must be a list of {id, endpoint}, but is " + configured);
        }
        List<MemberConfig> members = new ArrayList<>();
        for (Object item : list) {
            if (!(item instanceof Map<?, ?> map)
                    || !(map.get("id") instanceof Integer id)
                    || !(map.get("endpoint") instanceof String endpoint)
                    || map.size() != (String.valueOf(map.get("joining")).matches("(?i)true|false") ? 3 : 2)) {
                throw NodeConfig.invalid(
                        "cluster.members: each member must be {id: NUMBER, endpoint: \"host:port\"}, with "
                                + "joining: true if it was added after bootstrap, but found " + item);
            }
            members.add(new MemberConfig(id, endpoint, Boolean.parseBoolean(String.valueOf(map.get("joining")))));
        }
        return members;
    }

    static Path resolve(Path baseDirectory, String key, String path) {
        try {
            boolean isInHome = path.equals("~") || path.startsWith("~/");
            String home = System.getenv().getOrDefault("HOME", System.getProperty("user.home"));
            return baseDirectory.resolve(isInHome ? home + path.substring(1) : path);
        } catch (InvalidPathException ex) {
            throw NodeConfig.invalid(key + ": '" + path + "' is not a valid path (" + ex.getReason()
                    + "); characters beyond ASCII need a UTF-8 locale, such as LANG=C.UTF-8");
        }
    }
}
