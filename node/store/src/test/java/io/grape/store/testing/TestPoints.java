package io.grape.store.testing;

import io.grape.vectors.PointStore;
import io.grape.vectors.model.Row;
import org.agrona.DirectBuffer;

/** Writes to a store whose first column is dense, bypassing its state machine. */
public final class TestPoints {
    private TestPoints() {}

    /** Puts and publishes a point without a payload. */
    public static void upsert(PointStore store, long id, long version, DirectBuffer vector) {
        store.put(new Row().reset(0, id, version).putDense(store.columns().getFirst(), vector, 0));
        store.publishInBulk();
    }
}
