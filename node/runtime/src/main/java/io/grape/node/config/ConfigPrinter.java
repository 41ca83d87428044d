package io.grape.node.config;

import io.grape.common.config.SettingValue;
import io.grape.common.config.Settings;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.Dump;
import org.snakeyaml.engine.v2.api.DumpSettings;
import org.snakeyaml.engine.v2.common.FlowStyle;

/** Formats a configuration as YAML that can be parsed again, with each key's description as a comment. */
public final class ConfigPrinter {
    private static final Dump DUMP = new Dump(DumpSettings.builder()
            .setDefaultFlowStyle(FlowStyle.FLOW)
            .setWidth(1_000)
            .build());

    private ConfigPrinter() {}

    /** Returns all keys and their values. Unset keys are commented out. */
    public static String print(NodeConfig config) {
        StringBuilder out = new StringBuilder();
        List<SettingValue> settings = Settings.of(config);
        for (String section : ConfigKeys.sections()) {
            boolean isValue = ConfigKeys.isValue(section);
            String indent = isValue ? "" : "  ";
            out.append(isValue ? "" : section + ":\n");
            for (SettingValue key : settings) {
                if (key.section().equals(section)) {
                    Object value = YamlValues.toYaml(key);
                    out.append(indent)
                            .append("# ")
                            .append(key.setting().description())
                            .append(" (")
                            .append(syntax(key))
                            .append(key.range().isEmpty() ? "" : ", " + key.range())
                            .append(")\n");
                    out.append(indent)
                            .append(value == null ? "# " : "")
                            .append(isValue ? section : key.name())
                            .append(':');
                    out.append(value == null ? "" : " " + formatValue(value)).append('\n');
                }
            }
        }
        return out.toString();
    }

    /** Describes the type or the unit of a setting. */
    static String syntax(SettingValue setting) {
        Class<?> type = setting.type();
        if (!setting.setting().syntax().isEmpty()) {
            return setting.setting().syntax();
        } else if (type.isEnum()) {
            List<String> names = Settings.spellings(type);
            return String.join(", ", names.subList(0, names.size() - 1)) + " or " + names.getLast();
        } else if (type == boolean.class) {
            return "true or false";
        } else if (type == Path.class) {
            return "path, relative to the configuration file";
        }
        String key = setting.key();
        return switch (key.substring(key.lastIndexOf('-') + 1)) {
            case "s" -> key.endsWith("mib-per-s") ? "MiB/s" : "s";
            case "ms" -> "ms";
            case "mib" -> "MiB";
            case "percent" -> "%";
            default -> "integer";
        };
    }

    /** Returns a value as YAML on one line. */
    public static String formatValue(@Nullable Object value) {
        String dumped = value == null ? "" : DUMP.dumpToString(value);
        return String.join(
                " ", Arrays.stream(dumped.split("\\R")).map(String::strip).toList());
    }
}
