package io.grape.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.transport.driver.DriverConfig;
import io.grape.transport.driver.DriverThreadingMode;
import io.grape.transport.driver.IdleMode;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class TransportConfigTest {
    private static void assertRejected(String key, Runnable construction) {
        assertThatThrownBy(construction::run)
                .isInstanceOfSatisfying(
                        GrapeException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.INVALID_CONFIGURATION))
                .hasMessageStartingWith(key + ":");
    }

    @Test
    void rejectsInvalidValuesWithSettingName() {
        assertRejected("endpoint", () -> new TestTransport(1, "localhost").config());
        assertRejected("endpoint", () -> new TestTransport(1, "localhost:0").config());
        assertRejected("endpoint", () -> new TestTransport(1, "localhost|x=1:90").config());

        assertRejected("peerTermLength", () -> new TransportConfig.Lengths(100_000, 65_536, 4096));
        assertRejected("clientTermLength", () -> new TransportConfig.Lengths(65_536, 32_768, 4096));
        assertRejected("maxMessageLength", () -> new TransportConfig.Lengths(65_536, 65_536, 10));
        assertRejected(
                "aeronDirectory", () -> new DriverConfig(null, true, DriverThreadingMode.SHARED, IdleMode.YIELD, 0));
        assertRejected("requiredSpaceBytes", () -> DriverConfig.embedded().withRequiredSpace(-1));
    }

    @Test
    void driverWithMethodsPreserveOtherSettings() {
        DriverConfig driver = DriverConfig.embedded()
                .withDirectory(Path.of("/x"))
                .withIdleMode(IdleMode.SLEEP)
                .withRequiredSpace(7);
        assertThat(driver)
                .isEqualTo(new DriverConfig(Path.of("/x"), false, DriverThreadingMode.SHARED, IdleMode.SLEEP, 7));
    }
}
