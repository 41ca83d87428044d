package io.grape.ingest.format;

import static io.grape.platform.testing.TestScale.scaled;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A table gives the same points however it was saved. */
class SpellingProperty {
    private static final Spelling CLEAN = new Spelling(",", Locale.US, "", "uuuu-MM-dd", "", "", "\n", false);

    @TempDir
    private Path directory;

    private record Spelling(
            String separator,
            Locale locale,
            String grouping,
            String date,
            String missing,
            String title,
            String newline,
            boolean hasEmptyRows) {
        static Spelling random(Random random) {
            String separator = pick(random, ",", ";", "\t", "|", ", ", "; ");
            return new Spelling(
                    separator,
                    pick(random, Locale.US, Locale.GERMANY, Locale.FRANCE, Locale.of("sv", "SE")),
                    pick(random, "", ","),
                    pick(random, "uuuu-MM-dd", "dd.MM.uuuu", "M/d/uuuu", "d MMMM uuuu", "MMM d, uuuu", "uuuu/MM/dd"),
                    pick(random, "", "NA", "#N/A", "NULL", "-"),
                    pick(random, "", "Prices\n", "Prices in May" + separator.repeat(6) + "\n\n", "# export\n# v2\n"),
                    pick(random, "\n", "\r\n"),
                    random.nextBoolean());
        }

        String line(String... cells) {
            return List.of(cells).stream()
                    .map(cell -> cell.contains(separator.substring(0, 1)) ? '"' + cell + '"' : cell)
                    .collect(Collectors.joining(separator, "", newline));
        }
    }

    @SafeVarargs
    private static <T> T pick(Random random, T... choices) {
        return choices[random.nextInt(choices.length)];
    }

    private static String table(long seed, Spelling spelling) {
        Random random = new Random(seed);
        List<String> lines = new ArrayList<>();
        lines.add(spelling.title() + spelling.line("id", "city", "price", "stock", "added", "x0", "x1"));
        for (int id = 0; id < 12; id++) {
            LocalDate added = LocalDate.of(2026, 1 + random.nextInt(12), id == 5 ? 28 : 1 + random.nextInt(28));
            boolean isMissing = id % 4 == 2;
            lines.add(spelling.line(
                    Integer.toString(id),
                    pick(random, "Köln", "Paris, Texas", "NA", "a;b"),
                    String.format(
                            spelling.locale(), "%" + spelling.grouping() + ".2f", random.nextInt(999_999) / 100.0),
                    isMissing
                            ? spelling.missing()
                            : String.format(spelling.locale(), "%" + spelling.grouping() + "d", random.nextInt(9_999)),
                    isMissing
                            ? spelling.missing()
                            : DateTimeFormatter.ofPattern(spelling.date(), Locale.US)
                                    .format(added),
                    String.format(spelling.locale(), "%.4f", random.nextGaussian()),
                    String.format(spelling.locale(), "%.4f", random.nextGaussian())));
            if (spelling.hasEmptyRows() && id % 5 == 1) {
                lines.add(spelling.line("", "", "", "", "", "", ""));
            }
        }
        return String.join("", lines);
    }

    @Test
    void spellingDoesNotChangeThePoints() throws IOException {
        for (long seed = 1; seed <= scaled(300); seed++) {
            Random random = new Random(seed * 7919);
            Spelling spelling = Spelling.random(random);
            Path clean = Files.writeString(directory.resolve("clean.csv"), table(seed, CLEAN));
            Path saved = Files.writeString(
                    directory.resolve("saved.csv"),
                    "\uFEFF" + table(seed, spelling),
                    pick(random, StandardCharsets.UTF_8, StandardCharsets.UTF_16LE, StandardCharsets.UTF_16BE));

            assertThat(Rows.read(saved, ReadOptions.DEFAULTS))
                    .as("seed %d, %s", seed, spelling)
                    .hasSize(12)
                    .allMatch(row -> row.reason().isEmpty())
                    .isEqualTo(Rows.read(clean, ReadOptions.DEFAULTS));
        }
    }

    @Test
    void cellThatIsSpelledUnlikeTheSampleRejectsItsRow() throws IOException {
        String sample = "n;day;v\n" + "5;13/01/2026;[1, 2]\n".repeat(SourceFile.SAMPLE_ROWS);
        Path file = Files.writeString(
                directory.resolve("late.csv"),
                sample + "1,234;13/01/2026;[1, 2]\n5;01/13/2026;[1, 2]\n2.5;NA;[1, 2]\nsome;soon;[1, 2]\n");

        assertThat(Rows.read(file, ReadOptions.DEFAULTS, SourceFile.SAMPLE_ROWS))
                .satisfiesExactly(
                        row -> assertThat(row.reason()).contains("'1,234'", "--decimal-mark"),
                        row -> assertThat(row.reason()).contains("'01/13/2026'", "--date-order"),
                        row -> assertThat(row.payload()).isEqualTo("{\"n\":2.5,\"day\":null}"),
                        row -> assertThat(row.payload()).isEqualTo("{\"n\":\"some\",\"day\":\"soon\"}"));
    }
}
