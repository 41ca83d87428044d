package io.grape.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Starts a node in JVMs that cannot run one. */
@Tag("extended")
class UnsupportedRuntimeTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--limit-modules=java.se,jdk.jfr,jdk.management,jdk.unsupported | lacks the modules [jdk.compiler]",
                "--limit-modules=java.base | lacks the modules [java.logging,",
                "-Dos.name=Windows 11 | use WSL 2 or the container image"
            })
    void nodeIsRefusedBeforeItWritesAnything(String option, String message, @TempDir Path data) {
        String output = Shell.run("timeout 120 " + Shell.grape(option) + " serve --data " + data + "; echo $?");

        assertThat(output).contains(message).endsWith(ExitCode.CONFIGURATION + "\n");
        assertThat(data).isEmptyDirectory();
    }
}
