package io.grape.benchmarks.gates;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that references to documentation point to existing files and headings. */
@Tag("extended")
class DocsLinksTest {
    private static final Pattern RELATIVE_LINK = Pattern.compile("]\\((?![a-z]+:)([^)\\s]+)\\)");
    private static final Pattern CITED_PAGE = Pattern.compile("(?<!\\w/)\\b(docs/[\\w/-]+\\.md(?:#[\\w-]+)?)");
    private static final Pattern RUNBOOK = Pattern.compile("new Runbook\\(\\s*\"(.+?)\",\\s*\"#+ (.+?)\"");
    private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.+)$");

    private final Repository repository = Repository.find();

    @Test
    void relativeLinksInMarkdownResolve() throws IOException {
        List<Path> targets = new ArrayList<>();
        for (Path page : files(".md")) {
            for (String link : find(RELATIVE_LINK, page)) {
                targets.add(page.resolveSibling(link.startsWith("#") ? page.getFileName() + link : link));
                assertExists(targets.getLast(), page);
            }
        }
        assertThat(targets).isNotEmpty();
    }

    @Test
    void pagesCitedInSourcesExist() throws IOException {
        List<Path> targets = new ArrayList<>();
        for (Path file : files("")) {
            for (String page : find(CITED_PAGE, file)) {
                targets.add(repository.root().resolve(page));
                assertExists(targets.getLast(), file);
            }
        }
        assertThat(targets).isNotEmpty();
    }

    @Test
    void everyAlertLinksToARunbookThatATestExecutes() throws IOException {
        List<String> executed = new ArrayList<>();
        for (Path test : files("RunbookTest.java")) {
            RUNBOOK.matcher(Files.readString(test))
                    .results()
                    .forEach(use -> executed.add(use.group(1) + "#" + anchor(use.group(2))));
        }
        Path file = repository.root().resolve("deploy/prometheus/alerts.yaml");
        assertThat(Stream.of(Files.readString(file).split("- alert: ", -1)).skip(1))
                .isNotEmpty()
                .allSatisfy(alert -> {
                    var link = Pattern.compile("runbook: (\\S+#\\S+)").matcher(alert);
                    assertThat(link.find()).as("has a runbook").isTrue();
                    assertExists(repository.root().resolve(link.group(1)), file);
                    assertThat(link.group(1).replace("docs/how-to/", "")).isIn(executed);
                });
    }

    private static void assertExists(Path target, Path source) throws IOException {
        String[] nameAndAnchor = target.getFileName().toString().split("#", 2);
        Path file = target.resolveSibling(nameAndAnchor[0]);
        assertThat(file).as("reference in %s", source).exists();
        if (nameAndAnchor.length == 2) {
            assertThat(find(HEADING, file).stream().map(DocsLinksTest::anchor))
                    .as("headings of %s, referenced in %s", file, source)
                    .contains(nameAndAnchor[1]);
        }
    }

    /** Returns the anchor that GitHub generates for a heading. */
    private static String anchor(String heading) {
        return heading.toLowerCase(Locale.ROOT).replaceAll("[^\\w -]", "").replace(' ', '-');
    }

    private static List<String> find(Pattern pattern, Path file) throws IOException {
        // Latin-1 accepts any byte sequence, including binary test resources.
        String text = Files.readString(file, StandardCharsets.ISO_8859_1);
        return pattern.matcher(text).results().map(match -> match.group(1)).toList();
    }

    private List<Path> files(String suffix) throws IOException {
        Path root = repository.root();
        List<Path> files = new ArrayList<>(Repository.files(root.resolve("data"), ".md"));
        try (Stream<Path> topLevel = Files.list(root)) {
            topLevel.filter(file -> file.toString().endsWith(".md")).forEach(files::add);
        }
        for (String directory : List.of("bin", "deploy", "docs")) {
            files.addAll(Repository.files(root.resolve(directory), suffix));
        }
        for (String module : repository.modules()) {
            files.addAll(Repository.files(root.resolve(module).resolve("src"), suffix));
        }
        return files.stream().filter(Files::isRegularFile).toList();
    }
}
