package io.grape.model.log;

import io.grape.model.Bm25;
import io.grape.model.Point;
import io.grape.model.PointId;
import io.grape.model.TextAnalysis;
import io.grape.model.TextAnalysis.Tokenizer;
import io.grape.model.Vector;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/** The binary form of points, with their ids and vectors. */
final class PointFormat {
    private static final int DENSE = 0;
    private static final int SPARSE = 1;
    private static final int MULTI = 2;
    private static final int TEXT = 3;

    private static final int NO_FOLDING = 0;
    private static final int FOLDING = 1;
    private static final int EXTENDED_FOLDING = 2;
    private static final List<Tokenizer> TOKENIZERS =
            List.of(Tokenizer.WORD, Tokenizer.WHITESPACE, Tokenizer.PREFIX, Tokenizer.MULTILINGUAL, Tokenizer.CODE);

    private PointFormat() {}

    static void write(BodyWriter out, Point point) {
        writeId(out, point.id());
        out.varint(point.vectors().size());
        point.vectors().forEach((name, vector) -> writeVector(out.string(name), vector));
        out.json(point.payload());
    }

    static Point read(BodyReader in) {
        in.charge(BatchHeap.POINT_BYTES);
        PointId id = readId(in);
        NavigableMap<String, Vector> vectors = new TreeMap<>();
        for (int remaining = in.count(); remaining > 0; remaining--) {
            in.charge(BatchHeap.ELEMENT_BYTES);
            String name = in.string();
            in.require(vectors.ceilingKey(name) == null, "vector names in ascending order");
            vectors.put(name, readVector(in));
        }
        return new Point(id, vectors, in.payload());
    }

    static void writeId(BodyWriter out, PointId id) {
        if (id.isUuid()) {
            out.bool(true).u64(id.high()).u64(id.low());
        } else {
            out.bool(false).varint(id.low());
        }
    }

    static PointId readId(BodyReader in) {
        boolean isUuid = in.bool();
        PointId id = isUuid ? new PointId(in.u64(), in.u64()) : PointId.of(in.varint());
        in.require(id.isUuid() == isUuid, "a UUID whose high half is not zero");
        return id;
    }

    private static void writeVector(BodyWriter out, Vector vector) {
        switch (vector) {
            case Vector.Dense dense -> out.u8(DENSE).floats(dense.values());
            case Vector.Sparse sparse -> out.u8(SPARSE).floats(sparse.values()).ints(sparse.indices());
            case Vector.Multi multi -> out.u8(MULTI).list(Arrays.asList(multi.rows()), BodyWriter::floats);
            case Vector.Text text -> {
                Bm25 options = text.optionsOrDefault();
                // Defaults are written too, because a later release may have others.
                out.u8(TEXT)
                        .string(text.text())
                        .f64(options.k())
                        .f64(options.b())
                        .f64(options.averageLength());
                writeAnalysis(out, options.analysis());
            }
            case Vector.Document document -> throw document.rejection();
        }
    }

    private static Vector readVector(BodyReader in) {
        return switch (in.u8()) {
            case DENSE -> new Vector.Dense(in.floats());
            case SPARSE -> {
                float[] values = in.floats();
                yield new Vector.Sparse(in.ints(values.length), values);
            }
            case MULTI -> new Vector.Multi(in.list(BodyReader::floats).toArray(float[][]::new));
            case TEXT -> new Vector.Text(in.string(), new Bm25(in.f64(), in.f64(), in.f64(), readAnalysis(in)));
            default -> throw in.expected("the tag of a vector");
        };
    }

    private static void writeAnalysis(BodyWriter out, TextAnalysis analysis) {
        int folding = analysis.asciiFolding() ? FOLDING : NO_FOLDING;
        out.code(analysis.tokenizer(), TOKENIZERS)
                .bool(analysis.lowercase())
                .u8(analysis.extendedFolding() ? EXTENDED_FOLDING : folding)
                .varint(analysis.minTokenLength())
                .varint(analysis.maxTokenLength())
                .list(analysis.stopwordLanguages(), BodyWriter::string)
                .list(analysis.stopwords(), BodyWriter::string)
                .optional(analysis.stemmer(), BodyWriter::string);
    }

    private static TextAnalysis readAnalysis(BodyReader in) {
        in.charge(BatchHeap.POINT_BYTES);
        Tokenizer tokenizer = in.code(TOKENIZERS);
        boolean lowercase = in.bool();
        int folding = in.u8();
        in.require(folding <= EXTENDED_FOLDING, "the code of a kind of folding");
        return new TextAnalysis(
                tokenizer,
                lowercase,
                folding != NO_FOLDING,
                in.count(),
                in.count(),
                in.list(BodyReader::string),
                in.list(BodyReader::string),
                in.optional(BodyReader::string),
                folding == EXTENDED_FOLDING);
    }
}
