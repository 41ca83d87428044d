package io.grape.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

class FreePortsTest {
    @Test
    void findsDistinctPortsFreeForUdpAndTcp() throws IOException {
        List<Integer> ports = FreePorts.find(8);
        assertThat(ports).doesNotHaveDuplicates().hasSize(8);
        for (int port : ports) {
            try (DatagramSocket udpSocket = new DatagramSocket(port, InetAddress.getLoopbackAddress());
                    ServerSocket tcpSocket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
                assertThat(udpSocket.getLocalPort()).isEqualTo(tcpSocket.getLocalPort());
            }
        }
    }

    /** Without reservation, about 20 of these 1,000 random ports would be duplicates. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void reservedPortIsNotReturnedAgain() throws IOException {
        List<Integer> ports = new ArrayList<>();
        for (int call = 0; call < 1_000; call++) {
            ports.addAll(FreePorts.find(1));
        }
        assertThat(ports).doesNotHaveDuplicates();
    }

    @Test
    void portsAreBelowEphemeralRange() throws IOException {
        int reservedPort = FreePorts.find(1).getFirst();
        try (DatagramSocket client = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
            assertThat(reservedPort).isLessThan(32_768).isNotEqualTo(client.getLocalPort());
        }
    }
}
