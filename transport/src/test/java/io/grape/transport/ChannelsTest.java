package io.grape.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.codecs.GrapeException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ChannelsTest {
    private static final int TERM_LENGTH = 64 * 1024;

    @ParameterizedTest
    @ValueSource(strings = {"localhost:1", "127.0.0.1:1", "127.9.9.9:1", "[::1]:1"})
    void loopbackUsesLargeMtu(String endpoint) {
        assertThat(Channels.publicationUri(endpoint, 4 << 20)).endsWith("|mtu=32768");
        assertThat(Channels.publicationUri(endpoint, TERM_LENGTH)).endsWith("|mtu=8192");
    }

    @ParameterizedTest
    @ValueSource(strings = {"10.0.0.1:1", "localhost.example.org:1", "127.example.org:1", "[fe80::1]:1"})
    void remoteEndpointUsesDefaultMtu(String endpoint) {
        assertThat(Channels.publicationUri(endpoint, TERM_LENGTH)).endsWith("|mtu=1216");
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
