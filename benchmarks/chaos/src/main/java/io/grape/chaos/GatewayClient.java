package io.grape.chaos;

import io.grape.cli.demo.cluster.Await;
import io.grape.simulation.linearizability.history.Call;
import io.grape.simulation.linearizability.history.HistoryRecorder;
import io.grape.simulation.linearizability.history.Outcome;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.locks.LockSupport;
import java.util.random.RandomGenerator;

/**
 * Reads and writes the contended points through the gateways of random nodes, and records the operations for the
 * linearizability checker. Runs on its own thread; {@link #stop} may be called from any thread.
 */
final class GatewayClient implements Runnable {
    private static final Duration PAUSE = Duration.ofMillis(100);
    private static final Duration RECOVERY_TIMEOUT = Duration.ofMinutes(2);

    private final int clientId;
    private final List<GatewayApi> gateways;
    private final ChaosClient.SharedState shared;
    private final RandomGenerator random;
    private final HistoryRecorder history = new HistoryRecorder(1 << 12);
    private volatile boolean isStopped;
    private int responses;

    GatewayClient(int clientId, List<GatewayApi> gateways, ChaosClient.SharedState shared, RandomGenerator random) {
        this.clientId = clientId;
        this.gateways = gateways;
        this.shared = shared;
        this.random = random;
    }

    @Override
    public void run() {
        try {
            while (!isStopped) {
                tryReadAndWrite(gateways.get(random.nextInt(gateways.size())));
            }
            for (GatewayApi gateway : gateways) {
                Await.until(
                        "the gateway of node " + (gateways.indexOf(gateway) + 1),
                        RECOVERY_TIMEOUT,
                        () -> tryReadAndWrite(gateway));
            }
            // Otherwise the history would say nothing about the path that most reads take.
            Await.until(
                    "a read on the thread that received it",
                    RECOVERY_TIMEOUT,
                    () -> gateways.stream().anyMatch(gateway -> tryReadAndWrite(gateway) && gateway.hasReadLocally()));
        } finally {
            gateways.forEach(GatewayApi::close);
        }
    }

    /** Writes only after a successful read, because every indeterminate write enlarges the checker's search. */
    private boolean tryReadAndWrite(GatewayApi gateway) {
        LockSupport.parkNanos(PAUSE.toNanos());
        long key = shared.randomKey(random);
        try {
            read(gateway, key);
            write(gateway, key);
            return true;
        } catch (IOException e) {
            // The operation remains indeterminate in the history.
            return false;
        }
    }

    private void read(GatewayApi gateway, long key) throws IOException {
        int id = history.read(clientId, 0, key, System.nanoTime());
        OptionalLong value = gateway.read(key);
        if (value.isPresent()) {
            history.found(id, Outcome.NOT_REPORTED, value.getAsLong(), Outcome.NOT_REPORTED, System.nanoTime());
        } else {
            history.missing(id, Outcome.NOT_REPORTED, System.nanoTime());
        }
        responses++;
    }

    private void write(GatewayApi gateway, long key) throws IOException {
        int id;
        if (random.nextInt(5) == 0) {
            id = history.delete(clientId, 0, key, Call.ANY_VERSION, System.nanoTime());
            gateway.delete(key);
        } else {
            int value = shared.nextValue();
            id = history.upsert(clientId, 0, key, value, Call.ANY_VERSION, System.nanoTime());
            gateway.upsert(key, value);
        }
        history.written(id, Outcome.NOT_REPORTED, Outcome.NOT_REPORTED, System.nanoTime());
        responses++;
    }

    /** Ends the run with a read and a write through every gateway. The thread fails unless they succeed. */
    void stop() {
        isStopped = true;
    }

    HistoryRecorder history() {
        return history;
    }

    String summary() {
        return responses + " of " + history.size() + " operations answered";
    }
}
