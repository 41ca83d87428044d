package io.grape.common;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class MemoryBudgetTest {
    @Test
    void rejectedReservationSucceedsAfterRelease() {
        MemoryBudget budget = new MemoryBudget(100);
        assertThat(budget.tryAcquire(60)).isTrue();
        assertThat(budget.tryAcquire(41)).isFalse();
        budget.release(1);
        assertThat(budget.tryAcquire(41)).isTrue();
        assertThat(budget.usedBytes()).isEqualTo(100);
    }
}
