package io.grape.transport.driver;

import static org.assertj.core.api.Assertions.assertThat;

import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.SetupFlyweight;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

class StreamGateTest {
    private static final int CLIENTS = 1;
    private static final int PEERS = 3;
    private static final int LONG_TERM = 2 << 20;
    private static final int SHORT_TERM = BufferSpace.SHORT_TERM_LENGTH;
    private static final long CAPACITY = 512L << 20;

    /** The driver's own files, and all streams of two peers. */
    private long mappedBytes = (17 + 96) << 20;

    private long foreignBytes;
    private long nowNs;
    private int sessionId;
    private final StreamGate gate = new StreamGate(true);

    StreamGateTest() {
        var space = new BufferSpace(CAPACITY, () -> CAPACITY - mappedBytes - foreignBytes, () -> mappedBytes);
        gate.allow(CLIENTS, new StreamGate.Rule(LONG_TERM, true, true, space));
        gate.allow(PEERS, new StreamGate.Rule(4 << 20, false, true, space));
    }

    private Refusal setup(int streamId, int termLength, int host) {
        var frame = new SetupFlyweight(ByteBuffer.allocate(SetupFlyweight.HEADER_LENGTH))
                .streamId(streamId)
                .sessionId(++sessionId)
                .termLength(termLength);
        return gate.onSetup(frame, new InetSocketAddress("127.0.0." + host, 1), nowNs);
    }

    private int connectUntilRefused(int termLength) {
        int clients = 0;
        for (; setup(CLIENTS, termLength, 1) == null; clients++) {
            mappedBytes += 2 * BufferSpace.streamBytes(termLength);
            gate.onAuthenticated(CLIENTS, sessionId);
        }
        return clients;
    }

    @Test
    void shortTermsFitMoreThan250ClientsAndLeaveSpaceForAPeer() {
        assertThat(connectUntilRefused(LONG_TERM)).isEqualTo(11);
        assertThat(setup(CLIENTS, LONG_TERM, 1)).isEqualTo(Refusal.TERM_LENGTH);
        assertThat(connectUntilRefused(SHORT_TERM)).isGreaterThan(250);
        assertThat(setup(CLIENTS, SHORT_TERM, 1)).isEqualTo(Refusal.NO_MEMORY);
        assertThat(setup(PEERS, 4 << 20, 1)).isNull();

        mappedBytes -= 32 << 20;
        assertThat(setup(CLIENTS, SHORT_TERM, 1)).isNull();
    }

    @Test
    void refusesClientsWhenAnotherProcessFillsTheFileSystem() {
        foreignBytes = CAPACITY - mappedBytes;
        assertThat(setup(CLIENTS, SHORT_TERM, 1)).isEqualTo(Refusal.NO_MEMORY);
    }

    @Test
    void boundsUnauthenticatedStreamsOfAllHostsUntilTheyExpire() {
        for (int host = 1; host <= StreamGate.MAX_PENDING; host++) {
            assertThat(setup(CLIENTS, SHORT_TERM, host)).isNull();
        }
        assertThat(setup(CLIENTS, SHORT_TERM, 200)).isEqualTo(Refusal.BUSY);
        nowNs += StreamGate.EXPIRY_NS;
        assertThat(setup(CLIENTS, SHORT_TERM, 200)).isNull();
    }

    @Test
    void datagramsMayArriveOutOfOrderOnlyAfterAuthentication() {
        setup(CLIENTS, SHORT_TERM, 1);
        var data = new DataHeaderFlyweight(ByteBuffer.allocate(32))
                .streamId(CLIENTS)
                .sessionId(sessionId);
        assertThat(gate.tryInsert(data.termOffset(64), 128)).isFalse();
        assertThat(gate.tryInsert(data.termOffset(0), 128)).isTrue();
        assertThat(gate.tryInsert(data.termOffset(64), 128)).isFalse();

        gate.onAuthenticated(CLIENTS, sessionId);
        assertThat(gate.tryInsert(data.termOffset(256), 128)).isTrue();
        assertThat(gate.tryInsert(data.termOffset(256), SHORT_TERM)).isFalse();
    }

    @Test
    void unauthenticatedPeersLeaveSpaceForClients() {
        while (setup(PEERS, 4 << 20, 1) == null) {
            mappedBytes += BufferSpace.streamBytes(4 << 20);
        }
        assertThat(setup(CLIENTS, SHORT_TERM, 1)).isNull();
    }
}
