package io.grape.benchmarks.replication.bare;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.transport.FreePorts;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A yardstick that answered before it has done the work would make every contender look slow. */
@Timeout(120)
class BareLogTest {
    private static final int ENTRY_BYTES = 40;
    private static final int SENT_BYTES = 200 * ENTRY_BYTES;

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Semaphore listening = new Semaphore(0);

    /** What the file of each member held at its last force. */
    private final Map<String, ByteBuffer> forced = new ConcurrentHashMap<>();

    /** Bytes that the state of each member was given. */
    private final Map<String, Integer> applied = new ConcurrentHashMap<>();

    @TempDir
    private Path directory;

    @AfterEach
    void end() {
        threads.shutdownNow();
        threads.close();
    }

    @Test
    void anEntryWasForcedByTheLeaderAndByOneFollowerWhenItIsAcknowledged() throws Exception {
        List<Integer> ports = FreePorts.find(3);
        Future<?> leader = threads.submit(() -> {
            member("leader").lead(ports.get(0), ports.get(1), ports.get(2));
            return null;
        });
        Future<?> follower = threads.submit(() -> {
            member("follower").follow(ports.get(2), ports.get(0));
            return null;
        });
        listening.acquire(2);
        byte[] sent = new byte[SENT_BYTES];
        new Random(1).nextBytes(sent);
        // The other follower never answers.
        try (ServerSocketChannel _ = ServerSocketChannel.open().bind(Wire.at(ports.get(1)));
                SocketChannel client = Wire.connect(ports.get(0))) {
            for (int end = ENTRY_BYTES; end <= sent.length; end += ENTRY_BYTES) {
                Wire.write(client, ByteBuffer.wrap(sent).slice(end - ENTRY_BYTES, ENTRY_BYTES));
                assertThat(read(client.socket().getInputStream(), Long.BYTES).getLong())
                        .isEqualTo(end);
                assertThat(applied).containsEntry("leader", end);
                for (String name : List.of("follower", "leader")) {
                    assertThat(forced.get(name).slice(0, end)).isEqualTo(ByteBuffer.wrap(sent, 0, end));
                }
            }
        }
        leader.get();
        follower.get();
        assertThat(applied).containsEntry("follower", SENT_BYTES);
    }

    @Test
    void anEntryIsNotCommittedBeforeItsLastByte() throws Exception {
        try (ServerSocketChannel server = ServerSocketChannel.open().bind(Wire.at(0));
                BareClient client = BareClient.connect(server.socket().getLocalPort());
                SocketChannel leader = server.accept()) {
            for (long correlation = 7; correlation <= 9; correlation++) {
                assertThat(client.offer(correlation, ByteBuffer.allocate(ENTRY_BYTES)))
                        .isTrue();
            }
            Wire.write(leader, ByteBuffer.allocate(Long.BYTES).putLong(3 * ENTRY_BYTES - 1));
            leader.shutdownOutput();
            List<Long> committed = new ArrayList<>();

            client.listen(committed::add);

            assertThat(committed).containsExactly(7L, 8L);
        }
    }

    private BareMember member(String name) {
        Path path = directory.resolve(name);
        BareMember.Force noted = _ -> {
            try (InputStream file = Files.newInputStream(path)) {
                forced.put(name, read(file, SENT_BYTES));
            }
        };
        return new BareMember(
                path, noted, batch -> applied.merge(name, batch.limit(), Integer::sum), listening::release);
    }

    private static ByteBuffer read(InputStream in, int bytes) throws IOException {
        return ByteBuffer.wrap(in.readNBytes(bytes));
    }
}
