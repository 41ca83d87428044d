package io.grape.node.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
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
        StringBuilder table = new StringBuilder("| Key | Default | Type or unit | Description |\n|---|---|---|---|\n");
        for (ConfigKey key : ConfigKeys.ALL) {
            Object value = key.value().apply(defaults);
            table.append("| `%s` | %s | %s | %s |\n"
                    .formatted(
                            key.fullName(),
                            value == null ? "none" : "`" + ConfigPrinter.formatValue(value) + "`",
                            key.type(),
                            key.description()));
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
