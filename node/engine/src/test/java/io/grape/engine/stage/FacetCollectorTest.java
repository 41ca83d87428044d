package io.grape.engine.stage;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.model.query.FacetCount;
import io.grape.model.query.FacetRequest;
import io.grape.model.stage.Stage;
import io.grape.model.stage.StageResult;
import java.util.List;
import org.junit.jupiter.api.Test;

class FacetCollectorTest {
    private static StageResult.Facet page(Object after) {
        FacetCollector collector =
                new FacetCollector(new Stage.Facet(FacetRequest.of("k"), after), false, 150, _ -> {});
        List.of("b".repeat(200), "a", "d", "c").forEach(value -> collector.add(value, 1));
        return collector.result();
    }

    @Test
    void pageLeavesNoGapAtAValueThatDoesNotFit() {
        assertThat(page(null)).isEqualTo(new StageResult.Facet(List.of(new FacetCount("a", 1)), true));
        assertThat(page("a")).isEqualTo(new StageResult.Facet(List.of(new FacetCount("b".repeat(200), 1)), true));
        assertThat(page("b".repeat(200)))
                .isEqualTo(new StageResult.Facet(List.of(new FacetCount("c", 1), new FacetCount("d", 1)), false));
    }
}
