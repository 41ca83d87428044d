package io.grape.ingest.format;

import io.grape.mapping.MappingException;
import io.grape.mapping.Values;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.StringTokenizer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.io.NumberInput;

/**
 * Reads lines of a word and its components. The word is the id. word2vec and fastText add a first line with the row
 * count and the dimension. A file in which every line starts with a number, as from numpy.savetxt, has no words.
 */
final class WordTable implements Table {
    static final String WORD = "word";
    private static final int SAMPLE_LINES = 100;

    private final OpenFile file;
    private final LineReader lines;
    private final long declaredRows;
    private final boolean hasWords;
    private final int dimension;
    private long rows;

    WordTable(OpenFile file) throws IOException {
        this.file = file;
        List<List<String>> sample = new ArrayList<>();
        LineReader start = new LineReader(file.text());
        while (sample.size() < SAMPLE_LINES && start.nextNonBlank()) {
            sample.add(tokens(start));
        }
        lines = new LineReader(file.text());
        if (sample.size() > 1
                && isColumnNumbers(sample.getFirst())
                && sample.get(1).getLast().contains(".")) {
            sample.removeFirst();
            lines.nextNonBlank();
        }
        List<String> first = sample.isEmpty() ? List.of() : sample.getFirst();
        if (sample.size() > 1
                && sample.get(1).size() > 2
                && String.join(" ", first).matches("\\d{1,18} \\d{1,6}")) {
            lines.nextNonBlank();
            declaredRows = Long.parseLong(first.getFirst());
            dimension = Integer.parseInt(first.getLast());
            hasWords = true;
        } else {
            declaredRows = -1;
            // Graph embeddings have integer labels before fractional components.
            hasWords = sample.stream().anyMatch(line -> !isComponent(line.getFirst()))
                    || sample.stream()
                            .allMatch(line -> line.getFirst().matches("\\d+")
                                    && line.getLast().contains("."));
            dimension = hasWords
                    ? (int) Math.min(
                            first.size() - 1L,
                            first.reversed().stream()
                                    .takeWhile(WordTable::isComponent)
                                    .count())
                    : first.size();
        }
    }

    private static boolean isComponent(String token) {
        return Values.isNumeric(token) || Values.isNonFinite(token);
    }

    /** Recognises the header of pandas, which may start with the name of the index. */
    private static boolean isColumnNumbers(List<String> line) {
        List<String> numbers = line.subList(Values.isNumeric(line.getFirst()) ? 0 : 1, line.size());
        return numbers.size() > 2
                && IntStream.range(0, numbers.size())
                        .allMatch(i -> numbers.get(i).equals(Integer.toString(i)));
    }

    private static List<String> tokens(LineReader line) throws IOException {
        StringTokenizer tokenizer = new StringTokenizer(
                StandardCharsets.UTF_8
                        .newDecoder()
                        .decode(ByteBuffer.wrap(line.bytes(), 0, line.length()))
                        .toString(),
                " \t\r");
        List<String> tokens = new ArrayList<>();
        while (tokenizer.hasMoreTokens()) {
            tokens.add(tokenizer.nextToken());
        }
        return tokens;
    }

    @Override
    public @Nullable Map<String, @Nullable Object> next() throws IOException {
        if (!lines.nextNonBlank()) {
            if (rows < declaredRows) {
                throw file.corrupt("the first line declares " + declaredRows + " rows, but there are " + rows
                        + "; remove that line if the file was shortened on purpose");
            }
            return null;
        }
        rows++;
        try {
            List<String> tokens = tokens(lines);
            // Some words of GloVe contain spaces.
            int start = hasWords ? Math.max(1, tokens.size() - dimension) : 0;
            while (start > 1 && tokens.get(start - 1).contains(".") && Values.isNumeric(tokens.get(start - 1))) {
                start--;
            }
            float[] vector = new float[tokens.size() - start];
            for (int i = 0; i < vector.length; i++) {
                vector[i] = NumberInput.parseFloat(tokens.get(start + i), true);
            }
            Map<String, @Nullable Object> row = Table.row(VECTOR, vector);
            if (hasWords) {
                row.put(WORD, String.join(" ", tokens.subList(0, start)));
            }
            return row;
        } catch (NumberFormatException | CharacterCodingException invalid) {
            throw new MappingException("expected a UTF-8 word and " + dimension + " numbers: " + invalid.getMessage());
        }
    }

    @Override
    public long line() {
        return lines.lineNumber();
    }
}
