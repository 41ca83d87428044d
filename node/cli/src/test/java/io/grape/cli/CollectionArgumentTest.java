package io.grape.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.node.EmbeddedGrape;
import io.grape.node.TestNode;
import io.grape.node.config.NodeConfig;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class CollectionArgumentTest {
    @TempDir
    private Path directory;

    private NodeConfig config;

    @Test
    void onlyPurgeTakesItsCollectionAsAPositionalArgument() {
        List<CommandLine> commands = tree(GrapeCli.allCommands())
                .filter(command -> command.getCommandSpec().findOption("--collection") != null)
                .filter(command -> !command.getCommandName().equals("purge"))
                .toList();

        assertThat(commands).hasSizeGreaterThan(20).allSatisfy(command -> {
            assertThat(command.getUsageMessage()).contains("-c=NAME");
            assertThat(command.getCommandSpec().positionalParameters())
                    .noneMatch(parameter -> parameter.paramLabel().equals("NAME"));
        });
    }

    @Test
    void collectionIsNamedByItsOptionAndChangesSurviveARestart() {
        config = TestNode.config(directory);
        try (var _ = EmbeddedGrape.start(config)) {
            run("collection create --dimension 1 --index genre=keyword -c films --metric dot");
            run("upsert -c films {'id':1,'vector':[1],'payload':{'genre':'noir'}}");
            run(ExitCode.USAGE, "collection count --json films");
            assertThat(run("collection facet -c films genre"))
                    .isEqualTo(run("collection facet genre --collection=films"))
                    .contains("noir");
            run("collection rename -c films reels");
            run("collection rename -c reels -- -cut");
            run("collection rename --collection=-cut films");
            assertThat(run("purge films")).isEqualTo(run("purge -c films"));
            run(ExitCode.USAGE, "purge films -c reels");
            run(ExitCode.USAGE, "purge");
        }
        try (var _ = EmbeddedGrape.start(config)) {
            run("upsert -c films {'id':77,'vector':[1]}");
            assertThat(run("collection changes -c films --limit 10")).contains("have been compacted", "77");
            assertThat(run(ExitCode.REJECTED, "collection changes -c films --from 1"))
                    .contains("COMPACTED");
        }
    }

    private static Stream<CommandLine> tree(CommandLine command) {
        return Stream.concat(
                Stream.of(command), command.getSubcommands().values().stream().flatMap(CollectionArgumentTest::tree));
    }

    private String run(String line) {
        return run(ExitCode.OK, line);
    }

    private String run(int exitCode, String line) {
        var text = new StringWriter();
        var writer = new PrintWriter(text, true);
        String[] arguments = line.replaceFirst("^(collection \\S+|\\S+)", "$1 -e " + config.endpoint())
                .replace('\'', '"')
                .split(" ");
        assertThat(GrapeCli.run(writer, writer, arguments))
                .as("%s: %s", line, text)
                .isEqualTo(exitCode);
        return text.toString();
    }
}
