package io.grape.store.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import org.agrona.ExpandableArrayBuffer;
import org.junit.jupiter.api.Test;

class ClientTableTest {
    private static final int MAX_CLIENTS = 32;

    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();

    @Test
    void aReplicaThatBeganAtACheckpointForgetsTheSameOfTheClientsThatCameWithAShard() {
        SplittableRandom random = new SplittableRandom(1);
        ClientTable running = new ClientTable(MAX_CLIENTS);
        for (long clientId :
                random.longs(MAX_CLIENTS, 1, Long.MAX_VALUE).sorted().toArray()) {
            running.merge(clientId, encoded(new ClientWindow(clientId, 0).encode(buffer, 0)), 1);
        }

        for (long index = 2; index < MAX_CLIENTS; index++) {
            ClientTable started = new ClientTable(MAX_CLIENTS);
            started.decode(encoded(running.encode(buffer, 0)));
            long stranger = random.nextLong(1, Long.MAX_VALUE);
            for (ClientTable table : List.of(running, started)) {
                table.changed(Objects.requireNonNull(table.window(stranger, index - 1)), index);
            }

            assertThat(started.hash()).as("at index %d", index).isEqualTo(running.hash());
        }
    }

    private ByteBuffer encoded(int length) {
        return ByteBuffer.wrap(buffer.byteArray(), 0, length).order(ByteOrder.LITTLE_ENDIAN);
    }
}
