package io.grape.cli.demo;

import io.grape.ingest.gvec.VectorFile;
import io.grape.model.Payloads;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalInt;

/**
 * In-memory word embeddings. A word's id is its row number, and rows are ordered from most to least frequent.
 *
 * <p>Immutable and thread-safe. Uses about {@code 4 * count * dimension} bytes of heap.
 */
public final class WordVectors {
    private final String[] words;
    private final float[][] rows;
    private final Map<String, Integer> idByWord;

    private WordVectors(String[] words, float[][] rows) {
        this.words = words;
        this.rows = rows;
        this.idByWord = HashMap.newHashMap(words.length);
        for (int id = 0; id < words.length; id++) {
            idByWord.put(words[id], id);
        }
    }

    /**
     * Loads a vector file.
     *
     * @param limit maximum number of words to read from the start of the file
     * @throws IOException if the file cannot be read
     * @throws io.grape.codecs.GrapeException with {@code DATA_CORRUPT} or {@code DATA_FORMAT_UNSUPPORTED} if the file
     *     is invalid
     */
    public static WordVectors load(Path path, int limit) throws IOException {
        try (VectorFile file = VectorFile.open(path)) {
            int count = Math.min(limit, file.count());
            String[] words = new String[count];
            float[][] rows = new float[count][file.dimension()];
            for (int id = 0; id < count; id++) {
                words[id] = file.label(id);
                file.vector(id, rows[id]);
            }
            return new WordVectors(words, rows);
        }
    }

    /** Returns the number of words. */
    public int count() {
        return words.length;
    }

    /** Returns the vector dimension. */
    public int dimension() {
        return rows[0].length;
    }

    /** Returns the word with the given id. */
    public String word(int id) {
        return words[id];
    }

    /** Returns the point payload for an id: a JSON object with the word as {@code text}, and its {@code length}. */
    public byte[] payload(int id) {
        return Payloads.toBytes(Payloads.empty().put("text", words[id]).put("length", words[id].length()));
    }

    /** Returns the vector with the given id. The caller must not modify it. */
    public float[] vector(int id) {
        return rows[id];
    }

    /** Returns the id of a word, ignoring case, or empty if it is not in the vocabulary. */
    public OptionalInt id(String word) {
        Integer id = idByWord.get(word.strip().toLowerCase(Locale.ROOT));
        return id == null ? OptionalInt.empty() : OptionalInt.of(id);
    }
}
