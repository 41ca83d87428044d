package io.grape.engine.stage;

import io.grape.codecs.BackPressure;
import io.grape.engine.filter.CompiledFilter;
import io.grape.engine.filter.Expiry;
import io.grape.engine.filter.KeyedRows;
import io.grape.engine.filter.SortedArrays;
import io.grape.engine.index.PayloadSearcher;
import io.grape.model.Checks;
import io.grape.model.ModelException;
import io.grape.model.PayloadPath;
import io.grape.model.PointId;
import io.grape.model.key.KeyedId;
import io.grape.model.key.StoredIds;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.IndexType;
import io.grape.model.schema.Sharding;
import io.grape.model.schema.VectorColumn;
import io.grape.model.stage.IdPosition;
import io.grape.vectors.model.Column;
import io.grape.vectors.model.Row;
import io.grape.vectors.search.StoreView;
import io.grape.vectors.search.WorkMeter;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/**
 * What the stages of one request read.
 *
 * @param view the read snapshot
 * @param schema the collection's schema
 * @param searcher evaluates filters on the snapshot
 * @param expiry tests the points that are {@linkplain IdLookup looked up}, which the searcher need not hide
 * @param meter pauses or cancels the request
 * @param ownsAllShards whether the snapshot holds the whole collection, or all the keys that a stage names
 * @param share see {@link io.grape.vectors.search.SearchParameters#share(double)}
 */
public record StageContext(
        StoreView view,
        CollectionSchema schema,
        PayloadSearcher searcher,
        Expiry expiry,
        WorkMeter meter,
        boolean ownsAllShards,
        double share) {
    /** The cost of touching a row, in the units of {@link WorkMeter}. */
    static final int ROW_COST = 256;

    /** The cost of parsing one byte of a payload, in the units of {@link WorkMeter}. */
    static final int JSON_BYTE_COST = 32;

    PointId idOf(int row) {
        return new PointId(view.idHigh(row), view.idLow(row));
    }

    /** Returns the shard key and the application's id of a point, or null without custom sharding. */
    @Nullable
    KeyedId keyedIdOf(int row, Row scratch) {
        return hasShardKeys() ? KeyedRows.identity(view, row, scratch) : null;
    }

    IdPosition positionOf(int row, Row scratch) {
        return hasShardKeys()
                ? new IdPosition(KeyedRows.pointId(view, row, scratch), view.idHigh(row) & StoredIds.PREFIX_MASK)
                : IdPosition.first(idOf(row));
    }

    /** Tests a row whose payload the caller reads. */
    boolean matches(CompiledFilter filter, int row, Supplier<ObjectNode> payload) {
        return filter.test(
                () -> positionOf(row, new Row()).id(),
                payload,
                column -> view.hasVector(row, column),
                new SortedArrays(),
                meter);
    }

    /** Names a point in an error message. */
    String describe(int row) {
        KeyedId keyed = keyedIdOf(row, new Row());
        return keyed == null ? idOf(row).toString() : keyed.id() + " of shard key " + keyed.key();
    }

    boolean hasShardKeys() {
        return schema.sharding() == Sharding.BY_KEY;
    }

    /** Returns the context of a stage that names keys, of which the group owns the given ones. */
    StageContext withinKeys(List<StoredIds> keys, boolean ownsAllKeys) {
        return new StageContext(view, schema, searcher.withinKeys(keys), expiry, meter, ownsAllKeys, 1);
    }

    Column columnOf(VectorColumn vector) {
        for (Column column : view.columns()) {
            if (column.id() == vector.id()) {
                return column;
            }
        }
        throw BackPressure.CATALOG_CHANGE.error(
                "vector " + Checks.quote(vector.name()) + " is being added or dropped; retry the request");
    }

    void requireIndex(String operation, PayloadPath path, IndexType... types) {
        var index = schema.indexes().get(path);
        if (index == null || !List.of(types).contains(index.type())) {
            throw ModelException.badRequest(operation + " needs a payload index on " + Checks.quote(path.toString())
                    + ", but the field has " + (index == null ? "none" : "one of type " + index.type())
                    + "; create one with a type among " + List.of(types));
        }
    }
}
