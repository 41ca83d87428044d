package io.grape.vectors;

import io.grape.platform.AwaitedTask;
import io.grape.platform.HotPath;
import io.grape.vectors.id.IdMap;
import io.grape.vectors.model.Reason;
import io.grape.vectors.model.VectorsException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The id map of a store, which may come later than its rows: it is derived from them, and searches do not need it.
 *
 * <p>Whoever comes first makes it: the executor, or the writer when it needs it. Threads: {@link #map} and {@link #close}
 * are the writer's; {@link #ifReady} is for any.
 */
final class IdMapLoading {
    private final AwaitedTask<IdMap> loading;
    private volatile @Nullable IdMap ready;

    /**
     * @param opener   opens or rebuilds the map; while it runs nobody writes rows
     * @param executor makes it when it gets to it; null to have it made before this returns
     */
    IdMapLoading(Supplier<IdMap> opener, @Nullable Executor executor) {
        loading = new AwaitedTask<>(() -> {
            IdMap map = opener.get();
            ready = map;
            return map;
        });
        if (executor == null) {
            map();
        } else {
            executor.execute(loading);
        }
    }

    /** Returns the map, and waits for it if need be. */
    @HotPath
    IdMap map() {
        IdMap map = ready;
        return map != null ? map : make();
    }

    /** Returns the map, or null while it is being made. */
    @HotPath
    @Nullable
    IdMap ifReady() {
        return ready;
    }

    /** Points that the map is made for; 0 while it is being made. */
    long entries() {
        IdMap map = ready;
        return map == null ? 0 : map.entries();
    }

    /** Bytes of the larger maps that so many points would need; 0 while the first one is being made, which has room for more. */
    long newFileBytes(long points) {
        IdMap map = ready;
        return map == null ? 0 : map.newFileBytes(points);
    }

    /** Has the map closed if there is one. */
    void close(Consumer<IdMap> closing) {
        if (loading.withdraw()) {
            // Never made: the executor had not come to it, and nobody has written. What vouches for the file stays.
            return;
        }
        try {
            IdMap map = map();
            closing.accept(map);
        } catch (VectorsException e) {
            if (ready != null) {
                throw e;
            }
            // There is no map to close; whoever needed it was told why.
        }
    }

    private IdMap make() {
        try {
            return loading.join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof VectorsException known) {
                throw known;
            }
            throw new VectorsException(Reason.IO_FAILED, "the id map cannot be opened: " + e.getCause(), e);
        }
    }
}
