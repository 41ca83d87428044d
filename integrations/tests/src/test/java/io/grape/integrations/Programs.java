package io.grape.integrations;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Runs external programs. Their output stays in {@code target}. */
final class Programs {
    private Programs() {}

    /** Runs a script with Node.js. */
    static String node(Map<String, String> environment, String script) throws IOException, InterruptedException {
        assertThat(Path.of("../node_modules"))
                .as("run npm ci --prefix integrations")
                .isDirectory();
        return run(environment, "node", "--test-reporter=spec", script);
    }

    /** Returns the output of a program, and fails unless it exits with status 0. */
    static String run(Map<String, String> environment, String... command) throws IOException, InterruptedException {
        Path log = Files.createTempFile(
                Path.of("target"), Path.of(command[0]).getFileName().toString(), ".log");
        ProcessBuilder builder =
                new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile());
        builder.environment().putAll(environment);
        builder.environment().put("no_proxy", "*");
        Process process = builder.start();
        try {
            boolean exited = process.waitFor(10, TimeUnit.MINUTES);
            String output = Files.readString(log);
            assertThat(exited).as("exited in time:%n%s", output).isTrue();
            assertThat(process.exitValue()).as("%s", output).isZero();
            return output;
        } finally {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
    }
}
