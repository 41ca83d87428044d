package io.grape.engine.stage;

import io.grape.engine.filter.KeyedRows;
import io.grape.engine.index.RowSelection;
import io.grape.model.PointId;
import io.grape.model.key.StoredIds;
import io.grape.model.stage.IdPosition;
import io.grape.model.stage.Stage;
import io.grape.vectors.model.Row;
import io.grape.vectors.search.RowCursor;
import io.grape.vectors.search.RowPosition;
import io.grape.vectors.search.StoreView;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Finds points by the application's id in a collection with custom sharding, where that is neither the stored id nor
 * unique. Used once, by one thread.
 */
final class KeyedIdScan {
    /** A cursor takes this many steps towards a position before it searches for it instead. */
    private static final int STEPS_BEFORE_SEEK = 64;

    private final StageContext context;
    private final Stage.Points stage;
    private final RowSelection selection;
    private final @Nullable List<StoredIds> keys;
    private final IdPosition from;
    private final int limit;
    private final Runnable onRow;
    private final Row scratch = new Row();

    /** The first rows so far. */
    private final TreeMap<IdPosition, Integer> page = new TreeMap<>();

    KeyedIdScan(StageContext context, Stage.Points stage, RowSelection selection, int limit, Runnable onRow) {
        this.context = context;
        this.stage = stage;
        this.selection = selection;
        this.keys = context.searcher().visible().keys();
        this.from = Objects.requireNonNullElse(stage.from(), IdPosition.first(PointId.of(0)));
        this.limit = limit;
        this.onRow = onRow;
    }

    /** Returns the first selected rows in id order. */
    List<Integer> rows() {
        if (!stage.prefetched().isEmpty()) {
            retrieve(stage.prefetched().stream()
                    .flatMap(ids -> ids.keySet().stream())
                    .filter(id -> id.compareTo(from.id()) >= 0)
                    .sorted()
                    .toList());
        } else if (isScanCheaper()) {
            selection.rows().forEach((int row) -> {
                onRow.run();
                offer(row, context.positionOf(row, scratch));
            });
        } else if (keys == null) {
            collect(new Walk(RowPosition.Order.ACROSS_KEYS, 0), null);
        } else {
            keys.forEach(key ->
                    collect(new Walk(RowPosition.Order.PER_KEY, key.keyRecord().high()), null));
        }
        return List.copyOf(page.values());
    }

    /** Walking takes about limit * rows / candidates steps and a search per key, and scanning one step per candidate. */
    private boolean isScanCheaper() {
        if (selection.isAll()) {
            return false;
        }
        long candidates = selection.candidates().getLongCardinality();
        if (keys == null) {
            return candidates * candidates <= limit * context.view().size();
        }
        return candidates <= (long) STEPS_BEFORE_SEEK * keys.size()
                || candidates * candidates
                        <= limit * context.searcher().visible().count();
    }

    private void retrieve(List<PointId> ascendingIds) {
        if (keys == null) {
            Walk walk = new Walk(RowPosition.Order.ACROSS_KEYS, 0);
            for (PointId id : ascendingIds) {
                walk.skipTo(IdPosition.first(id));
                collect(walk, id);
            }
            return;
        }
        for (StoredIds key : keys) {
            for (PointId id : ascendingIds) {
                onRow.run();
                int row = KeyedRows.find(context.view(), key, id, scratch);
                if (row != StoreView.NO_ROW && selection.test(row)) {
                    offer(row, new IdPosition(id, key.keyRecord().high()));
                }
            }
        }
    }

    /** Offers the selected rows of a walk while they can enter the page and, unless it is null, have {@code onlyId}. */
    private void collect(Walk walk, @Nullable PointId onlyId) {
        while (walk.row != StoreView.NO_ROW
                && (onlyId == null || onlyId.equals(walk.position.id()))
                && (page.size() < limit || walk.position.compareTo(page.lastKey()) < 0)) {
            if (selection.test(walk.row)) {
                offer(walk.row, walk.position);
            }
            walk.step();
        }
    }

    private void offer(int row, IdPosition position) {
        if (position.compareTo(from) < 0) {
            return;
        }
        page.put(position, row);
        if (page.size() > limit) {
            page.pollLastEntry();
        }
    }

    /** A cursor over one section of an order, which starts at the stage's first position and can skip ahead. */
    private final class Walk {
        private final RowPosition.Order order;
        private final long section;
        private RowCursor cursor;
        private int row;
        private IdPosition position = from;

        Walk(RowPosition.Order order, long section) {
            this.order = order;
            this.section = section;
            this.cursor = seek(from);
            step();
        }

        void step() {
            row = cursor.next();
            if (row != StoreView.NO_ROW) {
                onRow.run();
                position = context.positionOf(row, scratch);
            }
        }

        void skipTo(IdPosition target) {
            for (int steps = 0; row != StoreView.NO_ROW && position.compareTo(target) < 0; steps++) {
                if (steps == STEPS_BEFORE_SEEK) {
                    cursor = seek(target);
                }
                step();
            }
        }

        private RowCursor seek(IdPosition target) {
            RowPosition first = new RowPosition()
                    .set(section, target.id().high(), target.id().low(), target.keyPrefix());
            return context.view().ascending(order, first, context.meter());
        }
    }
}
