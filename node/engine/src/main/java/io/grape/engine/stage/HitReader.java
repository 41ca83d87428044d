package io.grape.engine.stage;

import io.grape.engine.filter.FieldValues;
import io.grape.engine.filter.ValueKeys;
import io.grape.model.PayloadPath;
import io.grape.model.Payloads;
import io.grape.model.Vector;
import io.grape.model.key.KeyedId;
import io.grape.model.query.PayloadSelector;
import io.grape.model.query.VectorSelector;
import io.grape.model.schema.VectorColumn;
import io.grape.model.stage.Stage;
import io.grape.model.stage.StageHit;
import io.grape.vectors.model.Column;
import io.grape.vectors.model.Row;
import io.grape.vectors.search.PrefetchingCursor;
import io.grape.vectors.search.StoreView;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Reads the payload fields, vectors and group keys that a stage selects. The view verifies their checksums. */
final class HitReader {
    private static final byte[] NO_PAYLOAD = {};

    private final StageContext context;
    private final PayloadSelector selector;
    private final PayloadProjection projection;
    private final @Nullable PayloadPath groupBy;
    private final List<Map.Entry<String, Column>> columns = new ArrayList<>();
    private final Row stored = new Row();

    HitReader(StageContext context, Stage.Points stage) {
        this.context = context;
        this.selector = stage.request().withPayload();
        this.projection = new PayloadProjection(selector, context.meter());
        this.groupBy = stage.groupBy();
        VectorSelector vectors = stage.request().withVectors();
        List<VectorColumn> selected = vectors.all()
                ? context.schema().columns()
                : vectors.names().stream().map(context.schema()::column).toList();
        selected.forEach(vector -> columns.add(Map.entry(vector.name(), context.columnOf(vector))));
    }

    /** Reads entry {@code i}. Call it in list order, because it prefetches the values of later entries. */
    StageHit read(List<RowRanker.Entry> entries, int i) {
        if (i % PrefetchingCursor.BATCH_ROWS == 0) {
            List<RowRanker.Entry> batch =
                    entries.subList(i, Math.min(entries.size(), i + PrefetchingCursor.BATCH_ROWS));
            if (needsPayload()) {
                prefetch(batch, Row.PAYLOAD);
            }
            columns.forEach(column -> prefetch(batch, column.getValue().id()));
        }
        return read(entries.get(i));
    }

    private void prefetch(List<RowRanker.Entry> entries, int columnId) {
        for (RowRanker.Entry entry : entries) {
            if (!context.view().prefetch(entry.row(), columnId)) {
                return;
            }
        }
    }

    private boolean needsPayload() {
        return selector.mode() != PayloadSelector.Mode.NONE || groupBy != null;
    }

    private StageHit read(RowRanker.Entry entry) {
        StoreView view = context.view();
        byte[] json =
                needsPayload() ? view.read(entry.row(), Row.PAYLOAD, stored).payload() : NO_PAYLOAD;
        boolean isParsed = selector.mode() != PayloadSelector.Mode.ALL || groupBy != null;
        byte[] payload = switch (selector.mode()) {
            case ALL -> json;
            case NONE -> NO_PAYLOAD;
            case INCLUDE, EXCLUDE -> Payloads.toBytes(projection.apply(Payloads.parse(json)));
        };
        StageHit hit = new StageHit(
                entry.id(),
                view.version(entry.row()),
                (float) entry.score(),
                entry.orderValue(),
                payload,
                vectorsOf(entry.row()),
                groupBy == null ? List.of() : keysAt(groupBy, Payloads.parse(json)),
                keyedIdOf(entry.row()));
        context.meter().charge(hit.sizeBytes() + (isParsed ? (long) StageContext.JSON_BYTE_COST * json.length : 0));
        return hit;
    }

    private Map<String, Vector> vectorsOf(int row) {
        Map<String, Vector> vectors = Map.of();
        for (Map.Entry<String, Column> named : columns) {
            Column column = named.getValue();
            if (context.view().hasVector(row, column.id())) {
                Vector vector = vectorOf(context.view().read(row, column.id(), stored), column);
                vectors = StageHit.with(vectors, named.getKey(), vector);
            }
        }
        return vectors;
    }

    @Nullable
    KeyedId keyedIdOf(int row) {
        return context.keyedIdOf(row, stored);
    }

    private static Vector vectorOf(Row row, Column column) {
        return switch (column.kind()) {
            case DENSE -> Vector.dense(row.dense(column));
            case SPARSE -> Vector.sparse(row.sparseIndices(column), row.sparseWeights(column));
            case MULTI -> Vector.multi(row.multi(column));
            case OPAQUE -> throw new IllegalArgumentException(column + " is not a vector");
        };
    }

    /** Returns no keys if any value is neither a string nor an integer. */
    List<Object> keysAt(PayloadPath path, ObjectNode payload) {
        ValueKeys rules = ValueKeys.of(context.schema(), path);
        Set<Object> keys = new LinkedHashSet<>();
        for (JsonNode value : FieldValues.flatten(path.values(payload))) {
            Object key = rules.key(value);
            if (key == null || key instanceof Boolean) {
                return List.of();
            }
            keys.add(key);
        }
        return List.copyOf(keys);
    }
}
