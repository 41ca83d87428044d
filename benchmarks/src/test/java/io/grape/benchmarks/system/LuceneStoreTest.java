package io.grape.benchmarks.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("extended")
class LuceneStoreTest {
    @Test
    void upsertReplacesExistingVector(@TempDir Path directory) throws IOException {
        try (LuceneStore store = new LuceneStore(directory, false)) {
            for (int id = 0; id < 50; id++) {
                store.upsert(id, new float[] {id, 0});
            }
            store.upsert(7, new float[] {1_000, 0});
            store.commit();
            store.open();
            assertThat(store.search(new float[] {1_000, 0}, 16))
                    .startsWith(7, 49)
                    .doesNotHaveDuplicates();
        }
    }
}
