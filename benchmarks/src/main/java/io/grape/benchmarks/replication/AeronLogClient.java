package io.grape.benchmarks.replication;

import io.aeron.CommonContext;
import io.aeron.cluster.client.AeronCluster;
import io.aeron.cluster.client.EgressListener;
import io.aeron.driver.MediaDriver;
import io.aeron.logbuffer.Header;
import io.grape.transport.driver.IdleMode;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Aeron Cluster client. Sends each entry as a session message, which the clustered service acknowledges after commit.
 */
final class AeronLogClient implements LogClient, EgressListener {
    private static final long KEEP_ALIVE_NS = TimeUnit.MILLISECONDS.toNanos(500);

    private final Long2ObjectHashMap<CompletableFuture<Void>> pending = new Long2ObjectHashMap<>();
    private final IdleStrategy backPressure;
    private final MediaDriver driver;
    private final AeronCluster cluster;
    private final UnsafeBuffer entry = new UnsafeBuffer(new byte[1 << 16]);
    private int entryBytes = Long.BYTES;
    private long nextKeepAliveNs = System.nanoTime();

    AeronLogClient(String ingressEndpoints, String idleStrategy) {
        IdleMode idle = IdleMode.of(idleStrategy);
        this.backPressure = idle.newStrategy();
        // The driver directory is in shared memory, as it is for Grape.
        this.driver = MediaDriver.launch(AeronTuning.driver(CommonContext.generateRandomDirName(), idle));
        try {
            this.cluster = AeronCluster.connect(new AeronCluster.Context()
                    .aeronDirectoryName(driver.aeronDirectoryName())
                    .egressListener(this)
                    .egressChannel("aeron:udp?endpoint=localhost:0")
                    .ingressChannel("aeron:udp?term-length=4m")
                    .ingressEndpoints(ingressEndpoints)
                    .messageTimeoutNs(TimeUnit.SECONDS.toNanos(30)));
        } catch (RuntimeException ex) {
            // The driver thread would otherwise prevent the JVM from exiting.
            driver.close();
            throw ex;
        }
    }

    @Override
    public void setEntryBytes(int bytes) {
        entryBytes = Math.max(Long.BYTES, bytes);
    }

    @Override
    public CompletableFuture<?> append(long number) {
        CompletableFuture<Void> commit = new CompletableFuture<>();
        pending.put(number, commit);
        entry.putLong(0, number);
        while (cluster.offer(entry, 0, entryBytes) < 0) {
            if (cluster.isClosed()) {
                throw new IllegalStateException("the cluster closed the session");
            }
            backPressure.idle(poll());
        }
        poll();
        return commit;
    }

    @Override
    public int poll() {
        long nowNs = System.nanoTime();
        if (nowNs - nextKeepAliveNs >= 0) {
            cluster.sendKeepAlive();
            nextKeepAliveNs = nowNs + KEEP_ALIVE_NS;
        }
        return cluster.pollEgress();
    }

    @Override
    public void onMessage(
            long clusterSessionId, long timestamp, DirectBuffer buffer, int offset, int length, Header header) {
        pending.remove(buffer.getLong(offset)).complete(null);
    }

    @Override
    public void close() {
        CloseHelper.closeAll(cluster, driver);
    }
}
