package io.grape.benchmarks.replication;

import io.aeron.CommonContext;
import io.aeron.cluster.client.AeronCluster;
import io.aeron.cluster.client.EgressListener;
import io.aeron.driver.MediaDriver;
import io.aeron.logbuffer.Header;
import io.grape.transport.driver.IdleMode;
import java.util.concurrent.TimeUnit;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Aeron Cluster client. Sends each entry as a session message, which the clustered service acknowledges after commit.
 */
final class AeronLogClient implements LogClient, EgressListener {
    private static final long KEEP_ALIVE_NS = TimeUnit.MILLISECONDS.toNanos(500);

    private final CommitListener listener;
    private final MediaDriver driver;
    private final AeronCluster cluster;
    private final UnsafeBuffer entry = new UnsafeBuffer(new byte[1 << 16]);
    private int entryBytes = Long.BYTES;
    private long nextKeepAliveNs = System.nanoTime();

    AeronLogClient(String ingressEndpoints, String idleStrategy, CommitListener listener) {
        this.listener = listener;
        IdleMode idle = IdleMode.of(idleStrategy);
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
    public boolean offer(long correlationId) {
        entry.putLong(0, correlationId);
        return cluster.offer(entry, 0, entryBytes) > 0;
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
        listener.onCommit(buffer.getLong(offset));
    }

    @Override
    public void close() {
        CloseHelper.closeAll(cluster, driver);
    }
}
