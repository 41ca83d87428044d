package io.grape.benchmarks.convert;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.cli.ExitCode;
import io.grape.cli.GrapeCli;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ConvertCommandTest {
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    @TempDir
    private Path directory;

    @Test
    void convertWritesVectorFile() throws IOException {
        Path source = Files.writeString(
                directory.resolve("words.json"),
                "{\"dimensions\":2,\"words\":[\"the\"],\"vectors\":{\"the\":[1,2,2.2,0]}}");
        Path target = directory.resolve("words.gvec");

        assertThat(run("convert", "words", source.toString(), target.toString(), "--encoding", "int16_scaled"))
                .isEqualTo(ExitCode.OK);
        assertThat(out.toString()).contains("1 vectors of 2 dimensions");
        assertThat(target).exists();
    }

    @Test
    void missingOrCorruptFileExitsWithFault() throws IOException {
        String missing = directory.resolve("missing").toString();
        String target = directory.resolve("target").toString();
        assertThat(run("convert", "words", missing, target)).isEqualTo(ExitCode.FAULT);
        assertThat(err.toString()).contains("IO_FAILURE", missing);

        String corrupt =
                Files.writeString(directory.resolve("damaged"), "no JSON").toString();
        assertThat(run("convert", "words", corrupt, target)).isEqualTo(ExitCode.FAULT);
        assertThat(err.toString()).contains("DATA_CORRUPT", corrupt);

        assertThat(run("convert", "images", corrupt, corrupt, target)).isEqualTo(ExitCode.FAULT);
    }

    @Test
    void rejectsMissingArgumentsAndALimitOfZero() {
        assertThat(run("convert")).isEqualTo(ExitCode.USAGE);
        assertThat(run("convert", "words", "a", "b", "--limit", "0")).isEqualTo(ExitCode.USAGE);
        assertThat(err.toString()).contains("--limit must be greater than 0, but is 0");
    }

    private int run(String... arguments) {
        return GrapeCli.run(new PrintWriter(out, true), new PrintWriter(err, true), arguments);
    }
}
