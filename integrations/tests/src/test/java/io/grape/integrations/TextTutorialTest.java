package io.grape.integrations;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.cli.GrapeCli;
import io.grape.cli.demo.cluster.ClusterSpec;
import io.grape.cli.demo.cluster.LocalCluster;
import io.grape.platform.JavaCommand;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the last part of docs/tutorial.md with the real all-MiniLM-L6-v2 and a URL, and compares the output. */
class TextTutorialTest {
    private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();
    private static final String PYTHON =
            ROOT.resolve("integrations/target/venv/bin/python").toString();
    private static final List<String> GRAPE =
            JavaCommand.of(GrapeCli.class.getName(), List.of("-Xmx256m", "-XX:TieredStopAtLevel=1"));
    private static final Pattern EXAMPLE =
            Pattern.compile("```(sh|python)\n([^`]*)```\n\n```(?:text|json)\n([^`]*)```");

    @Test
    void tutorialGoesFromAFileOfTextToAHybridSearch(@TempDir Path directory) throws Exception {
        String tutorial = Files.readString(ROOT.resolve("docs/tutorial.md"));
        String page = tutorial.substring(tutorial.indexOf("\n## Search your own text\n"));
        Process model = new ProcessBuilder(PYTHON, ROOT + "/integrations/examples/text/embedding_server.py", "0")
                .redirectError(Path.of("target/embedding-server.log").toFile())
                .start();
        try {
            String url = model.inputReader().readLine();
            assertThat(url).as("see target/embedding-server.log").startsWith("http://");
            String variable = page.lines()
                    .filter(line -> line.startsWith("export "))
                    .findFirst()
                    .orElseThrow()
                    .replaceAll("^export |'", "")
                    .replace("http://127.0.0.1:8080/v1", url);
            List<String> program = new ArrayList<>(List.of("env", variable));
            program.addAll(GRAPE);
            try (LocalCluster cluster = LocalCluster.create(new ClusterSpec(1, directory, program, "force"), false)) {
                cluster.startAll();
                cluster.awaitGateways(Duration.ofMinutes(3));
                List<MatchResult> examples = EXAMPLE.matcher(page.replace(
                                "localhost:6333", cluster.httpUrl(1).replace("http://", "")))
                        .results()
                        .toList();
                assertThat(examples).hasSize(5);
                for (MatchResult example : examples) {
                    run(example, cluster);
                }
            }
        } finally {
            model.destroyForcibly();
        }
    }

    @Test
    void guideTurnsAFolderOfTextsIntoATable(@TempDir Path directory) throws Exception {
        String guide = Files.readString(ROOT.resolve("docs/how-to/ingest.md"));
        String code = guide.split("### Import text files", -1)[1].split("```(python)?", -1)[1];
        Path notes = Files.createDirectory(directory.resolve("notes"));
        Files.writeString(notes.resolve("a.md"), "Prune in winter,\n\"early\".\n\n\n\nTie the canes.\n");
        Files.writeString(notes.resolve("b.txt"), "12,5");

        Programs.run(Map.of(), "env", "-C", directory.toString(), PYTHON, "-c", code);

        List<String> ingest = new ArrayList<>(GRAPE);
        ingest.addAll(List.of(
                "ingest",
                directory + "/notes.csv",
                "-e",
                ProcessCluster.shared(1).address(1)));
        ingest.addAll(List.of("-c", "paragraphs", "--create", "--text-column", "text", "--model", "bm25"));
        assertThat(Programs.run(Map.of(), ingest.toArray(String[]::new)))
                .contains("3 inserted, 0 replaced, 0 rejected");
    }

    private static void run(MatchResult example, LocalCluster cluster) throws Exception {
        String code = example.group(2);
        String shown = Stream.of(example.group(3).replaceAll("\\s", "").split("\\.\\.\\.", -1))
                .map(Pattern::quote)
                .collect(Collectors.joining(".*"));
        List<List<String>> commands;
        if (example.group(1).equals("python")) {
            String grpc = "prefer_grpc=True, grpc_port="
                    + URI.create(cluster.grpcUrl(1)).getPort() + ", cloud_inference";
            commands =
                    List.of(List.of(PYTHON, "-c", code), List.of(PYTHON, "-c", code.replace("cloud_inference", grpc)));
        } else {
            String grape = "grape() { '" + String.join("' '", GRAPE) + "' \"$@\" -e " + cluster.httpUrl(1) + "; }\n";
            String script = code.replace("./grape", "grape")
                    .replace("curl", "curl -sS")
                    .replace("integrations/", ROOT + "/integrations/");
            commands = List.of(List.of("sh", "-ec", grape + script));
        }
        for (List<String> command : commands) {
            String output = Programs.run(Map.of(), command.toArray(String[]::new));
            assertThat(output.replaceAll("(?m)^WARNING: .*|\\s", "")).as(code).matches(shown);
        }
    }
}
