package io.grape.transport.driver;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.channels.DatagramChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.Test;

class SelectorAllocationTest {
    private static final int WAKEUPS = 2_000;

    /** The JDK's selector boxes each ready descriptor, and a node's jars alone occupy those that Integer caches by default. */
    @Test
    void wakeupAllocatesNothingWhenManyFilesAreOpen() throws IOException {
        List<DatagramChannel> others = new ArrayList<>();
        for (int i = 0; i <= Byte.MAX_VALUE; i++) {
            others.add(DatagramChannel.open());
        }
        try (DriverSelector selector = DriverSelector.open()) {
            allocatedBytes(selector);

            assertThat(allocatedBytes(selector)).isLessThan(WAKEUPS);
        } finally {
            CloseHelper.closeAll(others);
        }
    }

    private static long allocatedBytes(DriverSelector selector) {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        for (int i = 0; i < WAKEUPS; i++) {
            selector.wake();
            selector.await(TimeUnit.SECONDS.toNanos(1));
        }
        return threads.getCurrentThreadAllocatedBytes() - before;
    }
}
