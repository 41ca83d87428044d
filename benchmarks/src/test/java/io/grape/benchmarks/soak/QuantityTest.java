package io.grape.benchmarks.soak;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.function.IntToDoubleFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class QuantityTest {
    private static List<Sample> heap(int count, IntToDoubleFunction heapMib) {
        return IntStream.range(0, count)
                .mapToObj(i -> new Sample(i, heapMib.applyAsDouble(i), 0, 30, 40, 500, 4, 100))
                .toList();
    }

    @Test
    void whatFillsInTheFirstQuarterAndSwingsThenIsFlat() {
        List<Sample> samples = heap(40, i -> i < 10 ? i * 8 : 80 + i % 3 * 4);
        assertThat(Quantity.HEAP_MIB.judge(samples).isFlat()).isTrue();
        assertThat(Quantity.values())
                .allSatisfy(each -> assertThat(each.judge(samples).isFlat()).isTrue());
    }

    @Test
    void whatGrowsAllTheWhileIsNot() {
        Quantity.Verdict verdict = Quantity.HEAP_MIB.judge(heap(40, i -> 50 + i));
        assertThat(verdict.isFlat()).isFalse();
        assertThat(verdict.after()).isGreaterThan(verdict.before());
        assertThat(Quantity.HEAP_MIB.judge(heap(8, i -> 20 + 10 * i)).isFlat()).isFalse();
    }

    @Test
    void theRuleIsToldAndTooFewSamplesAreRefused() {
        assertThat(Quantity.rule()).contains("first quarter", "8 (heap after GC, MiB)", "1 (sessions)");
        assertThatThrownBy(() -> new Soak.Settings(1, 7, 100, 10)).hasMessageContaining("at least 8 samples");
    }

    @Test
    void procIsRead() {
        assertThat(NodeProbe.statusOf("Name:\tjava\nRssAnon:\t  2048 kB\nThreads:\t31\n", "RssAnon"))
                .isEqualTo(2048);
        assertThatThrownBy(() -> NodeProbe.statusOf("Name:\tjava\n", "Threads")).hasMessageContaining("Threads");
    }
}
