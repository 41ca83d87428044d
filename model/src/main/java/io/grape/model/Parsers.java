package io.grape.model;

import java.io.InputStream;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.TokenStreamFactory;
import tools.jackson.core.exc.StreamReadException;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.dataformat.cbor.CBORFactory;

/**
 * Creates Jackson parsers whose results and heap use do not depend on earlier input. Thread-safe.
 *
 * <p>A Jackson factory keeps thousands of member names, of any length, in a hash table with a random seed. By default it
 * fails on collisions, which would make replicas disagree. This class turns that off, and replaces the factory before
 * long names can fill the heap.
 */
public final class Parsers {
    /** The names in shorter documents cannot take more than a few megabytes, so such documents are not counted. */
    private static final int MIN_COUNTED_BYTES = 512;

    private static final int BYTES_PER_FACTORY = 1 << 20;

    /** These limits decide the outcome of log entries, so they must not follow Jackson's defaults. */
    private static final StreamReadConstraints LIMITS = StreamReadConstraints.builder()
            .maxNestingDepth(500)
            .maxNameLength(50_000)
            .maxNumberLength(1_000)
            .build();

    private static final JsonMapper TREES = JsonMapper.builder()
            .disable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .build();

    private final AtomicLong parsedBytes = new AtomicLong();
    private volatile TokenStreamFactory factory;

    private Parsers(TokenStreamFactory factory) {
        this.factory = factory;
    }

    /** Returns a source of JSON parsers. */
    public static Parsers json() {
        return json(LIMITS);
    }

    /** Returns a source of JSON parsers with other limits. */
    public static Parsers json(StreamReadConstraints limits) {
        return new Parsers(JsonFactory.builder()
                .disable(TokenStreamFactory.Feature.FAIL_ON_SYMBOL_HASH_OVERFLOW)
                .streamReadConstraints(limits)
                .build());
    }

    /** Returns a source of CBOR parsers for documents of at most {@code maxTokens} tokens. */
    public static Parsers cbor(int maxTokens) {
        return new Parsers(CBORFactory.builder()
                .disable(TokenStreamFactory.Feature.FAIL_ON_SYMBOL_HASH_OVERFLOW)
                .streamReadConstraints(LIMITS.rebuild().maxTokenCount(maxTokens).build())
                .build());
    }

    /** Returns a source of parsers that fail on a repeated member, of which a tree would keep only the last. */
    public Parsers rejectingDuplicates() {
        return new Parsers(factory.rebuild()
                .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                .build());
    }

    /** Returns a source of JSON parsers from a factory that is derived from this one's. */
    public Parsers with(UnaryOperator<JsonFactory> derive) {
        return new Parsers(derive.apply((JsonFactory) factory));
    }

    /** Returns a parser, which the caller closes. */
    public JsonParser open(byte[] bytes, int offset, int length) {
        return factoryFor(length).createParser(ObjectReadContext.empty(), bytes, offset, length);
    }

    /** Returns a parser of a stream with the given length in bytes. The caller closes it. */
    public JsonParser open(InputStream in, int length) {
        return factoryFor(length).createParser(ObjectReadContext.empty(), in);
    }

    private TokenStreamFactory factoryFor(int length) {
        TokenStreamFactory current = factory;
        if (length >= MIN_COUNTED_BYTES && parsedBytes.addAndGet(length) > BYTES_PER_FACTORY) {
            parsedBytes.set(0);
            factory = current.copy();
        }
        return current;
    }

    /** Parses a document, or throws {@link ModelException#malformed}. Empty input gives a missing node. */
    public JsonNode parse(byte[] bytes) {
        return parse(bytes, 0, bytes.length, Parsers::readValue);
    }

    /** Parses a document like {@link #parse(byte[])}, with another reader than {@link #readValue}. */
    public JsonNode parse(byte[] bytes, int offset, int length, Function<JsonParser, JsonNode> reader) {
        try {
            return readDocument(open(bytes, offset, length), reader);
        } catch (RuntimeException cause) {
            // Not only JacksonException: the JDK's number classes reject some corrupt input first.
            throw ModelException.malformed("invalid " + factory.getFormatName() + ": "
                    + String.valueOf(cause.getMessage()).replaceAll("\\s{1,8}at \\[Source: [^;]*; ", " at ["));
        }
    }

    /** Reads the value that starts at the parser's current token; throws {@link JacksonException} if it is invalid. */
    public static JsonNode readValue(JsonParser parser) {
        return TREES.readTree(parser);
    }

    JsonNode readDocument(byte[] bytes) {
        return readDocument(open(bytes, 0, bytes.length), Parsers::readValue);
    }

    /** Reads a whole document and closes the parser; throws {@link JacksonException} if it is invalid. */
    public static JsonNode readDocument(JsonParser parser, Function<JsonParser, JsonNode> reader) {
        try (parser) {
            if (parser.nextToken() == null) {
                return MissingNode.getInstance();
            }
            JsonNode tree = reader.apply(parser);
            requireEnd(parser);
            return tree;
        }
    }

    static void requireEnd(JsonParser parser) {
        if (parser.nextToken() != null) {
            throw new StreamReadException(parser, "Trailing token after the value");
        }
    }
}
