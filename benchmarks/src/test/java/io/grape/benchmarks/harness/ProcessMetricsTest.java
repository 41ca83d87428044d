package io.grape.benchmarks.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.UncheckedIOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests {@link ProcStat} and {@link Scrape}. */
@Tag("extended")
class ProcessMetricsTest {
    @Test
    void parsesCpuTimeWhenCommandNameContainsParentheses() {
        String stat = "123 (a (strange) name) S 1 1 1 0 -1 4194304 100 0 7 0 250 50 30 20 20 0 9 0 100 1 1";

        assertThat(ProcStat.parse(stat, "Name:\tjava\nVmRSS:\t 2048 kB\nThreads:\t9\n"))
                .isEqualTo(new ProcStat(3.5, 2 << 20, 7));
        assertThatThrownBy(() -> ProcStat.parse(stat, "Name:\tgone\n")).hasMessageContaining("VmRSS");
    }

    @Test
    void readsUsageOfCurrentProcess() {
        ProcStat stat = ProcStat.of(ProcessHandle.current().pid());

        assertThat(stat.cpuSeconds()).isPositive();
        assertThat(stat.residentBytes()).isGreaterThan(1 << 20);
        assertThatThrownBy(() -> ProcStat.of(-1)).isInstanceOf(UncheckedIOException.class);
    }

    @Test
    void sumsSeriesByMetricAndLabel() {
        Scrape scrape = Scrape.parse("""
                # HELP a_total what
                a_total{pool="x"} 3
                a_total{pool="y"} 4.5
                a_total_created{pool="x"} 100
                b 1e3
                """);

        assertThat(scrape.sum("a_total")).isEqualTo(7.5);
        assertThat(scrape.sum("a_total", "pool=\"y\"")).isEqualTo(4.5);
        assertThat(scrape.sum("b")).isEqualTo(1000);
        assertThat(scrape.sum("c")).isZero();
    }
}
