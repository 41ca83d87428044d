package io.grape.benchmarks.replication;

import io.aeron.driver.Configuration;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.grape.transport.driver.DriverConfig;
import io.grape.transport.driver.DriverHandle;
import io.grape.transport.driver.IdleMode;
import java.util.List;
import java.util.stream.Stream;

/** What ours and Aeron Cluster must have alike, since both stand on Aeron: the length of datagrams alone is worth a factor of two (docs/adr/0101). */
final class AeronTuning {
    private AeronTuning() {}

    /** Returns the options of the JVM of a member or client whose datagrams are to be no longer than so many bytes. */
    static List<String> jvmOptions(int mtuLength) {
        String mtu = "-D" + Configuration.MTU_LENGTH_PROP_NAME + "=" + mtuLength;
        return Stream.concat(ReplicationBenchmark.HEAP.stream(), Stream.of(mtu)).toList();
    }

    /** Returns a driver for the peer, with our socket buffers and our window. */
    static MediaDriver.Context driver(String directory, IdleMode idle) {
        return DriverHandle.withBuffers(new MediaDriver.Context(), DriverConfig.DEFAULT_SOCKET_BUFFER_LENGTH)
                .aeronDirectoryName(directory)
                .threadingMode(ThreadingMode.SHARED)
                .sharedIdleStrategy(idle.newStrategy())
                .dirDeleteOnStart(true)
                .dirDeleteOnShutdown(true);
    }
}
