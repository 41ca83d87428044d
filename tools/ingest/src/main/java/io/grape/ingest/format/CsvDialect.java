package io.grape.ingest.format;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** The separator and the quote of a CSV or TSV file. */
record CsvDialect(char separator, char quote) {
    private static final int SAMPLE_BYTES = 1 << 18;
    private static final int SAMPLE_LINES = 50;

    static CsvDialect detect(OpenFile file, char usualSeparator) throws IOException {
        char separator = separator(file, usualSeparator);
        return new CsvDialect(separator, separator == '\t' && hasLiteralQuotes(file) ? '\0' : '"');
    }

    /** Chooses the character that divides the most lines into equally many fields. */
    private static char separator(OpenFile file, char usual) throws IOException {
        List<String> lines = new String(file.text().readNBytes(SAMPLE_BYTES), StandardCharsets.ISO_8859_1)
                // Separators within a quoted field or a list do not count.
                .replaceAll("\"[^\"]*\"?|\\[[^\\]\n]*]?", "")
                .lines()
                .limit(SAMPLE_LINES)
                .toList();
        // Numbers with decimal commas divide lines as evenly as their separator does.
        boolean mayHaveDecimalCommas =
                lines.stream().allMatch(line -> line.matches("(?s)(?!.*\\d\\.\\d\\d?\\b).*\\d,\\d.*\\d,\\d.*"));
        char best = usual;
        int bestLines = evenLines(lines, usual);
        for (char candidate : new char[] {'\t', ';', '|', ','}) {
            int count = evenLines(lines, candidate);
            if (count > bestLines || (count == bestLines && count > 0 && best == ',' && mayHaveDecimalCommas)) {
                best = candidate;
                bestLines = count;
            }
        }
        return best;
    }

    private static int evenLines(List<String> lines, char separator) {
        List<String> divided =
                lines.stream().filter(line -> line.indexOf(separator) >= 0).toList();
        // Below a title there is a header. Numbers below a name are lists in one column.
        if (divided.isEmpty()
                || (lines.getFirst().indexOf(separator) < 0
                        && divided.getFirst().matches("[-+.,;|\\deE\\s]*"))) {
            return 0;
        }
        List<Long> counts = divided.stream()
                .map(line -> line.chars().filter(c -> c == separator).count())
                .toList();
        int even = counts.stream()
                .mapToInt(count -> Collections.frequency(counts, count))
                .max()
                .orElseThrow();
        // A few damaged rows must not turn a header into a title, in favour of a character in the cells.
        boolean startsWithTable = divided.size() > 1
                && divided.subList(0, 2).equals(lines.subList(0, 2))
                && Collections.frequency(counts, counts.getFirst()) == even;
        return startsWithTable ? 2 * even : even;
    }

    /** TSV is often written without quoting. Every line is then a row, and a quote need not be closed. */
    private static boolean hasLiteralQuotes(OpenFile file) throws IOException {
        LineReader lines = new LineReader(file.text());
        Set<Integer> widths = new HashSet<>();
        boolean isLiteral = false;
        for (long bytes = 0; bytes < SourceFile.SAMPLE_BYTES && lines.nextNonBlank(); bytes += lines.length()) {
            String[] cells = new String(lines.bytes(), 0, lines.length(), StandardCharsets.ISO_8859_1).split("\t", -1);
            widths.add(cells.length);
            isLiteral |= Arrays.stream(cells)
                    .anyMatch(cell -> cell.startsWith("\"") && !cell.matches("\"(?:[^\"]++|\"\")*+\"\r?"));
        }
        return isLiteral && widths.size() == 1 && !widths.contains(1);
    }
}
