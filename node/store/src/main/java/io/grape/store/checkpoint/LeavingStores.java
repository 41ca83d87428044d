package io.grape.store.checkpoint;

import io.grape.platform.AwaitedTask;
import io.grape.store.state.CollectionStore;
import io.grape.store.state.MappedStore;
import io.grape.store.state.StoreDisposal;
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
 * Stores of a group that were dropped, or replaced by a snapshot or a copy, until another thread has closed them. That waits for their searches and for
 * the builder of their graph and unmaps every page, and all groups of a node would wait with the thread that applies. Their directories have to
 * stay until then, because the builder may still make files there.
 *
 * <p>Thread: the apply agent's, and when that has stopped whoever closes the group; {@link #directories} any.
 */
final class LeavingStores implements StoreDisposal {
    private static final Logger LOG = LoggerFactory.getLogger(LeavingStores.class);

    private final Executor closer;
    private final Queue<Closing> closings = new ArrayDeque<>();
    private final Set<String> directories = ConcurrentHashMap.newKeySet();

    private record Closing(String directory, AwaitedTask<Boolean> task) {}

    LeavingStores(Executor closer) {
        this.closer = closer;
    }

    /** Keeps the directory of a store that is about to leave the catalog, so that there is no moment in which nobody names it. */
    @Override
    public void announce(CollectionStore store) {
        if (store instanceof MappedStore mapped) {
            directories.add(mapped.directoryName());
        }
    }

    @Override
    public void discard(CollectionStore store) {
        if (!(store instanceof MappedStore mapped)) {
            store.discard();
            return;
        }
        Runnable rest = mapped.beginDiscard();
        AwaitedTask<Boolean> task = new AwaitedTask<>(() -> {
            rest.run();
            return true;
        });
        closings.add(new Closing(mapped.directoryName(), task));
        closer.execute(task);
    }

    /** Returns the names of the directories that must stay. Any thread. */
    Set<String> directories() {
        return Set.copyOf(directories);
    }

    /** Returns whether every store is closed, as far as {@link #poll} has seen. */
    boolean isEmpty() {
        return closings.isEmpty();
    }

    /** Lets go of the stores that are closed by now, and returns how many. */
    int poll() {
        int closed = 0;
        for (; !closings.isEmpty() && closings.element().task().isDone(); closed++) {
            await(closings.remove());
        }
        return closed;
    }

    /** Waits for the stores that are being closed, and closes those that nobody has come to. */
    void awaitAll() {
        while (!closings.isEmpty()) {
            await(closings.remove());
        }
    }

    private void await(Closing closing) {
        try {
            closing.task().join();
        } catch (CompletionException ex) {
            if (!(ex.getCause() instanceof VectorsException known)) {
                throw ex;
            }
            LOG.warn(
                    "a store that has left is not closed directory={} text=\"{}\"",
                    closing.directory(),
                    known.getMessage());
        } finally {
            directories.remove(closing.directory());
        }
    }
}
