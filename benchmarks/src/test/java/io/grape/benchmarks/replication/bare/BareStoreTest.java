package io.grape.benchmarks.replication.bare;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A yardstick that stored less than it is given would make every contender look slow. */
class BareStoreTest {
    @TempDir
    private Path directory;

    @Test
    void everyEntryBecomesAPointWhereverBatchesEnd() throws IOException {
        ByteBuffer log = log(1_000, 40, 64);
        Random random = new Random(1);
        try (BareStore store = new BareStore(directory.resolve("points"))) {
            for (int at = 0; at < log.limit(); ) {
                int length = Math.min(random.nextInt(1, 150), log.limit() - at);
                store.apply(log.slice(at, length));
                at += length;
            }

            assertThat(store.points().shape().vectorBytes()).isEqualTo(40);
            assertThat(store.points().rowCount()).isEqualTo(1_000);
            assertThat(store.points().size()).isEqualTo(64);
        }
    }

    @Test
    void entriesOfAnotherLengthBeginAnotherStore() throws IOException {
        try (BareStore store = new BareStore(directory.resolve("points"))) {
            store.apply(log(5, 40, 5));
            store.apply(log(3, 64, 3));

            assertThat(store.points().shape().vectorBytes()).isEqualTo(64);
            assertThat(store.points().size()).isEqualTo(3);
        }
    }

    private static ByteBuffer log(int entries, int entryBytes, int ids) {
        ByteBuffer log = ByteBuffer.allocate(entries * entryBytes);
        for (int i = 0; i < entries; i++) {
            log.put(BareStore.entry(ByteBuffer.allocate(entryBytes), i % ids));
        }
        return log.flip();
    }
}
