package io.grape.chaos.upgrade;

import io.grape.cli.GrapeCli;
import io.grape.platform.JavaCommand;
import io.grape.testbed.FaultyCluster;
import io.grape.testbed.process.Subprocess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * A version of the {@code grape} command.
 *
 * @param command runs it, once its arguments are appended
 */
record Release(List<String> command) {
    private static final Duration BUILD_TIMEOUT = Duration.ofMinutes(20);

    /** Returns the code under test. */
    static Release current() {
        return new Release(JavaCommand.of(GrapeCli.class.getName(), FaultyCluster.FAST_START_JVM_OPTIONS));
    }

    /**
     * Builds a commit of this repository, unless the module's {@code target} directory has that build already.
     *
     * @throws IOException if the build fails, or the clone lacks the commit; a shallow one needs {@code git fetch --unshallow}
     */
    static Release build(String commit) throws IOException {
        Path sources = Path.of("target", "releases", commit).toAbsolutePath();
        Path launcher = sources.resolve("grape");
        if (!Files.exists(sources)) {
            Path partial = Files.createTempDirectory(Files.createDirectories(sources.getParent()), "partial");
            String archive = partial.resolve("sources.tar").toString();
            String root = Subprocess.run("git", "rev-parse", "--show-toplevel").strip();
            Subprocess.run("git", "-C", root, "archive", "--output", archive, commit);
            Subprocess.run("tar", "-xf", archive, "-C", partial.toString());
            Files.move(partial, sources);
        }
        var release = new Release(List.of(
                "env",
                "GRAPE_AOT_CACHE=off",
                "GRAPE_JAVA_OPTS=" + String.join(" ", FaultyCluster.FAST_START_JVM_OPTIONS),
                launcher.toString()));
        // The launcher of a checkout builds it first.
        Subprocess.run(BUILD_TIMEOUT, release.with("--version"));
        return release;
    }

    /** Runs the command and returns its output, or throws if it fails. */
    String run(String... arguments) throws IOException {
        return Subprocess.run(with(arguments));
    }

    private String[] with(String... arguments) {
        return Stream.concat(command.stream(), Stream.of(arguments)).toArray(String[]::new);
    }

    /** Writes a shell script that runs the command with the script's arguments. */
    void install(Path script) throws IOException {
        List<String> words = command.stream()
                .map(word -> "'" + word.replace("'", "'\\''") + "'")
                .toList();
        Files.writeString(script, "exec " + String.join(" ", words) + " \"$@\"\n");
    }
}
