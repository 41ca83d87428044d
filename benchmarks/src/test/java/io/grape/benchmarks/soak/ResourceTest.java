package io.grape.benchmarks.soak;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.function.IntToDoubleFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("extended")
class ResourceTest {
    private static List<Double> heapSamples(int count, IntToDoubleFunction heapMib) {
        return IntStream.range(0, count).mapToObj(heapMib::applyAsDouble).toList();
    }

    @Test
    void warmUpFollowedByFluctuationIsStable() {
        List<Double> samples = heapSamples(40, i -> i < 10 ? i * 8 : 80 + i % 3 * 4);
        assertThat(Resource.HEAP_MIB.evaluate(samples).isStable()).isTrue();
    }

    @Test
    void detectsContinuousGrowth() {
        Resource.Trend trend = Resource.HEAP_MIB.evaluate(heapSamples(40, i -> 50 + i));
        assertThat(trend.isStable()).isFalse();
        assertThat(trend.lateMedian()).isGreaterThan(trend.earlyMedian());
        assertThat(Resource.HEAP_MIB.evaluate(heapSamples(8, i -> 20 + 10 * i)).isStable())
                .isFalse();
    }

    @Test
    void describesRule() {
        assertThat(Resource.describeRule()).contains("first quarter", "8 (heap after GC, MiB)", "1 (sessions)");
    }
}
