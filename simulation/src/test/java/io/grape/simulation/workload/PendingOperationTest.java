package io.grape.simulation.workload;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.codecs.sbe.GetReplyDecoder;
import io.grape.codecs.sbe.GetReplyEncoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.simulation.linearizability.history.HistoryRecorder;
import io.grape.simulation.world.VirtualClock;
import io.grape.simulation.world.VirtualNetwork;
import io.grape.simulation.world.WallClocks;
import java.util.SplittableRandom;
import java.util.function.LongUnaryOperator;
import org.agrona.ExpandableArrayBuffer;
import org.junit.jupiter.api.Test;

class PendingOperationTest {
    /** Reads without a response are not checked, so an omitted point would otherwise go undetected. */
    @Test
    void detectsResponseWithMissingPoints() {
        PendingOperation operation = read(new long[] {1, 2});
        ExpandableArrayBuffer reply = new ExpandableArrayBuffer();
        GetReplyEncoder encoder = new GetReplyEncoder()
                .wrapAndApplyHeader(reply, 0, new MessageHeaderEncoder())
                .groupId(1)
                .index(7);
        encoder.pointsCount(1).next().version(-1).id().low(1).high(0);
        encoder.putVectors(new byte[0], 0, 0).putPayloads(new byte[0], 0, 0);
        int length = MessageHeaderEncoder.ENCODED_LENGTH + encoder.encodedLength();
        assertThatThrownBy(() -> operation.onReply(GetReplyDecoder.TEMPLATE_ID, reply, 0, length))
                .hasMessageContaining("requested 2 points but received 1");
    }

    private static PendingOperation read(long[] keys) {
        VirtualClock clock = new VirtualClock();
        SplittableRandom random = new SplittableRandom(1);
        HistoryRecorder history = new HistoryRecorder(keys.length);
        int[] operationIds = new int[keys.length];
        for (int i = 0; i < keys.length; i++) {
            operationIds[i] = history.read(1, 0, keys[i], clock.nanoTime());
        }
        VirtualNetwork network = new VirtualNetwork(clock, random);
        SimClient client = new SimClient(
                100,
                3,
                clock,
                network,
                history,
                new Documents(4),
                AtomicWorkload.histories(1, 4),
                new RetainedPoints(new WallClocks(clock, 3, random), 4),
                new NoOpListener(),
                random);
        return new PendingOperation(client, history, clock, PendingOperation.Kind.READ, keys, operationIds);
    }

    private static final class NoOpListener implements WorkloadListener {
        @Override
        public LongUnaryOperator onAcknowledged(
                int collectionId, int groupId, long clientId, long sequence, long index) {
            return key -> index;
        }

        @Override
        public boolean serves(int groupId, int collectionId, long key, long index) {
            return true;
        }

        @Override
        public long position(int groupId, int collectionId, long key, long index) {
            return index;
        }
    }
}
