package io.grape.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.node.EmbeddedGrape;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
class OlderDirectoryTest {
    private static final String[] REMEDY = {"format version 5", "grape backup create", "grape backup restore"};
    private static final List<String> COMMANDS = List.of(
            "serve --data DIR",
            "serve --data DIR --join localhost:1",
            "serve --data DIR --moved-from localhost:1",
            "cluster start --directory DIR/../..",
            "recover DIR --data DIR.recovered",
            "checkpoint verify DIR",
            "journal inspect DIR",
            "journal verify DIR/journal");

    /** The arguments are identity files that releases 0.2.0 and 0.3.0 wrote. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "format=5\nnode=0\ndisk=74062316296293271\nincarnation=2\nshards=16\ngroups=2\ncrc=3165324154\n",
                "format=5\nsecure=1\nnode=0\ndisk=260314772232986358\nincarnation=2\nshards=16\ngroups=2\ncrc=4143030303\n"
            })
    void everyEntryPointRefusesItAndModifiesNothing(String identity, @TempDir Path parent) throws IOException {
        Path data = parent.resolve("node-1/data");
        Path journal = Files.createDirectories(data.resolve("journal"));
        Path identityFile = Files.writeString(data.resolve("node.identity"), identity);

        assertThatThrownBy(() -> EmbeddedGrape.start(data)).hasMessageContainingAll(REMEDY);
        for (String command : COMMANDS) {
            StringWriter output = new StringWriter();
            PrintWriter writer = new PrintWriter(output, true);
            String[] words = Stream.of(command.split(" "))
                    .map(word -> word.replace("DIR", data.toString()))
                    .toArray(String[]::new);
            assertThat(GrapeCli.run(writer, writer, words))
                    .as("%s: %s", command, output)
                    .isEqualTo(ExitCode.CONFIGURATION);
            assertThat(output.toString()).as(command).contains(REMEDY);
        }

        try (Stream<Path> files = Files.walk(parent)) {
            assertThat(files).containsExactlyInAnyOrder(parent, data.getParent(), data, journal, identityFile);
        }
        assertThat(identityFile).content().isEqualTo(identity);
    }
}
