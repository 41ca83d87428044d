package io.grape.ingest.format;

import static io.grape.ingest.format.Rows.floats;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.groups.Tuple.tuple;

import io.grape.codecs.GrapeException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TextFormatsTest {
    @TempDir
    private Path directory;

    private Path file(String name, String text) throws IOException {
        return Files.writeString(directory.resolve(name), text);
    }

    private static ReadOptions columns(String id, String vector, String payload) {
        return Rows.options(null, id, vector, payload, null, 0);
    }

    @Test
    void csvTreatsRemainingColumnsAsVector() throws IOException {
        Path plain = file("plain.csv", "1,2.5\n3,-4e1\n");
        assertThat(Rows.read(plain, ReadOptions.DEFAULTS))
                .extracting(Rows.Row::id, Rows.Row::vector)
                .containsExactly(tuple(0L, floats(1, 2.5f)), tuple(1L, floats(3, -40)));
        Path named = file("named.csv", "\uFEFFid,x,y,title\r\n7,1,2,\"a, \"\"b\"\"\"\r\n8,3,4,\r\n");
        assertThat(Rows.read(named, columns(null, null, "title")))
                .extracting(Rows.Row::id, Rows.Row::vector, Rows.Row::payload)
                .containsExactly(tuple(7L, floats(1, 2), "{\"text\":\"a, \\\"b\\\"\"}"), tuple(8L, floats(3, 4), ""));
        assertThat(Rows.read(named, columns(null, null, "title"), 1))
                .extracting(Rows.Row::id)
                .containsExactly(8L);
        Path numbered = file("numbered.tsv", "18446744073709551615\t1\t2\n");
        assertThat(Rows.read(numbered, columns("1", null, null)).getFirst().id())
                .isEqualTo(-1L);
    }

    @Test
    void csvReadsVectorFromSingleColumn() throws IOException {
        Path file = file("v.csv", "id,embedding\n1,\"[1, 2,3]\"\n2,\"4;5;6\"\n3,7 8 9\n4,[]\n");
        assertThat(Rows.read(file, columns("id", "embedding", null)))
                .extracting(Rows.Row::vector)
                .containsExactly(floats(1, 2, 3), floats(4, 5, 6), floats(7, 8, 9), floats());
    }

    @Test
    void reportsFirstErrorWhenNoRowIsValid() throws IOException {
        Path file = file("whole.csv", "id,vector\n1,\"[1 2 ... 3]\"\n");
        assertThatThrownBy(() -> Rows.dimension(file)).hasMessageContaining("NumPy abbreviated the array");
    }

    @Test
    void csvRejectsInvalidRowsAndContinues() throws IOException {
        Path file = file("bad.csv", "id,x,y\n1,1,2\nnine,1,2\n3,one,2\n4\n5,5,5\n");
        assertThat(Rows.read(file, ReadOptions.DEFAULTS))
                .extracting(Rows.Row::reason)
                .containsExactly(
                        "", "", "column 'x': 'one' is not a number", "row has 1 fields, but the first row has 3", "");
        assertThatThrownBy(() -> Rows.read(file, columns("absent", null, null)))
                .isInstanceOf(GrapeException.class)
                .hasMessageContaining("no column 'absent'");
        Path unterminatedQuote = file("open.csv", "1,\"" + "x".repeat(17 << 20));
        assertThatThrownBy(() -> Rows.read(unterminatedQuote, ReadOptions.DEFAULTS))
                .isInstanceOf(GrapeException.class)
                .hasMessageContaining("open.csv");
    }

    @Test
    void jsonLinesAcceptsObjectsAndArrays() throws IOException {
        UUID uuid = new UUID(0x1234, 0x5678);
        Path file = file(
                "a.jsonl",
                "{\"id\": 5, \"vector\": [1, 2.5e0], \"payload\": \"text \\u00e4\"}\n\n"
                        + "{\"vector\": [3, 4], \"extra\": {\"other\": [9]}, \"payload\": {\"a\": [1, {\"b\": 2}]} , \"id\": \""
                        + uuid
                        + "\"}\r\n"
                        + "[5, 6]\n"
                        + "{\"vector\":[7,8],\"payload\": 12.50 }");
        assertThat(Rows.read(file, ReadOptions.DEFAULTS))
                .extracting(
                        Rows.Row::number,
                        row -> row.idHigh() != 0,
                        row -> row.id() & 0xFFFF,
                        Rows.Row::vector,
                        Rows.Row::payload)
                .containsExactly(
                        tuple(0L, false, 5L, floats(1, 2.5f), "{\"text\":\"text ä\"}"),
                        tuple(1L, true, 0x5678L, floats(3, 4), "{\"extra\":{\"other\":[9]},\"a\":[1,{\"b\":2}]}"),
                        tuple(2L, true, 2L, floats(5, 6), ""),
                        tuple(3L, true, 3L, floats(7, 8), "{\"text\":12.5}"));
        assertThat(Rows.read(file, ReadOptions.DEFAULTS, 3)).hasSize(1);
    }

    @Test
    void jsonLinesRejectsInvalidRowsAndContinues() throws IOException {
        Path file = file(
                "bad.jsonl",
                "{\"id\": 1, \"vector\": [1, \"2\"]}\n"
                        + "{\"id\": 1.5, \"vector\": [1]}\n"
                        + "{\"id\": 1}\n"
                        + "{\"id\": 1, \"vector\": [1,\n"
                        + "[1] [2]\n"
                        + "17\n"
                        + "{\"id\": -1, \"vector\": [1]}\n"
                        + "{\"id\": 2, \"vector\": 3}\n"
                        + "[1]\n");
        assertThat(Rows.read(file, ReadOptions.DEFAULTS))
                .extracting(Rows.Row::reason)
                .satisfiesExactly(
                        reason -> assertThat(reason).contains("element 1"),
                        reason -> assertThat(reason).contains("'1.5' must be an integer or a string"),
                        reason -> assertThat(reason).contains("'vector' is null or missing"),
                        reason -> assertThat(reason).contains("invalid JSON"),
                        reason -> assertThat(reason).contains("trailing content"),
                        reason -> assertThat(reason).contains("expected a JSON object or array"),
                        reason -> assertThat(reason).isEmpty(),
                        reason -> assertThat(reason).contains("not an array"),
                        reason -> assertThat(reason).isEmpty());

        Path keyed = file("keyed.jsonl", "{\"vector\":[1]}\n{\"key\":1,\"vector\":[1]}\n");
        assertThat(Rows.read(keyed, columns("key", null, null)).getFirst().reason())
                .contains("'key' is null or missing");
    }

    @Test
    void rejectsOversizedLineAndContinues() throws IOException {
        Path file = directory.resolve("long.jsonl");
        Files.write(file, new byte[LineReader.MAX_LENGTH + 10]);
        Files.writeString(file, "\n[1]", java.nio.file.StandardOpenOption.APPEND);
        assertThat(Rows.read(file, ReadOptions.DEFAULTS))
                .extracting(Rows.Row::reason)
                .satisfiesExactly(
                        reason -> assertThat(reason).contains("longer than"),
                        reason -> assertThat(reason).isEmpty());
    }

    @Test
    void takesTheMostFrequentDimension() throws IOException {
        assertThat(Rows.dimension(file("wide.jsonl", "[" + "1,".repeat(70_000) + "1]\n[1]\n[2]\n")))
                .isEqualTo(1);
        Path none = file("none.jsonl", "{}\n");
        assertThatThrownBy(() -> Rows.dimension(none)).hasMessageContaining("no valid vector");
        assertThat("ä".getBytes(StandardCharsets.UTF_8)).hasSize(2);
    }
}
