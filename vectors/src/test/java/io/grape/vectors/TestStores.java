package io.grape.vectors;

import io.grape.platform.file.DurableFile;
import io.grape.vectors.collection.IndexConfig;
import io.grape.vectors.collection.IndexingPolicy;
import io.grape.vectors.graph.GraphConfig;
import io.grape.vectors.graph.VectorGraph;
import io.grape.vectors.model.Row;
import io.grape.vectors.segment.DiskReads;
import io.grape.vectors.segment.StoreImage;
import io.grape.vectors.segment.StoreManifest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.stream.Stream;
import org.agrona.DirectBuffer;

/** Uses a store without a node. A file in the store's directory takes the place of its group's checkpoint. */
public final class TestStores {
    public static final IndexConfig DEFAULT_INDEX = new IndexConfig(
            true, IndexConfig.DEFAULT_MIN_ROWS, IndexConfig.DEFAULT_MAX_UNINDEXED_BYTES, GraphConfig::of);

    /** Never defers indexing. */
    public static final IndexingPolicy IMMEDIATE = (_, _) -> true;

    private static final String MANIFEST = "manifest";

    /** Reused, so that {@link #upsert} does not allocate. */
    private static final ThreadLocal<Row> ROW = ThreadLocal.withInitial(Row::new);

    private TestStores() {}

    /** Opens a store at its last {@link #checkpoint}, or creates an empty one. Fails at once if the id map does. */
    public static PointStore open(PointStoreConfig config) {
        PointStore store = Files.exists(config.directory().resolve(MANIFEST))
                ? PointStore.open(config, readManifest(config.directory()), Runnable::run)
                : PointStore.create(config);
        try {
            store.writerView();
            return store;
        } catch (RuntimeException e) {
            store.close();
            throw e;
        }
    }

    /** Makes the points and the graphs durable, together with a log position. */
    public static void checkpoint(PointStore store, long position) {
        StoreManifest manifest = store.captureManifest(position);
        new StoreImage(store.directory(), manifest).sync();
        try {
            DurableFile.replace(store.directory(), MANIFEST, ByteBuffer.wrap(manifest.encode()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        graphs(store).forEach(VectorGraph::checkpoint);
    }

    /** Returns the log position of the last {@link #checkpoint}, or 0. */
    public static long checkpointPosition(PointStore store) {
        return Files.exists(store.directory().resolve(MANIFEST))
                ? readManifest(store.directory()).position()
                : 0;
    }

    private static StoreManifest readManifest(Path directory) {
        Path file = directory.resolve(MANIFEST);
        return StoreManifest.decode(DiskReads.readAllBytes(file), file);
    }

    /** Puts and publishes one point of a store whose first column is dense. */
    public static void upsert(
            PointStore store,
            long idHigh,
            long idLow,
            long version,
            DirectBuffer vector,
            int offset,
            DirectBuffer payload,
            int payloadOffset,
            int payloadLength) {
        store.put(ROW.get()
                .reset(idHigh, idLow, version)
                .putDense(store.columns().getFirst(), vector, offset)
                .putPayload(payload, payloadOffset, payloadLength));
        store.publishInBulk();
    }

    /** Deletes one point, publishes the deletion, and returns whether the point existed. */
    public static boolean remove(PointStore store, long idHigh, long idLow) {
        boolean existed = store.delete(idHigh, idLow);
        store.publishInBulk();
        return existed;
    }

    /** Returns the number of nodes in the store's graphs. */
    public static long graphNodes(PointStore store) {
        return graphs(store).mapToLong(VectorGraph::nodeCount).sum();
    }

    /** Returns the graphs of the store's columns. */
    public static Stream<VectorGraph> graphs(PointStore store) {
        return store.columns().stream()
                .map(column -> store.graph(column.id()))
                .filter(Objects::nonNull)
                .map(StoreGraph::graph);
    }
}
