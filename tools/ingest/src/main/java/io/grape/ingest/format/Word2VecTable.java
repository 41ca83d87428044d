package io.grape.ingest.format;

import io.grape.mapping.MappingException;
import io.grape.model.Vector;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads the binary format of word2vec and gensim. The first line holds the row count and the dimension. Each row is a
 * word, a space, the components as little-endian float32, and an optional newline.
 */
final class Word2VecTable implements Table {
    private static final Pattern HEADER = Pattern.compile("(\\d{1,18}) (\\d{1,6})\\s*");
    private static final int MAX_WORD_BYTES = 1 << 16;

    private final OpenFile file;
    private final InputStream in;
    private final long rowCount;
    private final byte[] components;
    private long row;

    Word2VecTable(OpenFile file) throws IOException {
        this.file = file;
        in = file.stream();
        Matcher header = HEADER.matcher(new String(readUntil('\n'), StandardCharsets.ISO_8859_1));
        int dimension = header.matches() ? Integer.parseInt(header.group(2)) : 0;
        if (dimension < 1 || dimension > Vector.MAX_DIMENSION) {
            throw file.corrupt("the first line must hold the row count and a dimension up to " + Vector.MAX_DIMENSION);
        }
        rowCount = Long.parseLong(header.group(1));
        components = new byte[dimension * Float.BYTES];
    }

    /** Recognises the start of a file. The text format has the same first line, but no control characters. */
    static boolean matches(String prefix) {
        return HEADER.matcher(prefix.lines().findFirst().orElse("")).matches()
                && prefix.chars().anyMatch(c -> c < ' ' && !Character.isWhitespace(c));
    }

    @Override
    public @Nullable Map<String, @Nullable Object> next() throws IOException {
        if (row == rowCount) {
            if (readUntil(' ').length > 0) {
                throw file.corrupt("more data follows the " + rowCount + " rows that the first line declares");
            }
            return null;
        }
        ByteBuffer word = ByteBuffer.wrap(readUntil(' '));
        if (in.readNBytes(components, 0, components.length) < components.length) {
            throw file.corrupt("the first line declares " + rowCount + " rows, but the file ends in row " + row);
        }
        row++;
        Map<String, @Nullable Object> values = Table.row(VECTOR, ElementType.FLOAT32.readList(components));
        try {
            values.put(
                    WordTable.WORD,
                    StandardCharsets.UTF_8.newDecoder().decode(word).toString());
        } catch (CharacterCodingException invalid) {
            throw new MappingException("the word is not UTF-8: " + invalid.getMessage());
        }
        return values;
    }

    /** Reads up to a delimiter or the end of the file, without leading newlines. */
    private byte[] readUntil(char delimiter) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        for (int next = in.read(); next >= 0 && next != delimiter; next = in.read()) {
            if (bytes.size() == MAX_WORD_BYTES) {
                throw file.corrupt("row " + row + " starts with a word of more than " + MAX_WORD_BYTES + " bytes");
            }
            if (next != '\n' || bytes.size() > 0) {
                bytes.write(next);
            }
        }
        return bytes.toByteArray();
    }

    @Override
    public long rowCount() {
        return rowCount;
    }
}
