package io.grape.cluster.rebalance;

import static io.grape.cluster.rebalance.MigrationWindow.MIN_SIZE;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class MigrationWindowTest {
    private static final long SECOND_NS = 1_000_000_000;

    private final MigrationWindow window = new MigrationWindow();

    @Test
    void doublesOnFastCompletionsAndDecaysWithoutThem() {
        window.update(1, 0, 0);
        window.update(1, MIN_SIZE, 1);
        window.update(1, 3 * MIN_SIZE, 2);
        assertThat(window.size()).isEqualTo(4 * MIN_SIZE);

        window.update(1, 3 * MIN_SIZE, 5 * SECOND_NS);
        assertThat(window.size()).isEqualTo(MIN_SIZE);
    }

    @Test
    void onlyFirstMigrationOfProcessRunsAlone() {
        window.update(1, 0, 7 * SECOND_NS);
        assertThat(window.limit()).isOne();
        window.update(1, 1, 7 * SECOND_NS + 1);
        assertThat(window.limit()).isEqualTo(2);

        window.update(2, 0, 60 * SECOND_NS);
        assertThat(window.limit()).isEqualTo(MIN_SIZE);
    }

    @Test
    void stuckFirstMigrationDoesNotBlockOthers() {
        window.update(1, 0, 0);
        window.update(1, 0, 3 * SECOND_NS);
        assertThat(window.limit()).isEqualTo(MIN_SIZE);
    }

    @Test
    void sizeCarriesOverToNextRun() {
        window.update(1, 0, 0);
        window.update(1, MIN_SIZE, 1);
        window.update(2, 0, 2);
        assertThat(window.size()).isEqualTo(2 * MIN_SIZE);
    }

    @Test
    void progressUnderOtherLeadersDoesNotCauseBurst() {
        window.update(1, 300, -SECOND_NS);
        assertThat(window.size()).isEqualTo(MIN_SIZE);

        window.update(1, 600, 60 * SECOND_NS);
        assertThat(window.size()).isEqualTo(2 * MIN_SIZE);
    }
}
