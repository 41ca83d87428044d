package io.grape.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.client.collection.Consistency;
import io.grape.client.collection.Position;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

class ClientConfigTest {
    private static void assertRejected(String key, UnaryOperator<ClientConfig.Builder> change) {
        assertThatThrownBy(() -> change.apply(ClientConfig.builder().endpoint("localhost:1"))
                        .build())
                .isInstanceOfSatisfying(
                        GrapeException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.INVALID_CONFIGURATION))
                .hasMessageStartingWith(key + ":");
    }

    @Test
    void invalidValuesAreRejectedWithSettingName() {
        assertThatThrownBy(() -> ClientConfig.builder().build()).hasMessageContaining("at least one node");
        assertRejected("endpoints", b -> b.endpoint("localhost"));
        assertRejected("endpoints", b -> b.endpoint("localhost:x"));
        assertRejected("endpoints", b -> b.endpoint("localhost:0"));
        assertRejected("endpoints", b -> b.endpoint("localhost:70000"));
        assertRejected("endpoints", b -> b.endpoint("localhost|mtu=8:1"));
        assertRejected("endpoints", b -> b.endpoint("ipc"));
        assertRejected("firstSequence", b -> b.firstSequence(0));

        assertRejected("requestTimeout", b -> b.requestTimeout(Duration.ZERO));
        assertRejected("connectTimeout", b -> b.connectTimeout(Duration.ofMillis(-1)));
        assertRejected("attemptTimeout", b -> b.attemptTimeout(Duration.ZERO));
        assertRejected("maxInFlight", b -> b.maxInFlight(0));
        assertRejected("maxInFlight", b -> b.maxInFlight(1_025));
    }

    @Test
    void builderAppliesAllSettings() {
        ClientConfig config = ClientConfig.builder()
                .endpoints(List.of("a:1", "b:2"))
                .clientId(7)
                .firstSequence(8)
                .aeronDirectory(Path.of("/x"))
                .tlsCa(Path.of("ca.pem"))
                .requestTimeout(Duration.ofSeconds(1))
                .connectTimeout(Duration.ofSeconds(2))
                .attemptTimeout(Duration.ofSeconds(3))
                .maxInFlight(9)
                .idleStrategy("yield")
                .credentials(new byte[] {1})
                .build();
        assertThat(config.endpoints()).containsExactly("a:1", "b:2");
        assertThat(config.clientId()).isEqualTo(7);
        assertThat(config.firstSequence()).isEqualTo(8);
        assertThat(config.aeronDirectory()).isEqualTo(Path.of("/x"));
        assertThat(config.tlsCa()).isEqualTo(Path.of("ca.pem"));
        assertThat(config.requestTimeout()).isEqualTo(Duration.ofSeconds(1));
        assertThat(config.connectTimeout()).isEqualTo(Duration.ofSeconds(2));
        assertThat(config.attemptTimeout()).isEqualTo(Duration.ofSeconds(3));
        assertThat(config.maxInFlight()).isEqualTo(9);
        assertThat(config.idleStrategy()).isEqualTo("yield");
        assertThat(config.credentials()).containsExactly(1);
        assertThat(config.pinned()).isFalse();
        assertThat(ClientConfig.builder().endpoint("a:1").pinnedEndpoint("b:2").build())
                .satisfies(c -> assertThat(c.pinned()).isTrue())
                .satisfies(c -> assertThat(c.endpoints()).containsExactly("b:2"));
        assertThat(ClientConfig.of("a:1").clientId()).isZero();
    }

    @Test
    void consistencyRejectsInvalidPositions() {
        assertThat(Consistency.atLeast(new Position(1, 9)).minPosition(1)).isEqualTo(9);
        assertThatThrownBy(() -> new Consistency(Consistency.Kind.LOCAL, 1))
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> Consistency.atLeast(new Position(0, -1))).isInstanceOf(IllegalArgumentException.class);
    }
}
