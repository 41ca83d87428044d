package io.grape.store.deduplication;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class DeduplicationTableTest {
    private static final int MAX_CLIENTS = 32;

    @Test
    void restoredTableEvictsMigratedClientsInSameOrder() {
        SplittableRandom random = new SplittableRandom(1);
        DeduplicationTable running = new DeduplicationTable(MAX_CLIENTS);
        for (long clientId :
                random.longs(MAX_CLIENTS, 1, Long.MAX_VALUE).sorted().toArray()) {
            running.merge(clientId, encoded(new DeduplicationWindow(clientId, 0).encode()), 1);
        }

        for (long index = 2; index < MAX_CLIENTS; index++) {
            DeduplicationTable restored = new DeduplicationTable(MAX_CLIENTS);
            restored.decode(encoded(running.encode()));
            long newClientId = random.nextLong(1, Long.MAX_VALUE);
            for (DeduplicationTable table : List.of(running, restored)) {
                table.endUpdate(Objects.requireNonNull(table.beginUpdate(newClientId, index - 1)), index);
            }

            assertThat(restored.hash()).as("at index %d", index).isEqualTo(running.hash());
        }
    }

    @Test
    void fullTableKeepsMigratedAndLocalOutcomes() {
        DeduplicationTable table = new DeduplicationTable(1);
        DeduplicationWindow local = table.beginUpdate(1, 0);
        local.put(1, 5, 1, (short) 0);
        table.endUpdate(local, 5);
        DeduplicationWindow migrated = new DeduplicationWindow(2, 0);
        migrated.put(7, 100, 1, (short) 0);

        table.merge(2, encoded(migrated.encode()), 6);

        assertThat(table.beginUpdate(2, 6).contains(7)).isTrue();
        assertThat(table.beginUpdate(1, 6).contains(1)).isTrue();
    }

    private static ByteBuffer encoded(byte[] bytes) {
        return ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    }
}
