package io.grape.vectors.id;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class IdTableTest {
    @Test
    void budgetCoversMemoryOfTable() {
        IdTable table = IdTable.create(1 << 17);
        try (var map = table.map()) {
            assertThat(map.offHeapMemoryUsed() / table.capacity()).isBetween(34L, IdTable.BYTES_PER_ENTRY);
        }
    }
}
