package io.grape.engine.stage;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.model.json.Trees;
import io.grape.model.query.PayloadSelector;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.ObjectNode;

class PayloadProjectionTest {
    @Test
    void workDoesNotGrowWithTheNumberOfPaths() {
        assertThat(work(1000)).isEqualTo(work(1));
    }

    private static long work(int paths) {
        ObjectNode payload = Trees.object();
        IntStream.range(0, 100)
                .forEach(i -> payload.withArrayProperty("items")
                        .addObject()
                        .put("k0", i)
                        .put("other", i));
        var selector = PayloadSelector.include(
                IntStream.range(0, paths).mapToObj(i -> "items[].k" + i).toArray(String[]::new));
        AtomicLong charged = new AtomicLong();

        assertThat(new PayloadProjection(selector, charged::addAndGet)
                        .apply(payload)
                        .toString())
                .contains("k0")
                .doesNotContain("other");
        return charged.get();
    }
}
