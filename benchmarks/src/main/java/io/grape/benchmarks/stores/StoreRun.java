package io.grape.benchmarks.stores;

import io.grape.benchmarks.cluster.ClosedLoop;
import io.grape.benchmarks.cluster.OpenLoop;
import io.grape.benchmarks.cluster.OpenLoop.Outcome;
import io.grape.benchmarks.stores.Store.Session;
import io.grape.benchmarks.vectors.data.Corpus;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongPredicate;

/**
 * Runs write and search workloads against one store. Search threads borrow sessions from a pool; each writer opens
 * its own.
 */
final class StoreRun implements AutoCloseable {
    static final int K = 10;
    static final int WRITERS = 4;
    static final int BATCH = 128;

    /**
     * Number of search threads. If a stall occupies them all, requests queue and the wait counts towards their
     * latency.
     */
    private static final int SEARCHERS = 8;

    private final Store store;
    private final Corpus corpus;
    private final BlockingQueue<Session> sessions = new ArrayBlockingQueue<>(SEARCHERS);
    private final ExecutorService searchers = Executors.newFixedThreadPool(SEARCHERS);
    private final AtomicLong nextId;
    private int width;

    StoreRun(Store store, Corpus corpus) throws IOException {
        this.store = store;
        this.corpus = corpus;
        this.nextId = new AtomicLong(corpus.count());
        for (int i = 0; i < SEARCHERS; i++) {
            sessions.add(store.connect());
        }
    }

    /** Upserts every row once from several sessions and returns the elapsed seconds. */
    double loadAll() {
        AtomicLong next = new AtomicLong();
        long beginNs = System.nanoTime();
        write(WRITERS, next, first -> first >= corpus.count());
        return (System.nanoTime() - beginNs) / 1e9;
    }

    /**
     * Inserts the dataset's rows under new ids as fast as possible until stopped. Returns the number of points
     * written.
     */
    long load(LongPredicate ended) {
        long before = nextId.get();
        write(WRITERS, nextId, ended);
        return nextId.get() - before;
    }

    /** Inserts the dataset's rows under new ids at a fixed rate until stopped. Returns the number of points written. */
    long load(int perSecond, LongPredicate ended) {
        long before = nextId.get();
        long beginNs = System.nanoTime();
        write(1, nextId, first -> {
            long dueNs = beginNs + (first - before) * TimeUnit.SECONDS.toNanos(1) / perSecond;
            while (!ended.test(first) && System.nanoTime() - dueNs < 0) {
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
            }
            return ended.test(first);
        });
        return nextId.get() - before;
    }

    /** Runs writers that each claim and upsert batches of ids until the stop condition holds for the next id. */
    private void write(int writers, AtomicLong next, LongPredicate ended) {
        List<CompletableFuture<Void>> all = new ArrayList<>();
        try (ExecutorService threads = Executors.newFixedThreadPool(writers)) {
            for (int i = 0; i < writers; i++) {
                all.add(CompletableFuture.runAsync(
                        () -> {
                            try (Session session = store.connect()) {
                                write(session, next, ended);
                            } catch (IOException failed) {
                                throw new UncheckedIOException(failed);
                            }
                        },
                        threads));
            }
        }
        all.forEach(CompletableFuture::join);
    }

    private void write(Session session, AtomicLong next, LongPredicate ended) throws IOException {
        while (!ended.test(next.get())) {
            long first = next.getAndAdd(BATCH);
            long end = first < corpus.count() ? Math.min(first + BATCH, corpus.count()) : first + BATCH;
            float[][] vectors = new float[(int) (end - first)][corpus.set().dimension()];
            for (int i = 0; i < vectors.length; i++) {
                corpus.read((int) ((first + i) % corpus.count()), vectors[i]);
            }
            if (vectors.length > 0) {
                session.store(first, vectors);
            }
        }
    }

    /**
     * Selects the smallest {@code ef} that reaches the target recall, or the largest if none does.
     *
     * @return the recall at the selected value
     */
    double chooseWidth(double enough) {
        double recall = 0;
        for (int each : store.widths()) {
            width = each;
            recall = recall();
            if (recall >= enough) {
                break;
            }
        }
        return recall;
    }

    int width() {
        return width;
    }

    private double recall() {
        List<CompletableFuture<Integer>> hits = new ArrayList<>();
        for (int query = 0; query < corpus.queryCount(); query++) {
            int number = query;
            hits.add(searching(found -> corpus.hits(number, found, K), query));
        }
        return hits.stream().mapToLong(CompletableFuture::join).sum() / (double) (K * corpus.queryCount());
    }

    Outcome searchAtMost(int inFlight, double seconds) {
        ClosedLoop loop = new ClosedLoop(inFlight, number -> searching(found -> 0, number));
        loop.run(seconds / 4); // warm-up
        return loop.run(seconds);
    }

    Outcome searchEvery(int perSecond, double seconds) {
        return new OpenLoop(perSecond, number -> searching(found -> 0, number)).run(seconds);
    }

    private interface OfFound {
        int count(int[] found);
    }

    private CompletableFuture<Integer> searching(OfFound then, long query) {
        return CompletableFuture.supplyAsync(
                () -> {
                    // The pool has one session per thread, so it cannot be empty here.
                    Session session = sessions.remove();
                    try {
                        int[] found = new int[K];
                        int count = session.search(corpus.query(query), width, found);
                        if (count != K) {
                            throw new IOException("search returned " + count + " points, expected " + K);
                        }
                        return then.count(found);
                    } catch (IOException failed) {
                        throw new UncheckedIOException(failed);
                    } finally {
                        sessions.add(session);
                    }
                },
                searchers);
    }

    @Override
    public void close() throws IOException {
        searchers.close();
        for (Session session : sessions) {
            session.close();
        }
    }
}
