package io.grape.benchmarks.soak;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.function.IntToDoubleFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ResourceTest {
    private static List<ResourceSample> heapSamples(int count, IntToDoubleFunction heapMib) {
        return IntStream.range(0, count)
                .mapToObj(i -> new ResourceSample(i, heapMib.applyAsDouble(i), 0, 30, 40, 500, 4, 100))
                .toList();
    }

    @Test
    void warmUpFollowedByFluctuationIsStable() {
        List<ResourceSample> samples = heapSamples(40, i -> i < 10 ? i * 8 : 80 + i % 3 * 4);
        assertThat(Resource.HEAP_MIB.evaluate(samples).isStable()).isTrue();
        assertThat(Resource.values())
                .allSatisfy(resource ->
                        assertThat(resource.evaluate(samples).isStable()).isTrue());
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
    void describesRuleAndRejectsTooFewSamples() {
        assertThat(Resource.describeRule()).contains("first quarter", "8 (heap after GC, MiB)", "1 (sessions)");
        assertThatThrownBy(() -> new SoakBenchmark.Settings(1, 7, 100, 10)).hasMessageContaining("at least 8 samples");
    }

    @Test
    void parsesProcStatusFields() {
        assertThat(NodeProbe.statusField("Name:\tjava\nRssAnon:\t  2048 kB\nThreads:\t31\n", "RssAnon"))
                .isEqualTo(2048);
        assertThatThrownBy(() -> NodeProbe.statusField("Name:\tjava\n", "Threads"))
                .hasMessageContaining("Threads");
    }
}
