package io.grape.vectors;

import io.grape.platform.HotPath;
import io.grape.platform.JoinableTask;
import io.grape.vectors.id.IdMap;
import io.grape.vectors.model.Reason;
import io.grape.vectors.model.VectorsException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Loads the id map of a store in the background. The map is derived from the rows, and searches do not
 * need it.
 *
 * <p>The executor loads the map unless the writer needs it first, in which case the writer does. {@link #map} and
 * {@link #close} are for the writer thread only; {@link #mapIfReady} is thread-safe.
 */
final class IdMapLoader {
    private final JoinableTask<IdMap> loadTask;
    private volatile @Nullable IdMap loadedMap;

    /**
     * Starts loading the map.
     *
     * @param opener builds the map; no rows are written while it runs
     * @param executor runs the load in the background
     */
    IdMapLoader(Supplier<IdMap> opener, Executor executor) {
        loadTask = new JoinableTask<>(() -> {
            IdMap map = opener.get();
            loadedMap = map;
            return map;
        });
        executor.execute(loadTask);
    }

    /** Returns the map, blocking until it is loaded. */
    @HotPath
    IdMap map() {
        IdMap map = loadedMap;
        return map != null ? map : awaitLoad();
    }

    /** Returns the map, or null if it is still loading. */
    @HotPath
    @Nullable
    IdMap mapIfReady() {
        return loadedMap;
    }

    /**
     * Returns the additional budget needed to grow the map to the given number of points. Returns 0 while
     * loading, because the initial map has spare capacity.
     */
    long growthBytes(long points) {
        IdMap map = loadedMap;
        return map == null ? 0 : map.growthBytes(points);
    }

    /** Cancels the load if it has not started; otherwise waits for it and closes the map. */
    void close() {
        if (loadTask.cancel()) {
            return;
        }
        try {
            map().close();
        } catch (VectorsException e) {
            if (loadedMap != null) {
                throw e;
            }
            // The load failed, so there is nothing to close. Any caller that needed the map received the exception.
        }
    }

    private IdMap awaitLoad() {
        try {
            return loadTask.join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof VectorsException cause) {
                throw cause;
            }
            throw new VectorsException(Reason.IO_FAILED, "cannot open the id map: " + e.getCause(), e);
        }
    }
}
