package io.grape.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ChannelsTest {
    private static final int TERM_LENGTH = 64 * 1024;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "aeron:udp?endpoint=localhost:4000",
                "aeron:udp?endpoint=10.1.2.3:1",
                "aeron:udp?endpoint=node-1.example.org:65535",
                "aeron:udp?endpoint=300.example.org:4000",
                "aeron:udp?endpoint=224.0.1.1.example.org:4000",
                "aeron:udp?endpoint=[::1]:4000",
                "aeron:udp?endpoint=223.255.255.255:9"
            })
    void acceptsUnicastResponseChannel(String requested) {
        assertThat(Channels.responseUri(requested, TERM_LENGTH, false))
                .startsWith(requested + "|term-length=65536|mtu=");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "aeron:udp",
                "aeron:ipc",
                "aeron:ipc?term-length=1g",
                "aeron-spy:aeron:udp?endpoint=localhost:4000",
                "aeron:udp?endpoint=localhost",
                "aeron:udp?endpoint=:4000",
                "aeron:udp?endpoint=localhost:",
                "aeron:udp?endpoint=localhost:0",
                "aeron:udp?endpoint=localhost:65536",
                "aeron:udp?endpoint=localhost:123456789012",
                "aeron:udp?endpoint=localhost:4x",
                "aeron:udp?endpoint=localhost:4000|term-length=1g",
                "aeron:udp?endpoint=local host:4000",
                "aeron:udp?endpoint=localhost|mdc=x:4000",
                "aeron:udp?endpoint=224.0.1.1:4000",
                "aeron:udp?endpoint=255.255.255.255:4000",
                "aeron:udp?endpoint=[ff02::1]:4000",
                "aeron:udp?control=localhost:4000|control-mode=dynamic"
            })
    void rejectsInvalidResponseChannel(String requested) {
        assertThatThrownBy(() -> Channels.responseUri(requested, TERM_LENGTH, false))
                .isInstanceOfSatisfying(
                        GrapeException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.MALFORMED_MESSAGE));
    }

    @Test
    void rejectsOverlongResponseChannel() {
        String longName = "aeron:udp?endpoint=" + "a".repeat(300) + ":4000";
        assertThatThrownBy(() -> Channels.responseUri(longName, TERM_LENGTH, true))
                .hasMessageContaining("longer than 280");
    }

    @Test
    void acceptsIpcResponseChannelOnlyWhenEnabled() {
        assertThat(Channels.responseUri("aeron:ipc", TERM_LENGTH, true)).isEqualTo("aeron:ipc?term-length=65536");
        assertThatThrownBy(() -> Channels.responseUri("aeron:ipc", TERM_LENGTH, false))
                .hasMessageContaining("IPC");
    }

    @ParameterizedTest
    @ValueSource(strings = {"localhost:1", "127.0.0.1:1", "127.9.9.9:1", "[::1]:1"})
    void loopbackUsesLargeMtu(String endpoint) {
        assertThat(Channels.publicationUri(endpoint, 4 << 20)).endsWith("|mtu=32768");
        assertThat(Channels.publicationUri(endpoint, TERM_LENGTH)).endsWith("|mtu=8192");
    }

    @ParameterizedTest
    @ValueSource(strings = {"10.0.0.1:1", "localhost.example.org:1", "127.example.org:1", "[fe80::1]:1"})
    void remoteEndpointUsesDefaultMtu(String endpoint) {
        assertThat(Channels.publicationUri(endpoint, TERM_LENGTH)).endsWith("|mtu=1408");
    }

    @Test
    void resolvesValidEndpointsAndRejectsInvalidOnes() {
        assertThat(Channels.resolve("127.0.0.1:4000").getPort()).isEqualTo(4000);
        assertThatThrownBy(() -> Channels.resolve("localhost")).hasMessageContaining("'localhost' is not host:port");
        assertThatThrownBy(() -> Channels.resolve("no such host.invalid:4000"))
                .hasMessageContaining("cannot resolve the host")
                .isInstanceOf(GrapeException.class);
    }
}
