package io.grape.durability.compaction;

import io.grape.platform.JoinableTask;
import io.grape.store.storage.CollectionStore;
import io.grape.store.storage.MappedStore;
import io.grape.store.storage.StoreDisposal;
import io.grape.vectors.model.VectorsException;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes dropped and replaced stores in the background. Closing waits for searches and indexing and unmaps every
 * page, which on the apply thread would stall all groups. A store's directory is retained until it is closed, because
 * the index builder may still create files there.
 *
 * <p>Confined to the apply thread, and then to the thread that closes the group. {@link #directories} is thread-safe.
 */
public final class RetiredStores implements StoreDisposal {
    private static final Logger LOG = LoggerFactory.getLogger(RetiredStores.class);

    private final Executor closer;
    private final Queue<PendingClose> pending = new ArrayDeque<>();
    private final Set<String> directories = ConcurrentHashMap.newKeySet();

    private record PendingClose(String directory, JoinableTask<Boolean> task) {}

    /** Creates an empty set that closes stores on the given executor. */
    public RetiredStores(Executor closer) {
        this.closer = closer;
    }

    /** Retains a store's directory before the store leaves the catalog, so that it is never unreferenced. */
    @Override
    public void beforeDiscard(CollectionStore store) {
        directories.add(MappedStore.of(store).directoryName());
    }

    @Override
    public void discard(CollectionStore store) {
        MappedStore mapped = MappedStore.of(store);
        Runnable finishClose = mapped.beginDiscard();
        JoinableTask<Boolean> task = new JoinableTask<>(() -> {
            finishClose.run();
            return true;
        });
        pending.add(new PendingClose(mapped.directoryName(), task));
        closer.execute(task);
    }

    /** Returns the names of the directories to retain. Thread-safe. */
    Set<String> directories() {
        return Set.copyOf(directories);
    }

    /** Returns whether all stores were closed as of the last {@link #poll}. */
    public boolean isEmpty() {
        return pending.isEmpty();
    }

    /** Releases the stores that have finished closing, and returns their number. */
    public int poll() {
        int closed = 0;
        for (; !pending.isEmpty() && pending.element().task().isDone(); closed++) {
            await(pending.remove());
        }
        return closed;
    }

    /** Waits for all stores to close. Closes not yet started run on the calling thread. */
    public void awaitAll() {
        while (!pending.isEmpty()) {
            await(pending.remove());
        }
    }

    private void await(PendingClose entry) {
        try {
            entry.task().join();
        } catch (CompletionException ex) {
            if (!(ex.getCause() instanceof VectorsException cause)) {
                throw ex;
            }
            LOG.warn("Failed to close retired store: directory={} error=\"{}\"", entry.directory(), cause.getMessage());
        } finally {
            directories.remove(entry.directory());
        }
    }
}
