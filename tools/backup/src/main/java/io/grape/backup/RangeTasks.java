package io.grape.backup;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/** Runs a bounded number of tasks in the background and collects their ranges in order. Used by one thread. */
final class RangeTasks implements AutoCloseable {
    private final ExecutorService executor;
    private final Queue<CompletableFuture<Manifest.Range>> running = new ArrayDeque<>();
    private final List<Manifest.Range> results = new ArrayList<>();
    private final int size;
    private final LongConsumer progress;
    private long points;

    /** @param progress receives the number of points in the ranges collected so far */
    RangeTasks(int size, LongConsumer progress) {
        this.progress = progress;
        this.size = size;
        this.executor = Executors.newFixedThreadPool(size);
    }

    /** Starts a task, after waiting for the oldest one if the window is full. Throws that task's failure. */
    void submit(Supplier<Manifest.Range> task) {
        if (running.size() == size) {
            collectOldest();
        }
        running.add(CompletableFuture.supplyAsync(task, executor));
    }

    /** Waits for all tasks, and throws the first failure. */
    List<Manifest.Range> finish() {
        while (!running.isEmpty()) {
            collectOldest();
        }
        return results;
    }

    private void collectOldest() {
        try {
            results.add(running.remove().join());
        } catch (CompletionException failure) {
            if (failure.getCause() instanceof Error error) {
                throw error;
            }
            throw failure.getCause() instanceof RuntimeException cause ? cause : failure;
        }
        points += results.getLast().points();
        progress.accept(points);
    }

    /** Waits for the running tasks. */
    @Override
    public void close() {
        executor.close();
    }
}
