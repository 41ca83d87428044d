package io.grape.model.rules;

import static io.grape.codecs.FeatureVersion.BASELINE;
import static io.grape.codecs.FeatureVersion.V5;
import static java.lang.Math.max;

import io.grape.codecs.FeatureVersion;
import io.grape.model.Point;
import io.grape.model.TextAnalysis;
import io.grape.model.Vector;
import io.grape.model.filter.Filter;
import io.grape.model.schema.Bm25Tokens;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.PayloadIndex;
import io.grape.model.schema.RecallTarget;
import io.grape.model.schema.RecordedModel;
import io.grape.model.schema.SchemaChange;
import io.grape.model.schema.StrictMode;
import io.grape.model.schema.VectorSpec;
import io.grape.model.update.Selector;
import io.grape.model.update.Update;
import java.util.Collection;
import java.util.List;
import java.util.function.ToIntFunction;
import tools.jackson.databind.node.ObjectNode;

/**
 * Computes the {@link FeatureVersion} that a replica needs in order to apply a value. The leader proposes a write only once that
 * version is active.
 *
 * <p>The compiler demands a case for every new kind of value and every new constant. {@code RequiredVersionTest} fails if a value
 * gains a component, an option or a language.
 */
public final class RequiredVersion {
    private RequiredVersion() {}

    /** Returns the highest version that one of the values needs, and at least the baseline. */
    public static <T> int ofAll(Collection<T> values, ToIntFunction<T> version) {
        int highest = BASELINE;
        for (T value : values) {
            highest = max(highest, version.applyAsInt(value));
        }
        return highest;
    }

    /** Returns the version that a write operation needs. */
    public static int of(Update update) {
        return switch (update) {
            case Update.Upsert upsert -> max(ofMode(upsert.mode()), ofPoints(upsert.points(), upsert.condition()));
            case Update.UpdateVectors vectors -> ofPoints(vectors.points(), vectors.condition());
            case Update.Selecting selecting -> max(ofAction(selecting), ofSelector(selecting.selector()));
            case Update.Keyed keyed -> of(keyed.update());
            case Update.IfVersion guarded -> of(guarded.update());
            case Update.KeyChange change ->
                switch (change) {
                    case CREATE, CREATE_IF_ABSENT, SHRINK, DELETE -> BASELINE;
                };
        };
    }

    /** Returns the version that the schema of a new collection needs. */
    public static int of(CollectionSchema schema) {
        int sharding = switch (schema.sharding()) {
            case BY_ID, BY_KEY -> BASELINE;
        };
        int vectors = schema.columns().size() > CollectionSchema.BASELINE_MAX_VECTORS
                ? V5
                : ofAll(schema.columns(), column -> ofSpec(column.spec()));
        return max(
                max(sharding, ofOptions(schema.options())),
                max(vectors, ofAll(schema.indexes().values(), RequiredVersion::ofIndex)));
    }

    /** Returns the version that a schema change needs. */
    public static int of(SchemaChange change) {
        return switch (change) {
            case SchemaChange.AddVector add -> ofSpec(add.spec());
            case SchemaChange.CreateIndex create -> ofIndex(create.index());
            case SchemaChange.DropVector drop -> BASELINE;
            case SchemaChange.ConfigureVector configure ->
                max(ofModel(configure.options()), configure.options().has(Bm25Tokens.OPTION) ? V5 : BASELINE);
            case SchemaChange.DropIndex drop -> BASELINE;
            case SchemaChange.SetExpiry set -> BASELINE;
            case SchemaChange.SetDefaultEf set -> BASELINE;
            case SchemaChange.SetMetadata set -> BASELINE;
            case SchemaChange.SetOptions set -> ofOptions(set.options());
        };
    }

    private static int ofOptions(ObjectNode options) {
        if (options.has(RecallTarget.OPTION)) {
            return FeatureVersion.V6;
        }
        boolean isNew = options.has("id_tracker")
                || options.has("rescoring_strategy")
                || options.path(StrictMode.OPTION).has(StrictMode.REQUIRE_TENANT_FILTER);
        return isNew ? V5 : BASELINE;
    }

    private static int ofMode(Update.Mode mode) {
        return switch (mode) {
            case UPSERT, INSERT_ONLY, UPDATE_ONLY -> BASELINE;
        };
    }

    private static int ofAction(Update.Selecting update) {
        return switch (update) {
            case Update.Delete delete -> BASELINE;
            case Update.SetPayload set -> BASELINE;
            case Update.OverwritePayload overwrite -> BASELINE;
            case Update.DeletePayload delete -> BASELINE;
            case Update.ClearPayload clear -> BASELINE;
            case Update.DeleteVectors delete -> BASELINE;
            case Update.Increment increment -> BASELINE;
            case Update.Append append -> BASELINE;
        };
    }

    private static int ofSelector(Selector selector) {
        return switch (selector) {
            case Selector.Ids ids -> BASELINE;
            case Selector.Where where -> ofFilter(where.filter());
        };
    }

    private static int ofPoints(List<Point> points, Filter condition) {
        return max(
                ofAll(points, point -> ofAll(point.vectors().values(), RequiredVersion::ofVector)),
                ofFilter(condition));
    }

    private static int ofVector(Vector vector) {
        return switch (vector) {
            case Vector.Dense dense -> BASELINE;
            case Vector.Sparse sparse -> BASELINE;
            case Vector.Multi multi -> BASELINE;
            case Vector.Text text -> ofAnalysis(text.optionsOrDefault().analysis());
            case Vector.Document document -> throw document.rejection();
        };
    }

    private static int ofFilter(Filter filter) {
        int own = switch (filter) {
            case Filter.And and -> BASELINE;
            case Filter.Or or -> BASELINE;
            case Filter.Not not -> BASELINE;
            case Filter.AtLeast atLeast -> BASELINE;
            case Filter.HasId hasId -> BASELINE;
            case Filter.HasVector hasVector -> BASELINE;
            case Filter.Slice slice -> BASELINE;
            case Filter.Match match -> BASELINE;
            case Filter.MatchAny any -> BASELINE;
            case Filter.MatchExcept except -> BASELINE;
            case Filter.MatchPrefix prefix -> BASELINE;
            case Filter.MatchSubstring substring -> FeatureVersion.V5;
            case Filter.MatchText text ->
                switch (text.mode()) {
                    case ALL, ANY, PHRASE -> BASELINE;
                };
            case Filter.Range range -> BASELINE;
            case Filter.DatetimeRange range -> BASELINE;
            case Filter.ValuesCount count -> BASELINE;
            case Filter.IsEmpty isEmpty -> BASELINE;
            case Filter.IsNull isNull -> BASELINE;
            case Filter.GeoRadius circle -> BASELINE;
            case Filter.GeoBox box -> BASELINE;
            case Filter.GeoPolygon polygon -> BASELINE;
            case Filter.Nested nested -> BASELINE;
        };
        return max(own, ofAll(filter.children(), RequiredVersion::ofFilter));
    }

    private static int ofSpec(VectorSpec spec) {
        int kind = switch (spec.kind()) {
            case DENSE, SPARSE, MULTI -> BASELINE;
        };
        int metric = switch (spec.metric()) {
            case DOT, COSINE, EUCLIDEAN, MANHATTAN -> BASELINE;
        };
        int datatype = switch (spec.datatype()) {
            case FLOAT32, FLOAT16, UINT8, TURBO4 -> BASELINE;
            case TURBO8, TURBO16 -> V5;
        };
        boolean choosesNewTokens =
                spec.options().has(Bm25Tokens.OPTION) && !Bm25Tokens.LEGACY.isChosenBy(spec.options());
        return max(ofModel(spec.options()), choosesNewTokens ? V5 : max(kind, max(metric, datatype)));
    }

    private static int ofModel(ObjectNode options) {
        if (RecordedModel.isBm25(options.path(RecordedModel.OPTION).asString(""))) {
            return FeatureVersion.V6;
        }
        return options.has(RecordedModel.OPTION) ? V5 : BASELINE;
    }

    private static int ofIndex(PayloadIndex index) {
        int type = switch (index.type()) {
            case KEYWORD, INTEGER, FLOAT, BOOL, DATETIME, UUID, GEO -> BASELINE;
            case TEXT -> ofAnalysis(index.analysis());
        };
        return max(type, index.scoring() || index.nested() != null ? FeatureVersion.V5 : BASELINE);
    }

    private static int ofAnalysis(TextAnalysis analysis) {
        if (analysis.extendedFolding()) {
            return FeatureVersion.V6;
        }
        return switch (analysis.tokenizer()) {
            case WORD, WHITESPACE, PREFIX, MULTILINGUAL -> BASELINE;
            case CODE -> FeatureVersion.V5;
        };
    }
}
