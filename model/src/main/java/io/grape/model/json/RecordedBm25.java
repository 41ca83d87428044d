package io.grape.model.json;

import io.grape.model.Bm25;
import io.grape.model.Checks;
import io.grape.model.ModelException;
import io.grape.model.Payloads;
import io.grape.model.Point;
import io.grape.model.TextAnalysis;
import io.grape.model.Vector;
import io.grape.model.legacy.Bm25Markers;
import io.grape.model.schema.Bm25Tokens;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.RecordedModel;
import io.grape.model.schema.VectorColumn;
import io.grape.model.schema.VectorSpec;
import io.grape.model.update.Update;
import io.grape.model.update.Updates;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * The BM25 options in the {@link RecordedModel} of a sparse vector. A text without options gets them, and one with another analysis
 * is rejected. The parameters of the weights may differ, because they do not decide what matches. Thread-safe.
 */
public final class RecordedBm25 {
    /** Every request with a text needs the options, so they are cached by the hash of the identity. */
    private static final AtomicReferenceArray<@Nullable Parsed> CACHE = new AtomicReferenceArray<>(32);

    private record Parsed(String identity, Bm25 options) {}

    private RecordedBm25() {}

    /** Returns the identity that records the options. */
    public static String identity(Bm25 options) {
        return RecordedModel.BM25 + " " + Trees.toJson(TextCodec.encodeBm25(options));
    }

    /** Returns the recorded options, or null if there are none. */
    public static @Nullable Bm25 of(VectorSpec spec) {
        String identity = RecordedModel.of(spec);
        if (!RecordedModel.isBm25(identity)) {
            return null;
        }
        int slot = Math.floorMod(identity.hashCode(), CACHE.length());
        Parsed parsed = CACHE.get(slot);
        if (parsed == null || !parsed.identity().equals(identity)) {
            byte[] json = identity.substring(RecordedModel.BM25.length()).getBytes(StandardCharsets.UTF_8);
            parsed = new Parsed(identity, TextCodec.bm25(Input.of(Payloads.parse(json))));
            CACHE.set(slot, parsed);
        }
        return parsed.options();
    }

    /** Returns whether the next write of a text records its options. */
    public static boolean isMissing(VectorSpec spec) {
        String recorded = RecordedModel.of(spec);
        return spec.kind() == VectorSpec.Kind.SPARSE && (recorded.isEmpty() || recorded.equals(RecordedModel.BM25));
    }

    /** Returns the options to record for a vector that no point has. Any other must keep the tokens that its points have. */
    public static Bm25 forEmptyVector(Bm25 given) {
        return given.analysis(Bm25Markers.remove(given.analysis()).extendedFolding(true));
    }

    /** Returns the options to use for a vector; throws {@link ModelException} if the given ones conflict with its record. */
    public static Bm25 resolve(VectorColumn column, @Nullable Bm25 given) {
        return resolve(column, given, of(column.spec()));
    }

    private static Bm25 resolve(VectorColumn column, @Nullable Bm25 given, @Nullable Bm25 recorded) {
        if (recorded == null || given == null) {
            return Objects.requireNonNullElse(given, Objects.requireNonNullElse(recorded, Bm25.DEFAULT));
        }
        if (!isSame(column, Bm25Markers.remove(given.analysis()), recorded.analysis())) {
            check(column, given, recorded);
        }
        return given.analysis(recorded.analysis());
    }

    /** Returns the operation with the {@linkplain #resolve(VectorColumn, Bm25) resolved} options in each text. */
    public static Update resolve(Update operation, CollectionSchema schema) {
        Update resolved = operation;
        for (VectorColumn column : schema.columns()) {
            Bm25 recorded = of(column.spec());
            if (recorded != null) {
                resolved = Updates.mapPoints(resolved, point -> resolve(point, column, recorded));
            }
        }
        return resolved;
    }

    private static Point resolve(Point point, VectorColumn column, Bm25 recorded) {
        if (!(point.vectors().get(column.name()) instanceof Vector.Text text)) {
            return point;
        }
        Bm25 options = resolve(column, text.options(), recorded);
        return options.equals(text.optionsOrDefault())
                ? point
                : point.vector(column.name(), new Vector.Text(text.text(), options));
    }

    /** Throws {@link ModelException} unless each text of an operation has the recorded analysis. Only before the log. */
    public static void check(Update operation, CollectionSchema schema) {
        for (VectorColumn column : schema.columns()) {
            Bm25 recorded = of(column.spec());
            if (recorded == null) {
                continue;
            }
            for (Point point : Updates.points(operation)) {
                if (point.vectors().get(column.name()) instanceof Vector.Text text) {
                    check(column, text.optionsOrDefault(), recorded);
                }
            }
        }
    }

    /** Returns whether a vector has recorded its options. */
    public static boolean isAnyRecorded(CollectionSchema schema) {
        return schema.columns().stream().anyMatch(column -> RecordedModel.isBm25(RecordedModel.of(column.spec())));
    }

    private static void check(VectorColumn column, Bm25 given, Bm25 recorded) {
        if (!isSame(column, given.analysis(), recorded.analysis())) {
            throw ModelException.badRequest(
                    "vector " + Checks.quote(column.name()) + " holds BM25 tokens of the analysis "
                            + describe(recorded) + ", which those of " + describe(given)
                            + " would not match; omit the options, add another sparse vector for that analysis, or if the record is wrong, correct the vector's embedding_model");
        }
    }

    private static String describe(Bm25 options) {
        return Checks.abbreviate(Trees.toJson(TextCodec.encode(options.analysis())), 300);
    }

    private static boolean isSame(VectorColumn column, TextAnalysis given, TextAnalysis recorded) {
        return given.equals(recorded) || canonical(column, given).equals(canonical(column, recorded));
    }

    /** Extended folding only adds tokens, and lists often come from unordered sets. */
    private static TextAnalysis canonical(VectorColumn column, TextAnalysis analysis) {
        TextAnalysis effective =
                Bm25Tokens.of(column.spec()) == Bm25Tokens.LEGACY ? Bm25Markers.remove(analysis) : analysis;
        return effective
                .extendedFolding(false)
                .stopwords(List.copyOf(new TreeSet<>(effective.stopwords())))
                .stopwordLanguages(List.copyOf(new TreeSet<>(effective.stopwordLanguages())));
    }
}
