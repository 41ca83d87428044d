package io.grape.store.capacity;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.store.capacity.ClientPressure.ClientLoad;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClientPressureTest {
    @Test
    void briefPauseDoesNotMarkClientsAbsent() {
        ClientPressure fresh = new ClientPressure();
        assertThat(fresh.clientLoad()).isEqualTo(ClientLoad.NONE);
        fresh.recordLatency(1_000, ClientPressure.MIN_REQUESTS, false);
        for (int i = 0; i < ClientPressure.QUIET_INTERVALS; i++) {
            assertThat(fresh.clientLoad()).isEqualTo(ClientLoad.NORMAL);
            fresh.recordLatency(0, 0, true);
        }
        assertThat(fresh.clientLoad()).isEqualTo(ClientLoad.NONE);
        fresh.recordLatency(2_000, ClientPressure.MIN_REQUESTS, true);
        assertThat(fresh.clientLoad()).isEqualTo(ClientLoad.DEGRADED);
    }

    @ParameterizedTest
    @CsvSource({"0, 1, 1000", "1, 2, 500", "2, 4, 250", "20, 4, 250"})
    void maintenanceKeepsAQuarterOfItsRateUnderAnyLatency(int slowIntervals, double slowdown, int expectedTurns) {
        ClientPressure pressure = new ClientPressure();
        pressure.recordLatency(1_000, 100, false);
        for (int i = 0; i < slowIntervals; i++) {
            pressure.recordLatency(9_000, 100, true);
        }
        int turns = 0;
        for (long nowMs = -500; nowMs < 500; nowMs++) {
            pressure.recordLateReads(0, TimeUnit.MILLISECONDS.toNanos(nowMs));
            turns += pressure.shouldYield() ? 0 : 1;
        }

        assertThat(pressure.maintenanceSlowdown()).isEqualTo(slowdown);
        assertThat(turns).isBetween(expectedTurns - 10, expectedTurns + 10);
    }
}
