package io.grape.cli.demo.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ProcessorDealTest {
    @Test
    void nodesThatOutnumberTheProcessorsGetThemInTurnAndTheClientComesNext() {
        ProcessorDeal deal = new ProcessorDeal(List.of(4, 7), 3);

        assertThat(IntStream.rangeClosed(1, 5).map(nodeId -> deal.of(nodeId).orElseThrow()))
                .containsExactly(4, 7, 4, 7, 4);
        assertThat(deal.ofClient()).hasValue(7);
    }

    @Test
    void nothingIsBoundWhereThereAreEnoughOrThereIsNoChoice() {
        for (List<Integer> processors : List.<List<Integer>>of(List.of(0, 1, 2), List.of(5), List.of())) {
            ProcessorDeal deal = new ProcessorDeal(processors, 3);

            assertThat(deal.of(1)).isEmpty();
            assertThat(deal.ofClient()).isEmpty();
            assertThat(deal.section(1)).isEmpty();
        }
    }
}
