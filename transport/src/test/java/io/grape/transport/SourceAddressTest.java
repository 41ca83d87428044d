package io.grape.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.List;
import org.junit.jupiter.api.Test;

class SourceAddressTest {
    @Test
    void usesLocalhostWithoutRemoteEndpoints() {
        assertThat(SourceAddress.selectFor(List.of("localhost:1", "127.0.0.2:1")))
                .isEqualTo("localhost");
        assertThat(SourceAddress.selectFor(List.of())).isEqualTo("localhost");
    }

    @Test
    void usesFirstRoutableNonLoopbackEndpoint() throws SocketException {
        String localAddress = NetworkInterface.networkInterfaces()
                .flatMap(NetworkInterface::inetAddresses)
                .filter(address -> address instanceof Inet4Address && !address.isLoopbackAddress())
                .map(InetAddress::getHostAddress)
                .findFirst()
                .orElseGet(() -> abort("no non-loopback IPv4 interface"));

        assertThat(SourceAddress.selectFor(List.of("localhost:1", "no port", localAddress + ":1")))
                .isEqualTo(localAddress);
    }

    @Test
    void enclosesIpv6AddressInBrackets() {
        assertThat(SourceAddress.formatHost(InetAddress.ofLiteral("2001:db8::1")))
                .isEqualTo("[2001:db8:0:0:0:0:0:1]");
    }
}
