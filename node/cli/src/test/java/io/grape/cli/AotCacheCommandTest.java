package io.grape.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class AotCacheCommandTest {
    @Test
    void runsWorkloadAndDeletesTemporaryData(@TempDir Path directory) {
        StringWriter output = new StringWriter();
        PrintWriter out = new PrintWriter(output);
        assertThat(GrapeCli.run(out, out, "aot-cache", "--scratch", directory.toString()))
                .as(output::toString)
                .isEqualTo(ExitCode.OK);
        assertThat(directory).isEmptyDirectory();
    }
}
