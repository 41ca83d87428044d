package io.grape.engine.text;

import java.util.Locale;
import java.util.PrimitiveIterator;
import java.util.function.IntPredicate;
import java.util.function.UnaryOperator;
import opennlp.tools.stemmer.snowball.SnowballStemmer.ALGORITHM;
import org.jspecify.annotations.Nullable;
import org.tartarus.snowball.SnowballStemmer;

/**
 * The Snowball stemmers in the versions that Qdrant has, which date from about 2017. OpenNLP 2.1 has those that have changed
 * since, and Lucene 10 those that had changed before.
 */
final class QdrantStemmers {
    /** The vowels of Finnish, and the consonants that occur in its suffixes. */
    private static final String FINNISH_LETTERS = "aeiouyäödhjklmnpst";

    /** Longer words are rare, and would let a client fill the heap. */
    private static final int MAX_CACHED_CHARS = 24;

    /** Recent stems, by the hash of their word. Threads race on the slots, which is harmless because entries are immutable. */
    private static final @Nullable Stem[] CACHE = new Stem[1 << 14];

    private record Stem(String language, String word, String stem) {}

    private QdrantStemmers() {}

    /** Returns a stemmer that is not thread-safe. It changes nothing if Qdrant has none for the language. */
    static UnaryOperator<String> of(@Nullable String language) {
        if (language == null) {
            return UnaryOperator.identity();
        }
        UnaryOperator<String> stemmer = uncached(language);
        return word -> {
            int slot = word.hashCode() & (CACHE.length - 1);
            Stem known = CACHE[slot];
            if (known != null && known.word().equals(word) && known.language().equals(language)) {
                return known.stem();
            }
            String stem = stemmer.apply(word);
            if (word.length() <= MAX_CACHED_CHARS) {
                CACHE[slot] = new Stem(language, word, stem);
            }
            return stem;
        };
    }

    private static UnaryOperator<String> uncached(String language) {
        return switch (language) {
            case "danish", "english", "french", "german", "italian", "romanian", "russian", "swedish" -> {
                var stemmer = new opennlp.tools.stemmer.snowball.SnowballStemmer(
                        ALGORITHM.valueOf(language.toUpperCase(Locale.ROOT)));
                yield word -> stemmer.stem(word).toString();
            }
            case "arabic", "armenian", "dutch", "greek", "hungarian", "norwegian", "portuguese", "spanish" ->
                lucene(language);
            case "tamil", "turkish" -> lucene(language);
            case "finnish" -> finnish(lucene(language));
            default -> UnaryOperator.identity();
        };
    }

    /** Returns Lucene's stemmer, which is not thread-safe. */
    static UnaryOperator<String> lucene(String language) {
        String name = Character.toUpperCase(language.charAt(0)) + language.substring(1);
        SnowballStemmer stemmer;
        try {
            stemmer = Class.forName("org.tartarus.snowball.ext." + name + "Stemmer")
                    .asSubclass(SnowballStemmer.class)
                    .getConstructor()
                    .newInstance();
        } catch (ReflectiveOperationException ex) {
            throw new LinkageError("Lucene has no stemmer for " + language, ex);
        }
        return word -> {
            stemmer.setCurrent(word);
            stemmer.stem();
            return stemmer.getCurrent();
        };
    }

    /**
     * Qdrant's version takes digits and foreign letters for consonants, and OpenNLP's misses some suffixes. So each other character
     * is stemmed as "b" or "c", whichever keeps doubles apart from pairs. Stemming removes only the last ones, so the rest return in order.
     */
    private static UnaryOperator<String> finnish(UnaryOperator<String> stemmer) {
        return word -> {
            IntPredicate isOther = letter -> FINNISH_LETTERS.indexOf(letter) < 0;
            StringBuilder masked = new StringBuilder();
            int[] letters = word.codePoints().toArray();
            for (int i = 0; i < letters.length; i++) {
                boolean followsB = i > 0 && masked.charAt(i - 1) == 'b';
                boolean isDouble = i > 0 && letters[i - 1] == letters[i];
                char mask = followsB == isDouble ? 'b' : 'c';
                masked.append(isOther.test(letters[i]) ? mask : (char) letters[i]);
            }
            PrimitiveIterator.OfInt others = word.codePoints().filter(isOther).iterator();
            int[] stem = stemmer.apply(masked.toString())
                    .chars()
                    .map(letter -> isOther.test(letter) ? others.nextInt() : letter)
                    .toArray();
            return new String(stem, 0, stem.length);
        };
    }
}
