package io.grape.node.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.common.config.Setting.OnJoin;
import io.grape.common.config.SettingValue;
import io.grape.common.config.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;

/**
 * Checks the key table in docs/reference/configuration.md. Run with {@code -Dgrape.docs.write=true} to regenerate it.
 */
class ConfigurationPageTest {
    private static final Path PAGE = Path.of("../../docs/reference/configuration.md");
    private static final String BEGIN = "<!-- begin: written by ConfigurationPageTest -->\n";
    private static final String END = "<!-- end -->\n";

    @Test
    void pageListsEveryKeyWithItsDefault() throws IOException {
        NodeConfig defaults = NodeConfigFile.parse("{}", Path.of(""));
        StringBuilder table = new StringBuilder(
                "| Key | Default | Type or unit | Range | On join | Description |\n|---|---|---|---|---|---|\n");
        List<String> sections = List.copyOf(ConfigKeys.sections());
        List<SettingValue> settings = new ArrayList<>(Settings.of(defaults));
        settings.sort(Comparator.comparingInt(setting -> sections.indexOf(setting.section())));
        for (SettingValue setting : settings) {
            Object value = YamlValues.toYaml(setting);
            OnJoin onJoin = setting.setting().onJoin();
            table.append("| `%s` | %s | %s | %s | %s | %s |\n"
                    .formatted(
                            setting.key(),
                            value == null ? "none" : "`" + ConfigPrinter.formatValue(value) + "`",
                            ConfigPrinter.syntax(setting),
                            setting.range(),
                            onJoin == OnJoin.OWN ? "" : onJoin.name().toLowerCase(Locale.ROOT),
                            setting.setting().description()));
        }
        String page = Files.readString(PAGE);
        int from = page.indexOf(BEGIN) + BEGIN.length();
        int to = page.indexOf(END);
        if (Boolean.getBoolean("grape.docs.write")) {
            Files.writeString(PAGE, page.substring(0, from) + table + page.substring(to));
        } else {
            assertThat(page.substring(from, to)).isEqualTo(table.toString());
        }
    }
}
