package io.grape.vectors;

import io.grape.vectors.graph.GraphInserter;
import io.grape.vectors.graph.GraphRemap;
import io.grape.vectors.graph.RowMapping;
import io.grape.vectors.graph.VectorGraph;
import io.grape.vectors.model.Reason;
import io.grape.vectors.model.VectorsException;
import io.grape.vectors.segment.ReaderPins;
import org.jspecify.annotations.Nullable;

/**
 * Runs the {@link GraphRemap} of one column while the source store may be closed at any time. A {@link StoreCompaction}
 * creates it, and it is then confined to the thread of the target's {@link GraphIndexer}.
 */
final class GraphTransfer implements AutoCloseable {
    private final PointStore source;
    private final VectorGraph sourceGraph;
    private final RowMapping mapping;
    private ReaderPins.@Nullable Pin pin;
    private @Nullable GraphRemap remap;
    private boolean isDone;

    GraphTransfer(PointStore source, VectorGraph sourceGraph, RowMapping mapping) {
        this.source = source;
        this.sourceGraph = sourceGraph;
        this.mapping = mapping;
    }

    /** Runs up to {@code limit} steps and returns their number. The caller must hold a pin on the target. */
    int doWork(VectorGraph target, GraphInserter inserter, int limit) {
        if (pin == null) {
            pin = source.pins().newPin();
        }
        try {
            source.enter(pin);
            if (remap == null) {
                remap = new GraphRemap(sourceGraph, target, mapping, inserter);
            }
            int steps = remap.doWork(limit);
            isDone = remap.isDone();
            return steps;
        } catch (VectorsException e) {
            isDone = true;
            if (e.reason() != Reason.STORE_CLOSED) {
                throw e;
            }
            return 1;
        } finally {
            pin.leave();
        }
    }

    /** Returns whether the remap has finished or failed. Either way, insertion covers the remaining rows. */
    boolean isDone() {
        return isDone;
    }

    @Override
    public void close() {
        if (remap != null) {
            remap.close();
        }
        if (pin != null) {
            pin.close();
        }
    }
}
