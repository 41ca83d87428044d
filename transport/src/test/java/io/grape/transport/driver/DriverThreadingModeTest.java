package io.grape.transport.driver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class DriverThreadingModeTest {
    @Test
    void autoSelectsSharedFromEightProcessors() {
        assertThat(DriverThreadingMode.of("auto", 2)).isEqualTo(DriverThreadingMode.POLLER);
        assertThat(DriverThreadingMode.of("auto", 7)).isEqualTo(DriverThreadingMode.POLLER);
        assertThat(DriverThreadingMode.of("auto", 8)).isEqualTo(DriverThreadingMode.SHARED);
    }

    @Test
    void explicitModeIgnoresProcessorCount() {
        assertThat(DriverThreadingMode.of("Poller", 64)).isEqualTo(DriverThreadingMode.POLLER);
        assertThat(DriverThreadingMode.of("shared", 1)).isEqualTo(DriverThreadingMode.SHARED);
        assertThat(DriverThreadingMode.of("DEDICATED", 1)).isEqualTo(DriverThreadingMode.DEDICATED);
    }

    @Test
    void rejectsUnknownNameAndListsChoices() {
        assertThatThrownBy(() -> DriverThreadingMode.of("some", 2))
                .hasMessage("driverThreads: 'some' is not one of auto, poller, shared, dedicated");
    }
}
