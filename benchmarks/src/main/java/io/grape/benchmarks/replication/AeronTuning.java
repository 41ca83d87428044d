package io.grape.benchmarks.replication;

import io.aeron.driver.Configuration;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.grape.transport.driver.DriverHandle;
import io.grape.transport.driver.IdleMode;
import java.util.List;
import java.util.stream.Stream;

/**
 * Aeron settings shared by Grape and Aeron Cluster to keep the comparison fair. The MTU in particular has a large
 * effect on results.
 */
final class AeronTuning {
    private AeronTuning() {}

    /** Returns the JVM options for a member or client with the given MTU in bytes. */
    static List<String> jvmOptions(int mtuLength) {
        String mtu = "-D" + Configuration.MTU_LENGTH_PROP_NAME + "=" + mtuLength;
        return Stream.concat(ReplicationBenchmark.HEAP_OPTIONS.stream(), Stream.of(mtu))
                .toList();
    }

    /** Returns a media driver context for Aeron Cluster with the same socket buffers and receiver window as Grape. */
    static MediaDriver.Context driver(String directory, IdleMode idle) {
        return DriverHandle.configureBuffers(new MediaDriver.Context())
                .aeronDirectoryName(directory)
                .threadingMode(ThreadingMode.SHARED)
                .sharedIdleStrategy(idle.newStrategy())
                .dirDeleteOnStart(true)
                .dirDeleteOnShutdown(true);
    }
}
