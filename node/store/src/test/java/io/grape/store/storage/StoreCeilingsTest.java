package io.grape.store.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.vectors.PointStore;
import io.grape.vectors.PointStoreConfig;
import io.grape.vectors.model.Row;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StoreCeilingsTest {
    @Test
    void writesBeyondRowOrMappingLimitAreRejectedWithRemedy(@TempDir Path directory) {
        try (PointStore store = PointStore.create(PointStoreConfig.of(directory, List.of(), 1L << 30))) {
            store.put(new Row());
            store.publish();
            StoreCeilings fewRows = new StoreCeilings(10, Long.MAX_VALUE);
            StoreCeilings oneMapping = new StoreCeilings(10, 1);

            assertThat(fewRows.allow(store, 9)).isTrue();
            assertThat(fewRows.allow(store, 10)).isFalse();
            assertThat(fewRows.describeExcess(store, 10)).contains("11 rows", "maximum is 10", "compact");
            assertThat(oneMapping.allow(store, 1)).isFalse();
            assertThat(oneMapping.describeExcess(store, 1)).contains("vm.max_map_count");
        }
    }
}
