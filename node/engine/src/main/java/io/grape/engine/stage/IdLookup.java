package io.grape.engine.stage;

import io.grape.engine.filter.KeyedRows;
import io.grape.engine.index.HiddenShards;
import io.grape.model.PointId;
import io.grape.model.key.StoredIds;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.Sharding;
import io.grape.model.stage.IdPosition;
import io.grape.model.stage.Stage;
import io.grape.model.stage.StagePlan;
import io.grape.vectors.model.Row;
import io.grape.vectors.search.StoreView;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/**
 * Finds the points that a stage lists by id. It tests each one for visibility and expiry, so its time depends only on their
 * number, and it needs no payload index. Used once, by one thread.
 */
public final class IdLookup {
    static final StagePlan PLAN = new StagePlan("id_order", true, 0, List.of(), 0, 0, 0);

    private final StageContext context;
    private final Stage.Points stage;
    private final int limit;

    /** The first rows so far. */
    private final TreeMap<IdPosition, RowRanker.Entry> page = new TreeMap<>();

    IdLookup(StageContext context, Stage.Points stage, int limit) {
        this.context = context;
        this.stage = stage;
        this.limit = limit;
    }

    /** Returns whether a stage only retrieves points whose stored ids follow from its ids and shard keys. */
    public static boolean accepts(Stage stage, CollectionSchema schema) {
        return stage instanceof Stage.Points points
                && points.listedIds() != null
                && points.request().filter().isAll()
                && points.restriction() == null
                && points.grouping() == null
                && (points.shardKey() != null) == (schema.sharding() == Sharding.BY_KEY);
    }

    /** Returns the first rows in id order. {@code ownedKeys} are those of the stage's shard keys that the group serves. */
    List<RowRanker.Entry> find(List<StoredIds> ownedKeys) {
        StoreView view = context.view();
        Set<PointId> ids = Objects.requireNonNull(stage.listedIds());
        if (!context.hasShardKeys()) {
            ids.forEach(id -> offer(view.find(id.high(), id.low()), id, IdPosition.first(id)));
        }
        Row scratch = new Row();
        for (StoredIds key : ownedKeys) {
            long prefix = key.keyRecord().high();
            ids.forEach(id -> offer(KeyedRows.find(view, key, id, scratch), key.of(id), new IdPosition(id, prefix)));
        }
        return List.copyOf(page.values());
    }

    private void offer(int row, PointId storedId, IdPosition position) {
        context.meter().charge(StageContext.ROW_COST);
        IdPosition from = stage.from();
        if (row == StoreView.NO_ROW || (from != null && position.compareTo(from) < 0) || !isVisible(row, storedId)) {
            return;
        }
        page.put(position, new RowRanker.Entry(row, storedId, RowRanker.NO_SCORE, null));
        if (page.size() > limit) {
            page.pollLastEntry();
        }
    }

    private boolean isVisible(int row, PointId storedId) {
        HiddenShards hidden = context.searcher().visible().hidden();
        return !hidden.contains(storedId.high(), storedId.low())
                && !context.expiry().includes(context.view(), row, context.meter());
    }
}
