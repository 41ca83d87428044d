package io.grape.transport.driver;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(OS.LINUX)
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class DatagramReaderTest {
    @AutoClose
    private final DatagramChannel socket = open("127.0.0.1");

    private final DatagramReader reader = DatagramReader.of(socket);
    private final ByteBuffer buffer = ByteBuffer.allocateDirect(8);

    DatagramReaderTest() throws IOException, ReflectiveOperationException {}

    @Test
    void isAvailableWithNodeJvmFlags() {
        assertThat(DatagramReader.isAvailable()).isTrue();
    }

    @Test
    void emptyReadsTriggerPeriodicErrorCheck() {
        int errorChecks = 0;
        for (int i = 0; i < 3 * DatagramReader.EMPTY_READS_PER_ERROR_CHECK; i++) {
            assertThat(reader.receive(buffer)).isNull();
            errorChecks += reader.isErrorCheckDue() ? 1 : 0;
        }
        assertThat(errorChecks).isEqualTo(3);
    }

    @Test
    void readsDatagramsAndTruncatesToBufferCapacity() throws IOException {
        try (DatagramChannel sender = open("127.0.0.1")) {
            for (int length : new int[] {3, 0, 8, 9}) {
                byte[] bytes = {1, 2, 3, 4, 5, 6, 7, 8, 9};
                sender.send(ByteBuffer.wrap(bytes, 0, length), socket.getLocalAddress());
                receiveNext();
                assertThat(buffer.flip()).isEqualTo(ByteBuffer.wrap(bytes, 0, Math.min(length, 8)));
            }
        }
    }

    @Test
    void reportsCorrectSourceWhenAddressCacheOverflows() throws IOException {
        for (int i = 0; i < 3_000; i++) {
            try (DatagramChannel sender = open("127.0.0." + (1 + i % 250))) {
                sender.send(ByteBuffer.allocate(1), socket.getLocalAddress());
                assertThat(receiveNext()).isEqualTo(sender.getLocalAddress());
            }
        }
    }

    @Test
    void alternatingSendersCauseNoAllocation() throws IOException {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        try (DatagramChannel firstSender = open("127.0.0.1");
                DatagramChannel secondSender = open("127.0.0.2")) {
            int allocatingReads = 0;
            for (int i = 0; i < 1_000; i++) {
                List.of(firstSender, secondSender).get(i % 2).send(ByteBuffer.allocate(1), socket.getLocalAddress());
                long before = threads.getCurrentThreadAllocatedBytes();
                receiveNext();
                allocatingReads += threads.getCurrentThreadAllocatedBytes() == before ? 0 : 1;
            }
            assertThat(allocatingReads)
                    .as("only cache misses and native linking may allocate")
                    .isLessThan(20);
        }
    }

    private InetSocketAddress receiveNext() {
        while (true) {
            InetSocketAddress from = reader.receive(buffer);
            if (from != null) {
                return from;
            }
        }
    }

    private static DatagramChannel open(String host) throws IOException {
        return DatagramChannel.open(StandardProtocolFamily.INET).bind(new InetSocketAddress(host, 0));
    }
}
