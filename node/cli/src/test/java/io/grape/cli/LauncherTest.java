package io.grape.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.cli.demo.Repository;
import io.grape.platform.testing.Wait;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the launcher in a skeleton repository with a stub JDK that prints its arguments. */
@Tag("extended")
class LauncherTest {
    private static final int JAVA_EXIT_CODE = 42;

    @TempDir
    private Path directory;

    private Path root;
    private Path jdk;

    @BeforeEach
    void copyLauncher() throws IOException {
        root = Files.createDirectories(directory.resolve("a root"));
        copy("grape");
        copy("bin/grape");
        copy("bin/class-cache");
        copy("bin/download-jdk");
        copy("bin/find-jdk");
        copy("bin/jvm-flags");
        Files.createDirectories(root.resolve("node/store/src/main"));
        Files.writeString(root.resolve("pom.xml"), "<project/>");
        Files.writeString(root.resolve("node/pom.xml"), "<project/>");
        script("mvnw", """
                echo "$@" >> builds
                mkdir -p node/cli/target/launcher simulation/target/launcher benchmarks/chaos/target/launcher
                """);
        jdk = directory.resolve("jdk");
        Files.createDirectories(jdk.resolve("bin"));
        Files.writeString(jdk.resolve("release"), "JAVA_VERSION=\"25.0.3\"\n");
        executable(jdk.resolve("bin/javac"), "");
        executable(
                jdk.resolve("bin/java"), "for argument; do echo \"<$argument>\"; done\nexit " + JAVA_EXIT_CODE + "\n");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "grape",
                "mvnw",
                "bin/grape",
                "bin/class-cache",
                "bin/download-jdk",
                "bin/find-jdk",
                "bin/fetch-data"
            })
    void scriptsAreValidPosixShell(String script) throws Exception {
        assertThat(execute(List.of("sh", "-n", Repository.root().resolve(script).toString()), directory))
                .isEqualTo(new Outcome(0, ""));
    }

    @ParameterizedTest
    @ValueSource(strings = {"LANG=", "LC_ALL=POSIX", "LC_CTYPE=xx_XX.UTF-8", "LANG=de_DE.ISO-8859-1"})
    void javaGetsAUtf8LocaleWhateverTheCallerHas(String locale) throws Exception {
        executable(jdk.resolve("bin/java"), "locale charmap\n");

        Outcome outcome =
                execute(List.of("env", "-u", "LC_ALL", locale, "JAVA_HOME=" + jdk, root + "/bin/grape"), directory);

        assertThat(outcome.output()).isEqualTo("UTF-8\n");
    }

    @Test
    void passesThroughArgumentsFlagsAndExitCode() throws Exception {
        Outcome outcome = launch(root.resolve("grape"), "get", "--collection", "two words", "*");

        assertThat(outcome.exitCode()).isEqualTo(JAVA_EXIT_CODE);
        assertThat(outcome.output())
                .contains("<--enable-native-access=ALL-UNNAMED>\n", ".SimdKernels::*,0.1>\n")
                .contains("<-Xmx512m>\n")
                .contains("<-Dgrape.home=" + root + ">\n")
                .endsWith("<io.grape.cli.GrapeCli>\n<get>\n<--collection>\n<two words>\n<*>\n");
    }

    @ParameterizedTest
    @CsvSource({"serve, false", "bench micro, true", "bench --help, false", "'', false", "status, false"})
    void onlyBenchmarksHaveTheVectorApiOnTheirCommandLine(String command, boolean isEnabled) throws Exception {
        String[] arguments = command.isEmpty() ? new String[0] : command.split(" ", -1);
        Outcome outcome = launch(root.resolve("grape"), arguments);
        assertThat(outcome.exitCode()).isEqualTo(JAVA_EXIT_CODE);
        assertThat(outcome.output().contains("<--add-modules=jdk.incubator.vector>"))
                .isEqualTo(isEnabled);
        assertThat(outcome.output()).contains("<--add-exports=java.base/jdk.internal.module=ALL-UNNAMED>");
    }

    @Test
    void nodeHeapAndCollectorFollowTheMachineUnlessOverridden() throws Exception {
        assertThat(serve(2, ""))
                .contains("MaxRAMPercentage", "UseSerialGC", "FreqInlineSize")
                .doesNotContain("-Xmx");
        assertThat(serve(16, "-Dkey=*"))
                .contains("MaxRAMPercentage", "MaxGCPauseMillis", "<-Dkey=*>")
                .doesNotContain("UseSerialGC", "NewSize", "FreqInlineSize");
        assertThat(serve(2, "-Xmx100m"))
                .contains("<-Xmx100m>", "UseSerialGC")
                .doesNotContain("-Xms", "MaxRAMPercentage");
        assertThat(serve(2, "-Xms256m")).contains("ErgoHeapSizeLimit").doesNotContain("-Xms80m", "NewSize");
        assertThat(serve(2, "-XX:ActiveProcessorCount=16")).doesNotContain("UseSerialGC");
        assertThat(serve(2, "-XX:+UseZGC"))
                .contains("UseZGC", "MaxRAMPercentage")
                .doesNotContain("UseSerialGC");
    }

    private String serve(int processors, String options) throws Exception {
        executable(jdk.resolve("bin/nproc"), "echo ${OMP_NUM_THREADS:-" + processors + "}\n");
        String path = "PATH=" + jdk.resolve("bin") + ":" + System.getenv("PATH");
        return execute(
                        List.of(
                                "env",
                                "OMP_NUM_THREADS=1",
                                path,
                                "GRAPE_JAVA_OPTS=" + options,
                                root.resolve("grape").toString(),
                                "serve"),
                        directory)
                .output();
    }

    @ParameterizedTest
    @ValueSource(strings = {"node/store/src/main/New.java", "tools/ingest/src/main/New.java", "tools/backup/pom.xml"})
    void rebuildsOnlyWhenSourcesChange(String file) throws Exception {
        Files.createDirectories(root.resolve(file).getParent());
        launch(root.resolve("grape"), "--version");
        launch(root.resolve("grape"), "--version");
        assertThat(builds()).hasSize(1).first().asString().contains("-pl node/cli -am package");

        Path source = Files.writeString(root.resolve(file), "");
        Files.setLastModifiedTime(
                source, java.nio.file.attribute.FileTime.fromMillis(System.currentTimeMillis() + 10_000));
        launch(root.resolve("grape"), "--version");
        assertThat(builds()).hasSize(2);
    }

    @Test
    void nodesThatStartTogetherCreateOneCacheWhichLastsUntilAJarOrTheJdkChanges() throws Exception {
        // A node that started after the recording would rightly use its cache.
        stubRecorder("until grep -qs xxx started; do sleep 0.1; done");
        serveUntilCached(root.resolve("cache"));
        Path jar = Files.createFile(Files.createDirectory(root.resolve("lib")).resolve("a.jar"));
        Path launcher = root.resolve("bin/grape");
        assertThat(launch(launcher, "status").output()).doesNotContain("AOTCache");

        String together = "\"$0\" serve & \"$0\" serve & \"$0\" serve & wait";
        assertThat(execute(List.of("sh", "-c", together, launcher.toString()), directory)
                        .output())
                .doesNotContain("AOTCache");
        assertThat(launch(launcher, "status").output()).contains("-XX:AOTCache=", "-Dgrape.cache.profiles=true");
        assertThat(launch(launcher, "status", "--help").output()).doesNotContain("AOTCache");
        assertThat(recordings()).singleElement().asString().doesNotContain("--add-modules");

        Files.writeString(jar, "changed");
        assertThat(launch(launcher, "status").output()).doesNotContain("AOTCache");
        assertThat(launch(launcher, "aot-cache").exitCode()).isZero();
        Files.writeString(jdk.resolve("release"), "JAVA_VERSION=\"25.0.10\"\n");
        assertThat(launch(launcher, "status").output()).doesNotContain("AOTCache");
        assertThat(launch(launcher, "aot-cache").exitCode()).isZero();
        assertThat(recordings()).hasSize(3);
        assertThat(root.resolve("cache").toFile().list()).hasSize(1);
    }

    @Test
    void failedCacheCreationIsNotRepeatedAndTheNodeStarts() throws Exception {
        stubRecorder("exit 1");
        serveUntilCached(root.resolve("node/cli/target/launcher/cache"));
        for (int start = 0; start < 2; start++) {
            assertThat(launch(root.resolve("grape"), "serve").output())
                    .contains("<serve>\n")
                    .doesNotContain("AOT");
        }
        assertThat(recordings()).hasSize(1);
        assertThat(launch(root.resolve("grape"), "aot-cache").exitCode()).isEqualTo(ExitCode.INTERNAL_ERROR);
    }

    @ParameterizedTest
    @ValueSource(strings = {"GRAPE_AOT_CACHE=off", "GRAPE_AOT_CACHE=/dev/null/cache", "GRAPE_JAVA_OPTS=-Xshare:off"})
    void nodeStartsWithoutACacheThatIsDisabledOrUnwritable(String variable) throws Exception {
        stubRecorder("");
        assertThat(execute(List.of("env", variable, root.resolve("bin/grape").toString(), "serve"), directory)
                        .output())
                .startsWith("<")
                .endsWith("<serve>\n")
                .doesNotContain("AOT");
    }

    /** In the second case, the recorder's parent exits without passing the signal on. */
    @ParameterizedTest
    @ValueSource(strings = {"kill $LAUNCHER", "kill -STOP $PPID; kill $LAUNCHER; kill -KILL $PPID"})
    void terminationDuringCacheCreationLeavesNoProcessOrFile(String signals) throws Exception {
        stubRecorder("echo $$ > pid; " + signals + "; exec sleep 600");
        String script = "export LAUNCHER=$$; exec \"$0\" aot-cache";
        Outcome outcome =
                execute(List.of("sh", "-c", script, root.resolve("bin/grape").toString()), directory);

        assertThat(outcome.exitCode()).isEqualTo(143);
        long recorder =
                Long.parseLong(Files.readString(directory.resolve("pid")).strip());
        // An orphan that has exited keeps its pid, but not its command, until init reaps it.
        Wait.until(
                "the recorder exits",
                () -> ProcessHandle.of(recorder)
                        .flatMap(process -> process.info().command())
                        .isEmpty());
        assertThat(root.resolve("cache")).isEmptyDirectory();
    }

    @Test
    void nodeThatExitsEndsTheCreationOfItsCache() throws Exception {
        stubRecorder("touch started; exec sleep 600");
        Files.writeString(
                jdk.resolve("bin/java"), "until [ -e started ]; do sleep 0.1; done\n", StandardOpenOption.APPEND);

        launch(root.resolve("bin/grape"), "serve");

        Wait.until("the files are deleted", () -> root.resolve("cache").toFile().list().length == 0);
    }

    @Test
    void namedCacheFileIsUsedAndNeverReplaced() throws Exception {
        stubRecorder("");
        Path cache = Files.writeString(directory.resolve("classes.aot"), "shipped");
        for (String command : List.of("aot-cache", "serve")) {
            List<String> words = List.of("env", "GRAPE_AOT_CACHE=" + cache, root + "/bin/grape", command);
            String output = execute(words, directory).output();
            assertThat(output.contains("<-XX:AOTCache=" + cache + ">")).isEqualTo(command.equals("serve"));
            assertThat(output).doesNotContain("grape.cache.profiles");
        }
        assertThat(cache).hasContent("shipped");
    }

    /** Installs a JVM that writes a cache when asked, and runs a script in place of the training run. */
    private void stubRecorder(String training) throws IOException {
        executable(jdk.resolve("bin/java"), """
                for argument; do
                    echo "<$argument>"
                    case $argument in
                        -XX:AOTMode=record) echo "$*" >> recordings; %s ;;
                        -XX:AOTCache=*.tmp/cache) echo classes > "${argument#*=}" ;;
                    esac
                done
                """.formatted(training));
    }

    /** Makes the stub's node wait for the cache, which therefore cannot be created before the node starts. */
    private void serveUntilCached(Path cache) throws IOException {
        String script = """
                case $* in *' serve') printf x >> started; until ls '%s' 2>/dev/null | grep -q 'aot$'; do sleep 0.1; done ;; esac
                """.formatted(cache);
        Files.writeString(jdk.resolve("bin/java"), script, StandardOpenOption.APPEND);
    }

    private List<String> recordings() throws IOException {
        return Files.readAllLines(directory.resolve("recordings"));
    }

    @Test
    void simulateBuildsAndRunsTheSimulationModule() throws Exception {
        assertThat(launch(root.resolve("grape"), "simulate").output()).contains("simulation/target/launcher/*:");
        assertThat(builds()).singleElement().asString().contains("-pl simulation -am package");
    }

    @Test
    void benchUsesSeparateBuildAndClassPath() throws Exception {
        String output = launch(root.resolve("grape"), "bench", "micro").output();
        assertThat(builds()).singleElement().asString().contains("-pl benchmarks -am package");
        assertThat(output).contains("benchmarks/target/launcher/*:");
        assertThat(launch(root.resolve("grape"), "serve").output()).contains("node/cli/target/launcher/*:");

        assertThat(builds()).hasSize(1);
    }

    @Test
    void chaosBuildsAndRunsTheChaosModule() throws Exception {
        assertThat(launch(root.resolve("grape"), "chaos").output()).contains("benchmarks/chaos/target/launcher/*:");
        assertThat(builds()).singleElement().asString().contains("-pl benchmarks/chaos -am package");
    }

    @Test
    void failedBuildPrintsOutputAndDoesNotLaunch() throws Exception {
        script("mvnw", "echo what went wrong\nexit 1\n");
        Outcome outcome = launch(root.resolve("grape"), "--version");
        assertThat(outcome.exitCode()).isEqualTo(ExitCode.INTERNAL_ERROR);
        assertThat(outcome.output())
                .contains("what went wrong", "the build failed")
                .doesNotContain("<");
    }

    @Test
    void missingJdkIsReportedWithInstructionsBeforeAnyBuild() throws Exception {
        Path finder = root.resolve("bin/find-jdk");
        Files.writeString(finder, Files.readString(finder) + "jdk_major() { echo 21; }\n");
        Outcome outcome = launch(root.resolve("grape"), "demo");
        assertThat(outcome.exitCode()).isEqualTo(69);
        assertThat(outcome.output()).contains("JDK 25", "apt install").doesNotContain("building");
    }

    @Test
    void bundledRuntimeTakesPrecedenceOverJavaHome() throws Exception {
        executable(Files.createDirectories(root.resolve("runtime/bin")).resolve("java"), "echo bundled\n");
        assertThat(launch(root.resolve("bin/grape"), "status")).isEqualTo(new Outcome(0, "bundled\n"));
    }

    @Test
    void findsHomebrewsJdk() throws Exception {
        Path home = Files.createDirectories(root.resolve("opt/openjdk@25/libexec/openjdk.jdk/Contents/Home"));
        String script = """
            . bin/find-jdk
            jdk_major() { case $1 in "$PWD"/opt/*) echo 25 ;; esac; }
            HOMEBREW_PREFIX=$PWD
            find_jdk && echo "$JAVA_HOME"
            """;
        assertThat(execute(List.of("sh", "-c", script), root)).isEqualTo(new Outcome(0, home + "\n"));
    }

    @Test
    void windowsShellIsPointedToWsl() throws Exception {
        String script = "uname() { echo MINGW64_NT-10.0; }; . bin/find-jdk; find_jdk";
        assertThat(execute(List.of("sh", "-c", script), root).output()).contains("WSL");
    }

    @Test
    void resolvesSymbolicLinks() throws Exception {
        Path absolute = Files.createSymbolicLink(directory.resolve("absolute"), root.resolve("grape"));
        Path relative = Files.createSymbolicLink(directory.resolve("relative"), Path.of("absolute"));
        assertThat(launch(relative, "--version").output()).contains("<-Dgrape.home=" + root + ">");
        assertThat(launch(absolute, "--version").exitCode()).isEqualTo(JAVA_EXIT_CODE);
    }

    private Outcome launch(Path launcher, String... arguments) throws Exception {
        List<String> command = new java.util.ArrayList<>(List.of(launcher.toString()));
        command.addAll(List.of(arguments));
        return execute(command, directory);
    }

    private Outcome execute(List<String> command, Path workingDirectory) throws Exception {
        ProcessBuilder builder =
                new ProcessBuilder(command).directory(workingDirectory.toFile()).redirectErrorStream(true);
        builder.environment().put("JAVA_HOME", jdk.toString());
        builder.environment().put("GRAPE_JDK_DOWNLOAD", "off");
        List.of("GRAPE_JAVA_OPTS", "JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS").forEach(builder.environment()::remove);
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Outcome(process.waitFor(), output);
    }

    private List<String> builds() throws IOException {
        return Files.readAllLines(root.resolve("builds"));
    }

    private void copy(String name) throws IOException {
        Path target = root.resolve(name);
        Files.createDirectories(target.getParent());
        Files.copy(Repository.root().resolve(name), target);
    }

    private void script(String name, String body) throws IOException {
        executable(root.resolve(name), body);
    }

    private static void executable(Path path, String body) throws IOException {
        Files.writeString(path, "#!/bin/sh\n" + body);
        assertThat(path.toFile().setExecutable(true)).isTrue();
    }

    private record Outcome(int exitCode, String output) {}
}
