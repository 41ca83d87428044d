package io.grape.backup;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Supplier;

/** Runs a bounded number of tasks in the background and collects their results in order. Used by one thread. */
final class TaskWindow<T> implements AutoCloseable {
    private final ExecutorService executor;
    private final Queue<CompletableFuture<T>> running = new ArrayDeque<>();
    private final List<T> results = new ArrayList<>();
    private final int size;

    TaskWindow(int size) {
        this.size = size;
        this.executor = Executors.newFixedThreadPool(size);
    }

    /** Starts a task, after waiting for the oldest one if the window is full. Throws that task's failure. */
    void submit(Supplier<T> task) {
        if (running.size() == size) {
            collectOldest();
        }
        running.add(CompletableFuture.supplyAsync(task, executor));
    }

    /** Waits for all tasks, and throws the first failure. */
    List<T> finish() {
        while (!running.isEmpty()) {
            collectOldest();
        }
        return results;
    }

    private void collectOldest() {
        try {
            results.add(running.remove().join());
        } catch (CompletionException failure) {
            throw failure.getCause() instanceof RuntimeException cause ? cause : failure;
        }
    }

    /** Waits for the running tasks. */
    @Override
    public void close() {
        executor.close();
    }
}
