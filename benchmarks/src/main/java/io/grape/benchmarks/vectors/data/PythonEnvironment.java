package io.grape.benchmarks.vectors.data;

import io.grape.testbed.process.Subprocess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** Runs a script of {@code benchmarks/src/main/python} with the packages in the text file of the same name. */
public final class PythonEnvironment {
    private static final Duration INSTALL_TIMEOUT = Duration.ofMinutes(30);

    private PythonEnvironment() {}

    /**
     * Installs the packages in a virtual environment in the work directory, and returns the command that runs the script.
     *
     * @throws IOException if Python is missing or the installation fails
     */
    public static List<String> command(Path home, Path workDir, String script) throws IOException {
        Path sources = home.resolve("benchmarks/src/main/python");
        Path environment = workDir.toAbsolutePath().resolve(script + "-venv");
        String python = environment.resolve("bin/python").toString();
        Subprocess.run("python3", "-m", "venv", environment.toString());
        Subprocess.run(
                INSTALL_TIMEOUT,
                python,
                "-m",
                "pip",
                "install",
                "-qr",
                sources.resolve(script + ".txt").toString());
        return List.of(python, sources.resolve(script + ".py").toString());
    }
}
