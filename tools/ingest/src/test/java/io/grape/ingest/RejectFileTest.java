package io.grape.ingest;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.ingest.format.InputFormat;
import io.grape.ingest.format.InputRow;
import io.grape.ingest.format.Inputs;
import io.grape.ingest.format.ReadOptions;
import io.grape.ingest.format.RowSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RejectFileTest {
    @TempDir
    private Path directory;

    /** Returns the id and code fields recorded for each rejected row. */
    private List<String> rejects(InputFormat format, String text) throws IOException {
        Path file = Files.writeString(directory.resolve("input." + format), text);
        Path rejectsFile = directory.resolve(format + ".rejects");
        try (RowSource source =
                        Inputs.inspect(List.of(file), ReadOptions.DEFAULTS).open(0L);
                RejectFile rejects = new RejectFile(rejectsFile, 0, 0)) {
            InputRow row = new InputRow();
            while (source.next(row)) {
                if (!row.isValid()) {
                    rejects.add(row);
                }
            }
        }
        return Files.readAllLines(rejectsFile).stream()
                .map(line -> line.replaceFirst(".*\"line\":\\d+,", "").replaceFirst(",\"reason.*", ""))
                .toList();
    }

    @Test
    void omitsIdWhenItCannotBeParsed() throws IOException {
        assertThat(rejects(InputFormat.CSV, "id,x,y\n1,1,1\n2,2\n3,3,3,3\n4,4,4\n7,one,4\n"))
                .containsExactly(
                        "\"code\":\"MALFORMED_MESSAGE\"",
                        "\"code\":\"MALFORMED_MESSAGE\"",
                        "\"id\":\"7\",\"code\":\"MALFORMED_MESSAGE\"");
        assertThat(
                        rejects(
                                InputFormat.JSONL,
                                "{\"id\":1.5,\"vector\":[1]}\n{\"vector\":[\"a\"],\"id\":[9]}\n{\"id\":8,\"vector\":[\"a\"]}\n{\"id\":3}\n"))
                .containsExactly(
                        "\"code\":\"MALFORMED_MESSAGE\"",
                        "\"code\":\"MALFORMED_MESSAGE\"",
                        "\"id\":\"8\",\"code\":\"MALFORMED_MESSAGE\"",
                        "\"id\":\"3\",\"code\":\"MALFORMED_MESSAGE\"");
    }
}
