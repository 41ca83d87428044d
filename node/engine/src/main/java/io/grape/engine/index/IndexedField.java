package io.grape.engine.index;

import io.grape.engine.filter.FieldValues;
import io.grape.engine.filter.ValueKeys;
import io.grape.model.GeoPoint;
import io.grape.model.PayloadPath;
import io.grape.model.Scalars;
import io.grape.model.TextAnalysis;
import io.grape.model.schema.IndexType;
import io.grape.model.schema.PayloadIndex;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.apache.lucene.util.UnicodeUtil;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Maps the values of a payload field to terms (keyword, UUID, text), locations (geo) or {@link NumberKey}s (all other
 * types).
 *
 * @param hasPositions whether there is a {@link PhraseField}
 * @param documentDepth see {@link PayloadIndex#documentDepth}
 * @param name Lucene field name: a hash of the definition, so that a redefined index shares nothing with the old one
 */
record IndexedField(
        PayloadPath path,
        IndexType type,
        TextAnalysis analysis,
        boolean scoring,
        boolean hasPositions,
        int documentDepth,
        String name) {
    /** Keeps a term well below Lucene's limit of 32,766 bytes. */
    private static final int MAX_TERM_LENGTH = 4096;

    static IndexedField of(PayloadPath path, PayloadIndex index) {
        // The lengths disambiguate stop words that contain the list separator.
        List<Integer> lengths =
                index.analysis().stopwords().stream().map(String::length).toList();
        // An index without the later options keeps the name that 0.4.0 gave it, and so is not rebuilt.
        String definition = index.type() + " " + path + " " + lengths
                + index.analysis().toString().replace(", extendedFolding=false]", "]")
                + (index.scoring() ? " scoring" : "") + (index.nested() == null ? "" : " nested")
                + (needsPositions(index) ? " positions" : "");
        ByteBuffer bytes = ByteBuffer.allocate(definition.length() * Character.BYTES);
        bytes.asCharBuffer().put(definition);
        return new IndexedField(
                path,
                index.type(),
                index.analysis(),
                index.scoring(),
                needsPositions(index),
                index.documentDepth(),
                UUID.nameUUIDFromBytes(bytes.array()).toString());
    }

    /** A token of a phrase of prefixes stands for any number of terms, whose positions cost more to merge than the texts to read. */
    private static boolean needsPositions(PayloadIndex index) {
        return index.type() == IndexType.TEXT
                && index.phraseMatching()
                && index.analysis().tokenizer() != TextAnalysis.Tokenizer.PREFIX;
    }

    /** Returns whether a string converts to a Lucene term without loss. */
    static boolean isTerm(String text) {
        return text.length() <= MAX_TERM_LENGTH && UnicodeUtil.validUTF16String(text);
    }

    /**
     * Returns the term for a token of a text, or null for none. No lookup asks for a token that is not a term, but under the
     * prefix tokenizer it can ask for the start of one.
     */
    static @Nullable String termOfToken(String token, boolean matchesPrefixes) {
        if (matchesPrefixes && token.length() > MAX_TERM_LENGTH) {
            boolean splitsPair = Character.isHighSurrogate(token.charAt(MAX_TERM_LENGTH - 1));
            return termOfToken(token.substring(0, MAX_TERM_LENGTH - (splitsPair ? 1 : 0)), false);
        }
        return isTerm(token) ? token : null;
    }

    /** Returns whether the postings count exactly the occurrences of a token, and not also those of longer ones. */
    static boolean isCounted(String token) {
        return token.length() < MAX_TERM_LENGTH - 1 && isTerm(token);
    }

    /** Returns the name of the Lucene field that holds the tokens of rows with {@link Flag#SPLIT}. */
    String partsName() {
        return name + "-parts";
    }

    boolean isDefinedBy(@Nullable PayloadIndex index) {
        return index != null
                && type == index.type()
                && analysis.equals(index.analysis())
                && scoring == index.scoring()
                && hasPositions == needsPositions(index)
                && documentDepth == index.documentDepth();
    }

    boolean isNested() {
        return documentDepth > 0;
    }

    /** Returns the field's values in each object of a nested index's array, or else in the whole payload. */
    List<List<JsonNode>> documents(JsonNode payload) {
        if (!isNested()) {
            return List.of(path.values(payload));
        }
        return path.first(documentDepth).values(payload).stream()
                .filter(JsonNode::isObject)
                .map(path.after(documentDepth)::values)
                .toList();
    }

    /** Returns whether whole strings are indexed as terms. */
    boolean hasKeywords() {
        return type == IndexType.KEYWORD || type == IndexType.UUID;
    }

    /** Returns the distinct results of {@link #convert} for a payload. */
    Set<Object> values(JsonNode payload) {
        Set<Object> values = new HashSet<>();
        for (JsonNode element : FieldValues.flatten(path.values(payload))) {
            Object value = convert(element);
            if (value != null) {
                values.add(value);
            }
        }
        return values;
    }

    /** Returns a value as a String, a GeoPoint or a canonical Number, or null if it does not have the indexed type. */
    @Nullable
    Object convert(JsonNode value) {
        return switch (type) {
            case KEYWORD, TEXT -> value.isString() ? value.stringValue() : null;
            case UUID -> value.isString() ? ValueKeys.canonicalUuid(value.stringValue()) : null;
            case INTEGER -> value.isNumber() ? Scalars.integer(value.numberValue()) : null;
            case FLOAT -> value.isNumber() ? Scalars.canonical(value.numberValue()) : null;
            case BOOL -> value.isBoolean() ? number(value.booleanValue()) : null;
            case DATETIME -> ValueKeys.micros(value);
            case GEO -> GeoPoint.from(value);
        };
    }

    /** Returns the number under which a Boolean or a Number is indexed. */
    static Number number(Object value) {
        return value instanceof Boolean flag ? Long.valueOf(flag ? 1 : 0) : (Number) value;
    }

    /** Returns a number as ordered reads report it: a float index gives a Double unless that would round it. */
    Number orderValue(Number number) {
        Number rounded = number.doubleValue();
        return type == IndexType.FLOAT && Scalars.compareNumbers(number, rounded) == 0 ? rounded : number;
    }
}
