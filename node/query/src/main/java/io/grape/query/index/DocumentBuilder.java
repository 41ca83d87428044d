package io.grape.query.index;

import io.grape.model.GeoPoint;
import io.grape.model.TextAnalysis;
import io.grape.model.schema.IndexType;
import io.grape.platform.RowHash;
import io.grape.query.filter.FieldValues;
import io.grape.query.filter.PayloadReader;
import io.grape.query.text.TextAnalyzer;
import io.grape.vectors.model.Column;
import io.grape.vectors.model.Row;
import io.grape.vectors.query.StoreView;
import io.grape.vectors.query.WorkMeter;
import java.util.ArrayList;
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
 * <caption>Document format, version 3</caption>
 * <tr><th>Field</th><th>Content</th></tr>
 * <tr><td>{@code row}</td><td>Row number, as a point and as a doc value</td></tr>
 * <tr><td>{@code fingerprint}</td><td>Doc value; see {@link #fingerprint}</td></tr>
 * <tr><td>{@code flags}</td><td>A term for each {@link Flag} of each field</td></tr>
 * <tr><td>One per payload index</td><td>Distinct terms, {@link OrderKey} points, or (lat, lon) double points. For facets,
 * keywords, UUIDs, integers and booleans are both terms and doc values</td></tr>
 * <tr><td>Per text index with scoring</td><td>Terms with frequencies, and the totals of the row; see {@link ScoredField}</td></tr>
 * <tr><td>Per {@link SparseField}</td><td>A term per index, with the weight as its frequency; the largest weight as a point</td></tr>
 * </table>
 */
final class DocumentBuilder {
    static final String ROW = "row";
    static final String FINGERPRINT = "fingerprint";

    /**
     * Maximum distinct values and tokens in a document, each of which takes hundreds of bytes of heap. A field that does not
     * fit gets {@link Flag#RECHECK} instead.
     */
    private static final int MAX_VALUES = 1 << 16;

    private static final int FORMAT_VERSION = 3;
    private static final FieldType TOKENS = streamType(IndexOptions.DOCS, false);
    private static final FieldType WEIGHTS = streamType(IndexOptions.DOCS_AND_CUSTOM_FREQS, false);
    private static final FieldType COUNTS = streamType(IndexOptions.DOCS_AND_FREQS, false);
    private static final FieldType NORMED_WEIGHTS = streamType(IndexOptions.DOCS_AND_CUSTOM_FREQS, true);

    private final IndexLayout layout;
    private final long layoutHash;
    private final PayloadReader payloads = new PayloadReader();
    private final Map<TextAnalysis, TextAnalyzer> analyzers = new HashMap<>();
    private final Map<String, TermStream> streams = new HashMap<>();
    private final List<IndexableField> document = new ArrayList<>();
    private final Row stored = new Row();
    private int remainingValues;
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

    /** Returns the document of a live row, which is valid until the next call. */
    List<IndexableField> build(StoreView view, int row) {
        document.clear();
        remainingValues = MAX_VALUES;
        roundedId = OrderKey.roundedId(view, row, stored);
        document.add(new IntPoint(ROW, row));
        document.add(new NumericDocValuesField(ROW, row));
        document.add(new NumericDocValuesField(FINGERPRINT, fingerprint(view, row)));
        JsonNode payload = payloads.read(view, row, WorkMeter.UNLIMITED);
        for (IndexedField field : layout.fields().values()) {
            addField(field, payload);
        }
        for (int column : layout.sparseColumns()) {
            addSparse(Column.sparse(column), view.read(row, column, stored));
        }
        return document;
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
        recheck |= distinct.size() > remainingValues
                || !switch (field.type()) {
                    case TEXT -> field.scoring() ? addCounts(field, payload) : addTokens(field, distinct);
                    default -> addValues(field, distinct);
                };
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

    /** Returns false if a token had to be omitted. */
    private boolean addTokens(IndexedField field, Set<Object> strings) {
        TextAnalyzer analyzer = analyzers.computeIfAbsent(field.analysis(), TextAnalyzer::new);
        Set<String> distinct = new HashSet<>();
        for (Object text : strings) {
            if (analyzer.anyDocumentToken(
                    (String) text, token -> distinct.add(token) && distinct.size() > remainingValues)) {
                return false;
            }
        }
        remainingValues -= distinct.size();
        List<String> tokens = new ArrayList<>(distinct);
        boolean complete = !tokens.removeIf(token -> !IndexedField.isTerm(token));
        TermStream stream = streams.computeIfAbsent(field.name(), _ -> new TermStream());
        stream.set(tokens.size(), i -> stream.term.setBytesRef(new BytesRef(tokens.get(i))));
        document.add(new Field(field.name(), stream, TOKENS));
        return complete;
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
        TextAnalyzer analyzer = analyzers.computeIfAbsent(field.analysis(), TextAnalyzer::new);
        Map<String, Occurrences> tokens = new HashMap<>();
        long totals = 0;
        for (List<JsonNode> values : field.documents(payload)) {
            Map<String, Integer> counts = new HashMap<>();
            Predicate<String> overflows = token -> counts.merge(token, 1, Integer::sum) > ScoredField.MAX_COUNT
                    || tokens.size() + counts.size() > remainingValues
                    || !IndexedField.isTerm(token);
            if (ScoredField.anyToken(values, analyzer, overflows)) {
                return false;
            }
            int length = ScoredField.round(
                    counts.values().stream().mapToInt(Integer::intValue).sum());
            counts.forEach((token, count) -> tokens.merge(token, new Occurrences(count, length, 1), Occurrences::plus));
            totals += length == 0 ? 0 : (1L << Integer.SIZE) + length;
        }
        remainingValues -= tokens.size();
        // A norm stands for one length, but a nested index has several.
        addFrequencies(field.name(), field.isNested() ? WEIGHTS : NORMED_WEIGHTS, tokens, Occurrences::frequency);
        if (field.isNested()) {
            addFrequencies(ScoredField.objectsName(field), COUNTS, tokens, Occurrences::documents);
        }
        for (long bits = totals; bits != 0; bits &= bits - 1) {
            BytesRef bit = ScoredField.bitTerm(Long.numberOfTrailingZeros(bits));
            document.add(new StringField(ScoredField.totalsName(field), bit, Field.Store.NO));
        }
        return true;
    }

    private void addFrequencies(
            String name, FieldType type, Map<String, Occurrences> tokens, ToIntFunction<Occurrences> frequency) {
        Iterator<Map.Entry<String, Occurrences>> entries = tokens.entrySet().iterator();
        TermStream stream = streams.computeIfAbsent(name, _ -> new TermStream());
        stream.set(tokens.size(), _ -> {
            Map.Entry<String, Occurrences> token = entries.next();
            stream.term.setBytesRef(new BytesRef(token.getKey()));
            stream.frequency.setTermFrequency(frequency.applyAsInt(token.getValue()));
        });
        document.add(new Field(name, stream, type));
    }

    private void addSparse(Column column, Row row) {
        String name = IndexLayout.sparseField(column.id());
        // Only 0.4.0 reads this flag, after a rollback.
        addFlag(name, Flag.MISSING, !row.has(column.id()));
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
