package io.grape.transport.driver;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class DriverThreadingModeTest {
    @Test
    void autoSelectsSharedFromEightProcessors() {
        assertThat(DriverThreadingMode.forProcessors(2)).isEqualTo(DriverThreadingMode.POLLER);
        assertThat(DriverThreadingMode.forProcessors(7)).isEqualTo(DriverThreadingMode.POLLER);
        assertThat(DriverThreadingMode.forProcessors(8)).isEqualTo(DriverThreadingMode.SHARED);
    }
}
