package io.grape.ingest.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.mapping.Ids;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class InferenceTest {
    @TempDir
    private Path directory;

    @Test
    void readsPartitionsInNumericOrderAndRequiresEqualVectors() throws IOException {
        for (int day : new int[] {10, 2}) {
            Files.writeString(
                    Files.createDirectory(directory.resolve("day=" + day)).resolve("part.json"), "[1,2]");
        }
        Files.writeString(directory.resolve("README.md"), "text");
        assertThat(Rows.read(directory, ReadOptions.DEFAULTS))
                .extracting(row -> row.id() + row.payload())
                .containsExactly("0{\"day\":2}", "1{\"day\":10}");
        Files.writeString(directory.resolve("other.json"), "[1,2,3]");
        assertThatThrownBy(() -> Rows.read(directory, ReadOptions.DEFAULTS))
                .hasMessageContaining("import them separately");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, SourceFile.SAMPLE_ROWS + 5})
    void unclosedQuoteDoesNotAbsorbLaterRows(int rowsBefore) throws IOException {
        Path file = Files.writeString(
                directory.resolve("a.csv"), "x0,x1,text\n" + "1,2,a\n".repeat(rowsBefore) + "3,4,\"b\n5,6,c\n");
        assertThatThrownBy(() -> Rows.read(file, ReadOptions.DEFAULTS))
                .hasMessageContaining("line " + (rowsBefore + 2) + " is never closed");
    }

    @Test
    void refusesIdsThatStartAgainInEachFile() throws IOException {
        Files.writeString(directory.resolve("a.csv"), "id,x0,x1\n0,1,2\n");
        Files.writeString(directory.resolve("b.csv"), "id,x0,x1\n0,3,4\n");
        assertThatThrownBy(() -> Rows.read(directory, ReadOptions.DEFAULTS))
                .hasMessageContainingAll("both start with the id 0", "--generate-ids", "--id-column id");
        assertThat(Rows.read(directory, Rows.options(null, "id", null, null, null, 0)))
                .hasSize(2);
    }

    @Test
    void textIdsAreVersion5Uuids() {
        assertThat(Ids.of("doc-0")).hasToString("f90adc06-88c8-5e3b-a337-562389402119");
        assertThat(Ids.of("7")).isEqualTo(7L).isEqualTo(Ids.of(7.0)).isNotEqualTo(Ids.of("007"));
        assertThat(Ids.of(-1L)).isNotEqualTo(Ids.of("18446744073709551615"));
    }
}
