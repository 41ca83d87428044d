package io.grape.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.module.ModuleDescriptor;
import java.lang.module.ModuleFinder;
import java.lang.module.ModuleReference;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Unpacks the release archive into a read-only path with a space in it, and runs it through a symbolic link. */
@Tag("extended")
class DistributionIT {
    private static final String VERSION = System.getProperty("grape.version");
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    @TempDir
    private static Path directory;

    private static Path installation;

    @BeforeAll
    static void install() throws Exception {
        Path archive = Path.of("target", "grape-" + VERSION + ".tar.gz").toAbsolutePath();
        installation = Files.createDirectory(directory.resolve("my programs")).resolve("grape-" + VERSION);
        run("tar", "-xzf", archive.toString(), "-C", "my programs");
        run("chmod", "-R", "a-w", "my programs");
        Files.createSymbolicLink(directory.resolve("grape"), directory.relativize(installation.resolve("bin/grape")));
    }

    @AfterAll
    static void allowCleanup() throws Exception {
        run("chmod", "-R", "u+w", "my programs");
    }

    @Test
    @Tag("slow")
    void demoRunsWithoutWritingToTheInstallation() throws Exception {
        List<String> before = fileNames(installation);

        assertThat(run("./grape", "demo", "--no-prompt")).contains("queen");

        assertThat(fileNames(installation)).isEqualTo(before);
    }

    @Test
    void reportsItsVersion() throws Exception {
        assertThat(run("./grape", "--version")).contains(VERSION);
    }

    @Test
    void exampleConfigurationIsValid() throws Exception {
        String example = installation.resolve("conf/grape.yaml").toString();

        assertThat(run("./grape", "serve", "--config", example, "--print-config"))
                .contains("localhost:9410");
    }

    @Test
    void containsNoDevelopmentCode() throws IOException {
        assertThat(fileNames(installation.resolve("lib")))
                .contains("grape-cli-" + VERSION + ".jar")
                .noneMatch(name -> name.matches(".*(simulation|benchmarks|junit|-tests).*"));
    }

    @Test
    void containsNoUnusedLibraries() throws IOException {
        assertThat(fileNames(installation.resolve("lib")))
                .noneMatch(name -> name.matches(".*(jna-|jnr-|common-protos|java-util|otel|error_prone|jsr305).*"));
    }

    @Test
    void modulesAreNamedAfterTheirRootPackages() throws IOException {
        Path lib = installation.resolve("lib");
        Path[] jars = fileNames(lib).stream()
                .filter(name -> name.startsWith("grape-"))
                .map(lib::resolve)
                .toArray(Path[]::new);
        List<ModuleDescriptor> modules = ModuleFinder.of(jars).findAll().stream()
                .map(ModuleReference::descriptor)
                .toList();

        assertThat(modules).hasSize(jars.length);
        for (ModuleDescriptor module : modules) {
            assertThat(module.packages())
                    // Chronicle generates a class of grape-vectors into its own package.
                    .filteredOn(name -> !name.equals("net.openhft.chronicle.hash"))
                    .isNotEmpty()
                    .allMatch(name -> name.startsWith(module.name()));
        }
    }

    @Test
    void listsTheLicenceOfEveryLibrary() throws IOException {
        List<String> prefixes = Pattern.compile("`([\\w-]+)\\*`")
                .matcher(Files.readString(installation.resolve("licenses/THIRD-PARTY.md")))
                .results()
                .map(match -> match.group(1))
                .toList();

        assertThat(installation.resolve("LICENSE")).isNotEmptyFile();
        assertThat(fileNames(installation.resolve("lib")))
                .allMatch(name -> name.startsWith("grape-") || prefixes.stream().anyMatch(name::startsWith));
        Pattern.compile("]\\(([\\w.-]+)\\)")
                .matcher(Files.readString(installation.resolve("licenses/THIRD-PARTY.md")))
                .results()
                .forEach(link -> assertThat(installation.resolve("licenses/" + link.group(1)))
                        .isNotEmptyFile());
    }

    private static List<String> fileNames(Path root) throws IOException {
        try (Stream<Path> files = Files.walk(root)) {
            return files.skip(1)
                    .map(file -> root.relativize(file).toString())
                    .sorted()
                    .toList();
        }
    }

    /** Runs a command in a minimal environment, checks that it succeeds, and returns its output. */
    private static String run(String... command) throws Exception {
        Path log = Files.createTempFile(directory, "output", ".log");
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        Map<String, String> environment = builder.environment();
        environment.keySet().retainAll(List.of("PATH"));
        environment.put("JAVA_HOME", System.getProperty("java.home"));
        environment.put("HOME", directory.toString());
        Process process = builder.start();
        try {
            boolean exited = process.waitFor(TIMEOUT);
            String output = Files.readString(log);
            assertThat(exited).as("%s", output).isTrue();
            assertThat(process.exitValue()).as("%s", output).isZero();
            assertThat(output).doesNotContainPattern(QuietCommandsTest.JVM_WARNING);
            return output;
        } finally {
            process.destroy();
        }
    }
}
