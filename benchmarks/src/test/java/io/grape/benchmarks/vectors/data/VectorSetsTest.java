package io.grape.benchmarks.vectors.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.benchmarks.convert.VectorFileWriter;
import io.grape.codecs.GrapeException;
import io.grape.ingest.gvec.VectorEncoding;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("extended")
class VectorSetsTest {
    private static final int DIMENSION = 100;

    @TempDir
    private Path directory;

    /** A query that is also a base vector would match itself and inflate recall. */
    @Test
    void queriesAreDisjointFromBaseVectors() throws IOException {
        writeWords(11_000);

        VectorSet set = VectorSets.prepare("glove-100-dot", directory, directory, Integer.MAX_VALUE);

        assertThat(wordsIn(set.baseFile()))
                .hasSize(1_000)
                .doesNotHaveDuplicates()
                .doesNotContainAnyElementsOf(wordsIn(set.queryFile()));
    }

    @ParameterizedTest
    @CsvSource({"glove-100, bin/fetch-data", "mnist-784, bin/fetch-data", "minilm-384, grape convert glosses"})
    void missingSourceFileErrorNamesCommandToRun(String name, String command) {
        assertThatThrownBy(() -> VectorSets.prepare(name, directory, directory, 1_000))
                .isInstanceOf(NoSuchFileException.class)
                .hasMessageContaining(command);
    }

    @ParameterizedTest
    @CsvSource({
        "sift, 1000, unknown dataset",
        "random-x, 1000, unknown dataset",
        "random-0, 1000, unknown dataset",
        "random-8, 255, at least 256"
    })
    void rejectsUnknownNameOrTooFewRowsAsUserError(String name, int rows, String expectedMessage) {
        assertThatThrownBy(() -> VectorSets.prepare(name, directory, directory, rows))
                .isInstanceOf(GrapeException.class)
                .hasMessageContaining(expectedMessage);
    }

    /** Writes word vectors whose first element is the word's index. */
    private void writeWords(int count) throws IOException {
        List<String> labels =
                IntStream.range(0, count).mapToObj(Integer::toString).toList();
        try (VectorFileWriter file =
                VectorFileWriter.create(directory.resolve("glove.gvec"), VectorEncoding.FLOAT32, labels, DIMENSION)) {
            float[] row = new float[DIMENSION];
            for (int word = 0; word < count; word++) {
                row[0] = word;
                file.add(row);
            }
            file.finish();
        }
    }

    private static List<Float> wordsIn(Path file) throws IOException {
        FloatRows rows = FloatRows.map(file, DIMENSION);
        List<Float> words = new ArrayList<>();
        float[] row = new float[DIMENSION];
        for (int i = 0; i < rows.count(); i++) {
            rows.read(i, row);
            words.add(row[0]);
        }
        return words;
    }
}
