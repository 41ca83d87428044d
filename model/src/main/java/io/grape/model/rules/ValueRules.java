package io.grape.model.rules;

import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.Bm25;
import io.grape.model.Checks;
import io.grape.model.GeoPoint;
import io.grape.model.ModelException;
import io.grape.model.PayloadPath;
import io.grape.model.Payloads;
import io.grape.model.Point;
import io.grape.model.TextAnalysis;
import io.grape.model.Vector;
import io.grape.model.key.ShardKey;
import io.grape.model.key.ShardKeySelector;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** The rules for points and for the values that filters, updates and queries share. */
public final class ValueRules {
    private static final int MAX_ARRAY_INDEX = 999_999_999;

    private ValueRules() {}

    /** Checks the vectors and the payload of a point. */
    public static Point check(Point point) {
        point.vectors().values().forEach(ValueRules::check);
        Payloads.check(point.payload());
        return point;
    }

    /** Checks a vector. Only a schema can check its number of dimensions. */
    public static Vector check(Vector vector) {
        switch (vector) {
            case Vector.Dense dense -> checkFinite(dense.values());
            case Vector.Sparse sparse -> {
                checkSparse(sparse.indices(), sparse.values());
                checkDistinct(sparse.indices());
            }
            case Vector.Multi multi -> checkRows(multi.rows());
            case Vector.Text text -> {
                check(text.optionsOrDefault());
                Checks.range("length of the text to embed", text.text().length(), 0, TextAnalysis.MAX_TEXT_LENGTH);
            }
            case Vector.Document document -> {} // The embedder checks its length.
        }
        return vector;
    }

    /** Rejects a document, which is valid only until its request is sent. */
    public static void checkIsEmbedded(Vector vector) {
        if (vector instanceof Vector.Document document) {
            throw document.rejection();
        }
    }

    /** Checks the parameters of BM25. */
    public static Bm25 check(Bm25 options) {
        check(options.analysis());
        double k = options.k();
        double b = options.b();
        double length = options.averageLength();
        if (!(k >= 0 && k <= 1000 && b >= 0 && b <= 1 && length >= Float.MIN_NORMAL && Double.isFinite(length))) {
            throw ModelException.invalid("BM25 has k=" + k + ", b=" + b + " and avg_len=" + length
                    + ", but needs k from 0 to 1000, b from 0 to 1 and a positive avg_len");
        }
        return options;
    }

    /** Checks the token lengths and the languages of a text analysis. */
    public static TextAnalysis check(TextAnalysis analysis) {
        Checks.range("min_token_len", analysis.minTokenLength(), 0, Integer.MAX_VALUE);
        Checks.range(
                "max_token_len", analysis.maxTokenLength(), Math.max(1, analysis.minTokenLength()), Integer.MAX_VALUE);
        analysis.stopwordLanguages().forEach(ValueRules::checkLanguage);
        if (analysis.stemmer() != null) {
            checkLanguage(analysis.stemmer());
        }
        return analysis;
    }

    /** Checks the coordinates of a location. */
    public static GeoPoint check(GeoPoint location) {
        if (!GeoPoint.isValid(location.lat(), location.lon())) {
            throw ModelException.malformed("location has lat=" + location.lat() + " and lon=" + location.lon()
                    + ", but needs lat from -90 to 90 and lon from -180 to 180");
        }
        return location;
    }

    /** Checks that {@link PayloadPath#parse} could have returned a path. */
    public static PayloadPath check(PayloadPath path) {
        for (PayloadPath.Step step : path.steps()) {
            switch (step) {
                case PayloadPath.Key(String name) -> {
                    if (name.contains("\"")) {
                        throw ModelException.malformed(
                                "key " + Checks.quote(name) + " of a path must not contain a double quote");
                    }
                }
                case PayloadPath.Index(int index) -> Checks.range("array index", index, 0, MAX_ARRAY_INDEX);
                case PayloadPath.Each() -> {}
            }
        }
        Checks.range("number of steps in a payload path", path.steps().size(), 1, PayloadPath.MAX_STEPS);
        if (!(path.steps().getFirst() instanceof PayloadPath.Key)) {
            throw ModelException.malformed("a payload path must start with a key, not with an array step");
        }
        return path;
    }

    /** Checks every key of a selector. */
    public static ShardKeySelector check(ShardKeySelector selector) {
        switch (selector) {
            case ShardKeySelector.Keys(List<ShardKey> keys) -> keys.forEach(ValueRules::check);
            case ShardKeySelector.WithFallback(ShardKey target, ShardKey fallback) -> {
                check(target);
                check(fallback);
            }
        }
        return selector;
    }

    /** Checks a shard key. */
    public static ShardKey check(ShardKey key) {
        switch (key) {
            case ShardKey.Numeric unused -> {}
            case ShardKey.Text(String text) -> {
                byte[] utf8 = text.getBytes(StandardCharsets.UTF_8);
                Checks.range("length of a shard key in bytes", utf8.length, 0, ShardKey.MAX_BYTES);
                if (!new String(utf8, StandardCharsets.UTF_8).equals(text)) {
                    // UTF-8 replaces unpaired surrogates, which would make different keys equal.
                    throw ModelException.invalid(
                            "shard key " + Checks.quote(text) + " has an unpaired surrogate; use valid Unicode");
                }
            }
        }
        return key;
    }

    /** Checks the components of a sparse vector. Before they are sorted, an error names the position in the request. */
    public static void checkSparse(int[] indices, float[] values) {
        if (indices.length != values.length) {
            throw ModelException.invalid("sparse vector has " + indices.length + " indices and " + values.length
                    + " values; give one value per index");
        }
        Checks.range("number of sparse vector components", values.length, 0, Vector.MAX_COMPONENTS);
        checkFinite(values);
    }

    private static void checkDistinct(int[] sortedIndices) {
        for (int i = 1; i < sortedIndices.length; i++) {
            if (sortedIndices[i] == sortedIndices[i - 1]) {
                throw ModelException.invalid("sparse vector repeats index " + Integer.toUnsignedString(sortedIndices[i])
                        + "; indices must be unique");
            }
        }
    }

    private static void checkRows(float[][] rows) {
        long components = rows.length == 0 ? 0 : (long) rows.length * rows[0].length;
        Checks.range("number of multi-vector components", components, 1, Vector.MAX_COMPONENTS);
        for (float[] row : rows) {
            if (row.length != rows[0].length) {
                throw ModelException.invalid("multi-vector has rows of " + rows[0].length + " and " + row.length
                        + " dimensions; all rows must have the same length");
            }
            checkFinite(row);
        }
    }

    private static void checkFinite(float[] values) {
        for (int i = 0; i < values.length; i++) {
            if (!Float.isFinite(values[i])) {
                throw new ModelException(
                        ErrorCode.NOT_FINITE,
                        "vector component " + i + " is " + values[i] + ", but must be a finite float32");
            }
        }
    }

    private static void checkLanguage(String language) {
        if (!TextAnalysis.LANGUAGES.contains(language)) {
            throw ModelException.badRequest(
                    "language " + Checks.quote(language) + " is not supported; use one of " + TextAnalysis.LANGUAGES);
        }
    }
}
