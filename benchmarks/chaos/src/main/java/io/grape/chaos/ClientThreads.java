package io.grape.chaos;

import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Runs the client threads and collects their uncaught exceptions. Otherwise a run whose clients had all crashed would
 * pass without checking anything. Not thread-safe.
 */
final class ClientThreads {
    private final List<Thread> threads = new ArrayList<>();
    private final Queue<String> failures = new ConcurrentLinkedQueue<>();

    void start(String name, Runnable client) {
        Thread thread = new Thread(client, name);
        thread.setUncaughtExceptionHandler((failedThread, error) -> failures.add(name + " failed with " + error));
        thread.start();
        threads.add(thread);
    }

    /** Joins the threads, which must have been asked to stop, and returns one message per failed thread. */
    List<String> join() {
        for (Thread thread : threads) {
            try {
                thread.join();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
        return List.copyOf(failures);
    }
}
