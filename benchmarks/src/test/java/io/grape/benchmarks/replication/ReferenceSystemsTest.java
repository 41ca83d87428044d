package io.grape.benchmarks.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

import io.grape.platform.testing.Wait;
import io.grape.testbed.MethodReplacement;
import io.grape.transport.FreePorts;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("extended")
class ReferenceSystemsTest {
    private static final int ENTRY_BYTES = 64;

    @TempDir
    Path directory;

    @Test
    void bareLogAcknowledgesEntriesAndWritesThemInOrderOnEveryMember() throws Exception {
        List<String> ports = FreePorts.find(3).stream().map(String::valueOf).toList();
        List<FutureTask<Path>> members = List.of(start(0, ports), start(1, ports), start(2, ports));
        List<CompletableFuture<?>> commits;
        try (LogClient client = new BareLogClient(ports.getFirst())) {
            client.setEntryBytes(ENTRY_BYTES);
            commits = List.of(client.append(7), client.append(9));
        }

        assertThat(commits).allSatisfy(commit -> assertThat(commit).isCompleted());
        for (FutureTask<Path> member : members) {
            try (InputStream log = Files.newInputStream(member.get())) {
                assertThat(log.readNBytes(ENTRY_BYTES)).isEqualTo(entry(7).array());
                assertThat(log.readNBytes(ENTRY_BYTES)).isEqualTo(entry(9).array());
            }
        }
    }

    @Test
    void bareLogStoresAnEntryThatSpansTwoBatches() throws IOException {
        try (BareLogStore store = new BareLogStore(directory)) {
            store.apply(entry(1));
            store.apply(entry(2).slice(0, 10));
            assertThat(store.storeFor(ENTRY_BYTES).size()).isEqualTo(1);

            store.apply(entry(2).slice(10, ENTRY_BYTES - 10));
            assertThat(store.storeFor(ENTRY_BYTES).size()).isEqualTo(2);
        }
    }

    @Test
    void logOnlyNodeReplacesAMethodThatExists() {
        assertThatNoException().isThrownBy(() -> MethodReplacement.transformClass(LogOnlyNode.REPLACEMENTS));
    }

    private static ByteBuffer entry(int id) {
        return BareLogStore.encode(ByteBuffer.allocate(ENTRY_BYTES), id);
    }

    /** Starts a member, whose task returns its log file. */
    private FutureTask<Path> start(int number, List<String> ports) throws IOException {
        Path home = Files.createDirectory(directory.resolve("member-" + number));
        FutureTask<Path> task = new FutureTask<>(() -> {
            BareLogMember.main(
                    home.toString(), "true", String.valueOf(number), ports.get(0), ports.get(1), ports.get(2));
            return home.resolve(BareLogMember.LOG_FILE);
        });
        Thread.ofPlatform().daemon().start(task);
        Wait.until("member " + number, () -> Files.exists(home.resolve(BareLogMember.READY_FILE)));
        return task;
    }
}
