package io.grape.chaos;

import io.grape.cli.demo.cluster.LocalCluster;
import io.grape.client.CallbackClient;
import io.grape.client.GrapeClient;
import io.grape.client.collection.CollectionInfo;
import io.grape.client.collection.Consistency;
import io.grape.codecs.GrapeException;
import io.grape.simulation.linearizability.history.HistoryRecorder;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.random.RandomGenerator;

/**
 * Sends linearizable reads to random nodes instead of following the leader, so that it also reaches deposed leaders.
 * Neither they nor followers may return stale data. Runs on its own thread.
 */
final class PinnedReader implements Runnable {
    private static final Duration TIMEOUT = Duration.ofMillis(200);
    private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(8);

    private final int clientId;
    private final GrapeClient client;
    private final CallbackClient callbacks;
    private final CollectionInfo collection;
    private final ChaosClient.SharedState shared;
    private final RandomGenerator random;
    private final HistoryRecorder history = new HistoryRecorder(1 << 12);
    private volatile boolean stopped;

    PinnedReader(
            int clientId,
            LocalCluster cluster,
            String collection,
            ChaosClient.SharedState shared,
            RandomGenerator random) {
        this.clientId = clientId;
        this.shared = shared;
        this.random = random;
        try (GrapeClient setupClient = GrapeClient.connect(cluster.clientConfig()
                .connectTimeout(Duration.ofMinutes(1))
                .requestTimeout(Duration.ofMinutes(1))
                .build())) {
            this.collection = setupClient.fixedCollection(collection).info();
        }
        this.client = GrapeClient.connect(cluster.clientConfig()
                .connectTimeout(Duration.ofMinutes(1))
                .requestTimeout(TIMEOUT)
                .attemptTimeout(TIMEOUT)
                .build());
        this.callbacks = client.callbacks(TIMEOUT);
    }

    @Override
    public void run() {
        while (!stopped) {
            List<Integer> members = client.memberIds();
            int node = members.get(random.nextInt(members.size()));
            long key = shared.randomKey(random);
            int id = history.read(clientId, 0, key, System.nanoTime());
            ShardOwner owner = ShardOwner.of(client, collection, key);
            try {
                PointRead.of(callbacks.onNode(node), collection, key, Consistency.LINEARIZABLE)
                        .record(history, id, owner);
            } catch (GrapeException | CompletionException e) {
                // The read remains incomplete in the history, where it imposes no constraint.
                LockSupport.parkNanos(PAUSE_NS);
            }
            LockSupport.parkNanos(PAUSE_NS);
        }
    }

    void stop() {
        stopped = true;
    }

    HistoryRecorder history() {
        return history;
    }

    void close() {
        client.close();
    }
}
