package io.grape.store.deduplication;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.model.schema.Metric;
import io.grape.store.request.Requests;
import io.grape.store.testing.StateMachineFixture;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClientExpiryTest {
    private static final int MAX_CLIENTS = 3;
    private static final long EXPIRY_MS = 1_000;
    private static final float[] VECTOR = {1};

    @TempDir
    Path directory;

    private final Requests requests = new Requests();
    private StateMachineFixture state;

    @BeforeEach
    void open() {
        state = new StateMachineFixture(directory, MAX_CLIENTS);
        state.apply(requests.create(1, 1, "c", 1, Metric.DOT));
    }

    @AfterEach
    void close() {
        state.close();
    }

    /** Applies a single-point write with the given known index. */
    private String write(long client, long sequence, long knownIndex) {
        return state.apply(
                requests.withKnownIndex(knownIndex).upsert(client, sequence, 0, 1, 100 + sequence, false, VECTOR));
    }

    private void advance(long elapsedMs) {
        state.apply(requests.timeAdvance(elapsedMs, EXPIRY_MS));
    }

    @Test
    void idleClientIsEvicted() {
        write(2, 1, 1);
        advance(400);
        advance(400);
        assertThat(state.machine.clientCount()).isEqualTo(2);
        write(2, 2, 2);
        advance(200);
        assertThat(state.machine.clientCount()).isOne();
        advance(400);
        assertThat(state.machine.clientCount()).isOne();
        advance(400);
        assertThat(state.machine.clientCount()).isZero();
    }

    @Test
    void retryFromEvictedClientIsRejectedEvenForFirstSequence() {
        assertThat(write(2, 1, 1)).isEqualTo("1: 1 at 2");
        assertThat(write(2, 2, 1)).isEqualTo("2: 1 at 3");
        advance(500);
        advance(500);
        assertThat(write(2, 1, 1)).isEqualTo("1: SESSION_EXPIRED");
        assertThat(write(2, 2, 1)).isEqualTo("2: SESSION_EXPIRED");
        assertThat(state.machine.clientCount()).isZero();
    }

    @Test
    void newWriteFromEvictedClientIsAppliedWithRecentKnownIndex() {
        write(2, 1, 1);
        advance(500);
        advance(500);
        assertThat(write(2, 7, 4)).isEqualTo("7: 1 at 5");
        // The window is open again, but a write with an old known index could still be a duplicate.
        assertThat(write(2, 1, 1)).isEqualTo("1: SESSION_EXPIRED");
        assertThat(write(2, 7, 4)).isEqualTo("7: 1 at 5 again");
        assertThat(write(2, 8, 1)).isEqualTo("8: SESSION_EXPIRED");
        assertThat(write(2, 8, 5)).startsWith("8: 1 at ");
    }

    @Test
    void fullTableEvictsLeastRecentClientAndRejectsItsRetries() {
        write(2, 1, 1);
        write(3, 1, 1);
        assertThat(write(4, 1, 3)).isEqualTo("1: 1 at 4");
        assertThat(state.machine.clientCount()).isEqualTo(MAX_CLIENTS);
        // Client 4 evicted client 1, which created the collection at index 1 with known index 0.
        assertThat(state.apply(requests.withKnownIndex(0).create(1, 1, "c", 1, Metric.DOT)))
                .isEqualTo("1: SESSION_EXPIRED");
        assertThat(write(2, 1, 1)).isEqualTo("1: 1 at 2 again");
    }

    @Test
    void newClientIsNotRejectedByEvictionItCauses() {
        write(1, 2, 1);
        write(2, 1, 1);
        write(3, 1, 1);
        write(1, 3, 1);
        assertThat(write(4, 1, 0)).isEqualTo("1: 1 at 6");
        assertThat(write(5, 1, 2)).isEqualTo("1: SESSION_EXPIRED");
    }

    @Test
    void clientWithoutKnownIndexIsRejectedAfterAnyEviction() {
        assertThat(write(2, 1, Long.MIN_VALUE)).isEqualTo("1: 1 at 2");
        advance(500);
        advance(500);
        assertThat(write(3, 1, Long.MIN_VALUE)).isEqualTo("1: SESSION_EXPIRED");
    }

    @Test
    void singleTimeAdvanceCannotEvictAllClients() {
        write(2, 1, 1);
        advance(Long.MAX_VALUE);
        assertThat(state.machine.clientCount()).isEqualTo(2);
        advance(-5);
        state.apply(requests.timeAdvance(1_000_000, 0));
        assertThat(state.machine.clientCount()).isEqualTo(2);
        advance(Long.MAX_VALUE);
        assertThat(state.machine.clientCount()).isZero();
    }

    @Test
    void stateHashCoversDeduplicationWindows() {
        try (StateMachineFixture other = new StateMachineFixture(directory.resolve("other"), MAX_CLIENTS)) {
            other.apply(requests.withKnownIndex(0).create(1, 1, "c", 1, Metric.DOT));
            assertThat(state.hash()).isEqualTo(other.hash());
            // These writes are rejected, so only the deduplication state differs.
            state.apply(requests.withKnownIndex(0).drop(5, 1, 99));
            other.apply(requests.withKnownIndex(0).drop(6, 1, 99));
            assertThat(state.hash()).isNotEqualTo(other.hash());
            state.apply(requests.withKnownIndex(0).drop(6, 1, 99));
            other.apply(requests.withKnownIndex(0).drop(5, 1, 99));
            assertThat(state.hash()).isNotEqualTo(other.hash());
        }
    }

    @Test
    void hashCoversReplicatedTimeAndEvictions() {
        DeduplicationTable table = new DeduplicationTable(1);
        long empty = table.hash();
        table.advanceTime(10, EXPIRY_MS);
        long later = table.hash();
        assertThat(later).isNotEqualTo(empty);
        DeduplicationWindow window = table.beginUpdate(1, 0);
        assertThat(window).isNotNull();
        table.endUpdate(window, 7);
        table.advanceTime(500, EXPIRY_MS);
        table.advanceTime(500, EXPIRY_MS);
        assertThat(table.size()).isZero();
        DeduplicationTable withoutClients = new DeduplicationTable(1);
        withoutClients.advanceTime(10, EXPIRY_MS);
        assertThat(withoutClients.hash()).isEqualTo(later);
        withoutClients.advanceTime(500, EXPIRY_MS);
        withoutClients.advanceTime(500, EXPIRY_MS);
        assertThat(withoutClients.timeMs()).isEqualTo(table.timeMs());
        assertThat(withoutClients.hash()).isNotEqualTo(table.hash());
    }

    @Test
    void replicaHashesStayEqualAcrossEvictions() {
        try (StateMachineFixture other = new StateMachineFixture(directory.resolve("other"), MAX_CLIENTS)) {
            other.apply(requests.withKnownIndex(0).create(1, 1, "c", 1, Metric.DOT));
            for (int client = 2; client < 9; client++) {
                write(client, 1, state.index());
                other.apply(requests);
                advance(300);
                other.apply(requests);
                assertThat(state.hash()).isEqualTo(other.hash());
            }
        }
    }

    private static DeduplicationTable tableWithClients(long firstClient, int clients) {
        DeduplicationTable table = new DeduplicationTable(clients);
        for (int i = 0; i < clients; i++) {
            DeduplicationWindow window = table.beginUpdate(firstClient + i, i);
            assertThat(window).isNotNull();
            window.put(1, i + 1, 1, (short) 0);
            table.endUpdate(window, i + 1);
        }
        return table;
    }

    /** The source group's clients could fill the table even though they may never write to this group. */
    @Test
    void migratedClientsDoNotEvictLocalClients() {
        DeduplicationTable table = tableWithClients(1, 3);
        tableWithClients(11, 3)
                .encodeWindows()
                .forEach((client, window) ->
                        table.merge(client, ByteBuffer.wrap(window).order(ByteOrder.LITTLE_ENDIAN), 10));
        assertThat(table.size()).isEqualTo(6);
        for (long client = 1; client <= 3; client++) {
            DeduplicationWindow window = table.beginUpdate(client, client);
            assertThat(window).as("window of local client %s", client).isNotNull();
            assertThat(window.isNew(client)).isTrue();
            table.endUpdate(window, 10 + client);
        }
    }

    @Test
    void encodingRoundTripPreservesHash() {
        DeduplicationTable table = new DeduplicationTable(2);
        for (long client = 1; client <= 4; client++) {
            DeduplicationWindow window = table.beginUpdate(client, client);
            assertThat(window).isNotNull();
            window.put(client, client, 3, (short) client);
            table.endUpdate(window, client);
            table.advanceTime(10, EXPIRY_MS);
        }
        DeduplicationTable decoded = new DeduplicationTable(2);
        decoded.decode(ByteBuffer.wrap(table.encode()).order(ByteOrder.LITTLE_ENDIAN));
        assertThat(decoded.hash()).isEqualTo(table.hash());
        assertThat(decoded.size()).isEqualTo(2);
        assertThat(decoded.evictedThrough()).isEqualTo(table.evictedThrough()).isEqualTo(2);
        assertThat(decoded.timeMs()).isEqualTo(40);
        assertThat(decoded.beginUpdate(4, 4).contains(4)).isTrue();
    }
}
