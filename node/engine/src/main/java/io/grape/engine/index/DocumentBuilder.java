package io.grape.engine.index;

import io.grape.engine.filter.FieldValues;
import io.grape.engine.filter.PayloadReader;
import io.grape.engine.text.TextAnalyzer;
import io.grape.model.GeoPoint;
import io.grape.model.TextAnalysis;
import io.grape.model.schema.IndexType;
import io.grape.platform.RowHash;
import io.grape.vectors.model.Column;
import io.grape.vectors.model.Row;
import io.grape.vectors.search.StoreView;
import io.grape.vectors.search.WorkMeter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import org.apache.lucene.analysis.TokenStream;
import org.apache.lucene.analysis.tokenattributes.BytesTermAttribute;
import org.apache.lucene.analysis.tokenattributes.TermFrequencyAttribute;
import org.apache.lucene.document.BinaryDocValuesField;
import org.apache.lucene.document.BinaryPoint;
import org.apache.lucene.document.DoublePoint;
import org.apache.lucene.document.Field;
import org.apache.lucene.document.FieldType;
import org.apache.lucene.document.FloatPoint;
import org.apache.lucene.document.IntPoint;
import org.apache.lucene.document.KeywordField;
import org.apache.lucene.document.NumericDocValuesField;
import org.apache.lucene.document.StringField;
import org.apache.lucene.index.IndexOptions;
import org.apache.lucene.index.IndexWriter;
import org.apache.lucene.index.IndexableField;
import org.apache.lucene.util.AttributeFactory;
import org.apache.lucene.util.BytesRef;
import org.apache.lucene.util.StringHelper;
import org.apache.lucene.util.Version;
import tools.jackson.databind.JsonNode;

/**
 * Converts rows to Lucene documents. Not thread-safe.
 *
 * <table>
 * <caption>Document format, version 4</caption>
 * <tr><th>Field</th><th>Content</th></tr>
 * <tr><td>{@code row}</td><td>Row number, as a point and as a doc value</td></tr>
 * <tr><td>{@code fingerprint}</td><td>Doc value; see {@link #fingerprint}</td></tr>
 * <tr><td>{@code content}</td><td>Doc value; see {@link #content}</td></tr>
 * <tr><td>{@code flags}</td><td>A term for each {@link Flag} of each field</td></tr>
 * <tr><td>One per payload index</td><td>Distinct terms, {@link OrderKey} points, or (lat, lon) double points. For facets,
 * keywords, UUIDs, integers and booleans are both terms and doc values</td></tr>
 * <tr><td>Per text index with scoring</td><td>Terms with frequencies, and the totals of the row; see {@link ScoredField}</td></tr>
 * <tr><td>Per {@link PhraseField}</td><td>Terms with positions</td></tr>
 * <tr><td>Per {@link SparseField}</td><td>A term per index, with the weight as its frequency; the largest weight as a point</td></tr>
 * </table>
 *
 * <p>Lucene holds a whole document on the heap, so a text that does not fit is {@linkplain Flag#SPLIT split}. Its row gets further
 * documents, each with the first three fields and a run of the tokens, whose frequencies are their counts within that run.
 */
final class DocumentBuilder {
    static final String ROW = "row";
    static final String FINGERPRINT = "fingerprint";
    static final String CONTENT = "content";

    /**
     * Maximum distinct values and tokens in a document, each of which takes hundreds of bytes of heap. A field that does not
     * fit gets {@link Flag#SPLIT} if it is a text, and otherwise {@link Flag#RECHECK}.
     */
    private static final int MAX_VALUES = 1 << 16;

    private static final int FORMAT_VERSION = 4;
    private static final FieldType TOKENS = streamType(IndexOptions.DOCS, false);
    private static final FieldType WEIGHTS = streamType(IndexOptions.DOCS_AND_CUSTOM_FREQS, false);
    private static final FieldType COUNTS = streamType(IndexOptions.DOCS_AND_FREQS, false);
    private static final FieldType POSITIONS = streamType(IndexOptions.DOCS_AND_FREQS_AND_POSITIONS, false);
    private static final FieldType NORMED_WEIGHTS = streamType(IndexOptions.DOCS_AND_CUSTOM_FREQS, true);

    private final IndexLayout layout;
    private final long layoutHash;
    private final PayloadReader payloads = new PayloadReader();
    private final Map<TextAnalysis, TextAnalyzer> analyzers = new HashMap<>();
    private final Map<String, TermStream> streams = new HashMap<>();
    private final List<IndexableField> document = new ArrayList<>();
    private final ContentHash hash = new ContentHash();
    private final Row stored = new Row();
    private int remainingValues;
    private int remainingPositions;
    private int tokenCount;
    private long roundedId;

    DocumentBuilder(IndexLayout layout) {
        this.layout = layout;
        layout.fields().keySet().forEach(key -> payloads.require(key.path()));
        // Lucene and the JDK supply the stemmers and the Unicode tables.
        String definition = FORMAT_VERSION + " " + Version.LATEST + " "
                + Runtime.version().feature()
                + layout.fields().values().stream().map(IndexedField::name).toList() + layout.sparseColumns();
        this.layoutHash = StringHelper.murmurhash3_x64_128(new BytesRef(definition))[0];
    }

    /** Returns a hash of everything that a row's document depends on: the format, the layout and the row. Reads no value. */
    long fingerprint(StoreView view, int row) {
        return layoutHash
                + RowHash.ofPoint(view.idHigh(row), view.idLow(row), view.version(row), view.blobChecksum(row));
    }

    /** Like {@link #fingerprint}, but reads the row, and hashes only its sparse vectors and the payload keys with an index. */
    BytesRef content(StoreView view, int row) {
        return content(view, row, payloads.read(view, row, WorkMeter.UNLIMITED));
    }

    private BytesRef content(StoreView view, int row, JsonNode payload) {
        hash.reset();
        hash.add(layoutHash);
        hash.add(OrderKey.roundedId(view, row, stored));
        for (int column : layout.sparseColumns()) {
            hash.add(view.read(row, column, stored), column);
        }
        hash.add(payload);
        return hash.finish();
    }

    /** Adds the documents of a live row to the index. If a value is damaged, it throws before adding any. */
    void add(StoreView view, int row, IndexWriter index) throws IOException {
        JsonNode payload = payloads.read(view, row, WorkMeter.UNLIMITED);
        List<IndexableField> identity = List.of(
                new IntPoint(ROW, row),
                new NumericDocValuesField(ROW, row),
                new NumericDocValuesField(FINGERPRINT, fingerprint(view, row)),
                new BinaryDocValuesField(CONTENT, content(view, row, payload)));
        document.clear();
        document.addAll(identity);
        remainingValues = MAX_VALUES;
        remainingPositions = MAX_VALUES;
        roundedId = OrderKey.roundedId(view, row, stored);
        for (int column : layout.sparseColumns()) {
            addSparse(Column.sparse(column), view.read(row, column, stored));
        }
        for (IndexedField field : layout.fields().values()) {
            addField(field, payload);
            if (field.type() == IndexType.TEXT
                    && !(field.scoring() ? addCounts(field, payload) : addTokens(field, payload))) {
                addParts(field, payload, identity, index);
            }
            if (field.hasPositions()) {
                addFlag(field.name(), Flag.NO_POSITIONS, !addPositions(field, payload));
            }
        }
        index.addDocument(document);
    }

    private void addField(IndexedField field, JsonNode payload) {
        List<JsonNode> values = field.path().values(payload);
        List<JsonNode> elements = FieldValues.flatten(values);
        Set<Object> distinct = new HashSet<>(2);
        int nulls = 0;
        boolean recheck = false;
        boolean respelled = false;
        for (JsonNode element : elements) {
            nulls += element.isNull() ? 1 : 0;
            Object value = field.convert(element);
            if (value != null && distinct.size() <= remainingValues) {
                distinct.add(value);
            }
            respelled |= value instanceof String term && !term.equals(element.stringValue());
            // Conditions that use this index also apply to these values.
            recheck |= (field.type() == IndexType.INTEGER && element.isNumber() && value == null)
                    || (field.type() == IndexType.UUID && element.isString() && value == null);
        }
        recheck |= field.type() != IndexType.TEXT && (distinct.size() > remainingValues || !addValues(field, distinct));

        addFlag(field.name(), Flag.RECHECK, recheck);
        addFlag(field.name(), Flag.RESPELLED, respelled);
        addFlag(field.name(), Flag.MISSING, distinct.isEmpty());
        addFlag(field.name(), Flag.EMPTY, FieldValues.isEmpty(values));
        addFlag(
                field.name(),
                Flag.EMPTY_IN_OBJECT,
                field.isNested() && field.documents(payload).stream().anyMatch(FieldValues::isEmpty));
        addFlag(field.name(), Flag.NULL, FieldValues.any(values, JsonNode::isNull));
        addFlag(field.name(), Flag.CONTAINS_NULL, nulls > 0);
        addFlag(field.name(), Flag.NOT_SINGLE, elements.size() - nulls != 1);
    }

    /** Returns false if a value had to be omitted. */
    private boolean addValues(IndexedField field, Set<Object> values) {
        String name = field.name();
        remainingValues -= values.size();
        boolean complete = true;
        for (Object value : values) {
            switch (value) {
                case Number number when NumberKey.of(number).isExact() -> addNumber(field, NumberKey.of(number));
                case GeoPoint point -> document.add(new DoublePoint(name, point.lat(), point.lon()));
                case String text
                when IndexedField.isTerm(text) -> document.add(new KeywordField(name, text, Field.Store.NO));
                default -> complete = false;
            }
        }
        return complete;
    }

    private void addNumber(IndexedField field, NumberKey key) {
        document.add(new BinaryPoint(field.name(), new OrderKey(key, roundedId).pack()));
        if (field.type() == IndexType.INTEGER || field.type() == IndexType.BOOL) {
            document.add(new KeywordField(field.name(), new BytesRef(key.pack()), Field.Store.NO));
        }
    }

    /** Returns false, and adds nothing, unless every token fits. */
    private boolean addTokens(IndexedField field, JsonNode payload) {
        Set<String> distinct = new HashSet<>();
        if (anyTerm(
                field, field.path().values(payload), term -> distinct.add(term) && distinct.size() > remainingValues)) {
            return false;
        }

        remainingValues -= distinct.size();
        document.add(field(field.name(), distinct, TOKENS));
        return true;
    }

    /** Tests the terms of some values in order, and returns whether one passed. Leaves the number of tokens in {@link #tokenCount}. */
    private boolean anyTerm(IndexedField field, List<JsonNode> values, Predicate<String> test) {
        TextAnalyzer analyzer = analyzers.computeIfAbsent(field.analysis(), TextAnalyzer::new);
        tokenCount = 0;
        Predicate<String> testTerm = token -> {
            tokenCount++;
            String term = IndexedField.termOfToken(token, analyzer.matchesPrefixes());
            return term != null && test.test(term);
        };
        return field.scoring()
                ? ScoredField.anyToken(values, analyzer, testTerm)
                : FieldValues.anyElement(
                        values, value -> value.isString() && analyzer.anyDocumentToken(value.stringValue(), testTerm));
    }

    /** Returns false unless every token fits. */
    private boolean addPositions(IndexedField field, JsonNode payload) {
        List<TextAnalyzer> variants =
                analyzers.computeIfAbsent(field.analysis(), TextAnalyzer::new).variants();
        for (int variant = 0; variant < variants.size(); variant++) {
            TextAnalyzer analyzer = variants.get(variant);
            List<String> terms = new ArrayList<>();
            Predicate<String> overflows = token -> terms.add(IndexedField.isTerm(token) ? token : PhraseField.GAP)
                    && terms.size() > remainingPositions;
            if (FieldValues.anyElement(
                    field.path().values(payload),
                    value -> value.isString()
                            && (overflows.test(PhraseField.GAP)
                                    || analyzer.anyPhraseToken(value.stringValue(), overflows)))) {
                return false;
            }
            remainingPositions -= terms.size();
            document.add(field(PhraseField.of(field, variant).name(), terms, POSITIONS));
        }
        return true;
    }

    private Field field(String name, Collection<String> terms, FieldType type) {
        Iterator<String> remaining = terms.iterator();
        TermStream stream = streams.computeIfAbsent(name, _ -> new TermStream());
        stream.set(terms.size(), _ -> stream.term.setBytesRef(new BytesRef(remaining.next())));
        return new Field(name, stream, type);
    }

    /** Writes the tokens of a text to the index in documents of their own. */
    private void addParts(IndexedField field, JsonNode payload, List<IndexableField> identity, IndexWriter index) {
        Map<String, Integer> counts = new HashMap<>();
        Runnable flush = () -> {
            List<IndexableField> part = new ArrayList<>(identity);
            part.add(frequencies(field.partsName(), COUNTS, counts, Integer::intValue));
            try {
                index.addDocument(part);
            } catch (IOException ex) {
                throw new UncheckedIOException(ex);
            }
            counts.clear();
        };

        long totals = 0;
        for (List<JsonNode> values : field.scoring()
                ? field.documents(payload)
                : List.of(field.path().values(payload))) {
            anyTerm(field, values, term -> {
                if (counts.size() == MAX_VALUES) {
                    flush.run();
                }
                counts.merge(term, 1, Integer::sum);
                return false;
            });
            totals += ScoredField.totals(tokenCount);
        }
        flush.run();
        addFlag(field.name(), Flag.SPLIT, true);
        addTotals(field, field.scoring() ? totals : 0);
    }

    /** What a {@link ScoredField} holds of one token in one row. */
    private record Occurrences(int maxCount, int minLength, int documents) {
        Occurrences plus(Occurrences other) {
            return new Occurrences(
                    Math.max(maxCount, other.maxCount),
                    Math.min(minLength, other.minLength),
                    documents + other.documents);
        }

        int frequency() {
            return ScoredField.frequency(maxCount, minLength);
        }
    }

    /** Returns false, and adds nothing, unless every token fits. */
    private boolean addCounts(IndexedField field, JsonNode payload) {
        Map<String, Occurrences> tokens = new HashMap<>();
        long totals = 0;
        for (List<JsonNode> values : field.documents(payload)) {
            Map<String, Integer> counts = new HashMap<>();
            Predicate<String> overflows = token -> counts.merge(token, 1, Integer::sum) > ScoredField.MAX_COUNT
                    || tokens.size() + counts.size() > remainingValues;
            if (anyTerm(field, values, overflows)) {
                return false;
            }
            int length = ScoredField.round(tokenCount);
            counts.forEach((token, count) -> tokens.merge(token, new Occurrences(count, length, 1), Occurrences::plus));
            totals += ScoredField.totals(tokenCount);
        }
        remainingValues -= tokens.size();
        // A norm stands for one length, but a nested index has several.
        document.add(
                frequencies(field.name(), field.isNested() ? WEIGHTS : NORMED_WEIGHTS, tokens, Occurrences::frequency));
        if (field.isNested()) {
            document.add(frequencies(ScoredField.objectsName(field), COUNTS, tokens, Occurrences::documents));
        }
        addTotals(field, totals);
        return true;
    }

    private void addTotals(IndexedField field, long totals) {
        for (long bits = totals; bits != 0; bits &= bits - 1) {
            BytesRef bit = ScoredField.bitTerm(Long.numberOfTrailingZeros(bits));
            document.add(new StringField(ScoredField.totalsName(field), bit, Field.Store.NO));
        }
    }

    private <T> Field frequencies(String name, FieldType type, Map<String, T> tokens, ToIntFunction<T> frequency) {
        Iterator<Map.Entry<String, T>> entries = tokens.entrySet().iterator();
        TermStream stream = streams.computeIfAbsent(name, _ -> new TermStream());
        stream.set(tokens.size(), _ -> {
            Map.Entry<String, T> token = entries.next();
            stream.term.setBytesRef(new BytesRef(token.getKey()));
            stream.frequency.setTermFrequency(frequency.applyAsInt(token.getValue()));
        });
        return new Field(name, stream, type);
    }

    private void addSparse(Column column, Row row) {
        int[] indices = row.sparseIndices(column);
        float[] weights = row.sparseWeights(column);
        for (SparseField field : SparseField.of(column.id())) {
            addWeights(field, indices, weights);
        }
    }

    private void addWeights(SparseField field, int[] indices, float[] weights) {
        int[] positions = new int[weights.length];
        int count = 0;
        float maximum = 0;
        for (int i = 0; i < weights.length; i++) {
            if (field.holds(weights[i])) {
                positions[count++] = i;
                maximum = Math.max(maximum, Math.abs(weights[i]));
            }
        }
        if (count == 0) {
            return;
        }
        TermStream stream = streams.computeIfAbsent(field.name(), _ -> new TermStream());
        stream.set(count, i -> {
            stream.term.setBytesRef(IndexLayout.sparseTerm(indices[positions[i]]));
            stream.frequency.setTermFrequency(SparseField.frequency(weights[positions[i]]));
        });
        document.add(new Field(field.name(), stream, WEIGHTS));
        document.add(new FloatPoint(field.maximumName(), maximum));
    }

    private void addFlag(String name, Flag flag, boolean applies) {
        if (applies) {
            document.add(new StringField(Flag.FIELD, flag.term(name), Field.Store.NO));
        }
    }

    private static FieldType streamType(IndexOptions options, boolean hasNorms) {
        FieldType type = new FieldType();
        type.setIndexOptions(options);
        type.setOmitNorms(!hasNorms);
        type.freeze();
        return type;
    }

    /** Passes prepared terms to Lucene. */
    private static final class TermStream extends TokenStream {
        final BytesTermAttribute term = addAttribute(BytesTermAttribute.class);
        final TermFrequencyAttribute frequency = addAttribute(TermFrequencyAttribute.class);
        private IntConsumer setAttributes = _ -> {};
        private int remaining;

        TermStream() {
            super(AttributeFactory.DEFAULT_ATTRIBUTE_FACTORY);
        }

        void set(int count, IntConsumer setter) {
            remaining = count;
            setAttributes = setter;
        }

        @Override
        public boolean incrementToken() {
            if (remaining == 0) {
                // The stream is reused, and must not retain the terms.
                setAttributes = _ -> {};
                return false;
            }
            clearAttributes();
            setAttributes.accept(--remaining);
            return true;
        }
    }
}
