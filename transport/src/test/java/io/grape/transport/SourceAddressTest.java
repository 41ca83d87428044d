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
    void whoSpeaksOnlyToThisMachineListensOnLoopback() {
        assertThat(SourceAddress.towards(List.of("localhost:1", "127.0.0.2:1"))).isEqualTo("localhost");
        assertThat(SourceAddress.towards(List.of())).isEqualTo("localhost");
    }

    @Test
    void theFirstEndpointOnANetworkDecides() throws SocketException {
        String own = NetworkInterface.networkInterfaces()
                .flatMap(NetworkInterface::inetAddresses)
                .filter(address -> address instanceof Inet4Address && !address.isLoopbackAddress())
                .map(InetAddress::getHostAddress)
                .findFirst()
                .orElseGet(() -> abort("no non-loopback IPv4 interface"));

        assertThat(SourceAddress.towards(List.of("localhost:1", "no port", own + ":1")))
                .isEqualTo(own);
    }

    @Test
    void anAddressOfIpv6StandsInBrackets() {
        assertThat(SourceAddress.asHost(InetAddress.ofLiteral("2001:db8::1"))).isEqualTo("[2001:db8:0:0:0:0:0:1]");
    }
}
