package io.grape.raft.core.liveness;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.codecs.FrameValidator;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.HeartbeatState;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.NodeHeartbeatDecoder;
import io.grape.codecs.sbe.NodeHeartbeatReplyDecoder;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class HeartbeatFramesTest {
    private static final ByteOrder ORDER = ByteOrder.LITTLE_ENDIAN;
    private static final int HEADER_LENGTH = MessageHeaderDecoder.ENCODED_LENGTH;

    private record Frame(int to, byte[] bytes) {}

    private final List<Frame> sent = new ArrayList<>();
    private final HeartbeatPublisher publisher = new HeartbeatPublisher(3, 77, 5);
    private final HeartbeatAdapter adapter = new HeartbeatAdapter();
    private final FrameSink sink = (to, frame, offset, length) -> {
        byte[] bytes = new byte[length];
        frame.getBytes(offset, bytes);
        sent.add(new Frame(to, bytes));
    };

    private static HeartbeatBatch batch(int count) {
        HeartbeatBatch batch = new HeartbeatBatch();
        for (int i = 0; i < count; i++) {
            batch.add(i % 2, 1000 + i, 5 + i, 10 + i, 4 + i, 100 + i, 200 + i, (short) (i % 3));
        }
        return batch;
    }

    private static String describe(HeartbeatAdapter heartbeat) {
        String position = heartbeat.isResponse() ? "" : heartbeat.index() + "@" + heartbeat.indexTerm() + " ";
        return heartbeat.groupId() + " term " + heartbeat.term() + " " + position + heartbeat.requestId() + "/"
                + heartbeat.readId() + " " + heartbeat.state();
    }

    private List<String> read(byte[] bytes) {
        List<String> descriptions = new ArrayList<>();
        if (adapter.wrap(new UnsafeBuffer(bytes), 0, bytes.length) != HeartbeatAdapter.MALFORMED) {
            while (adapter.next()) {
                descriptions.add(describe(adapter));
            }
        }
        return descriptions;
    }

    @Test
    void frameContainsOnlyHeartbeatsForItsDestination() {
        assertThat(publisher.sendHeartbeats(batch(5), 1, false, sink)).isEqualTo(1);
        assertThat(sent).hasSize(1);
        assertThat(sent.getFirst().to()).isEqualTo(1);
        assertThat(read(sent.getFirst().bytes()))
                .containsExactly("1001 term 6 11@5 101/201 1", "1003 term 8 13@7 103/203 0");
        assertThat(adapter.sourceNodeId()).isEqualTo(3);
        assertThat(adapter.incarnation()).isEqualTo(77);
        assertThat(adapter.storageId()).isEqualTo(5);
        assertThat(adapter.isResponse()).isFalse();
    }

    @Test
    void responseEchoesRequestIdAndReadId() {
        assertThat(publisher.sendResponses(batch(5), 0, false, sink)).isEqualTo(1);
        assertThat(read(sent.getFirst().bytes()))
                .containsExactly("1000 term 5 100/200 0", "1002 term 7 102/202 2", "1004 term 9 104/204 1");
        assertThat(adapter.isResponse()).isTrue();
    }

    @Test
    void largeBatchIsSplitIntoBoundedFrames() {
        HeartbeatBatch batch = batch(2 * 1024);
        int frames = publisher.sendHeartbeats(batch, 1, false, sink);
        assertThat(frames)
                .isEqualTo(
                        (1024 + HeartbeatPublisher.MAX_GROUPS_PER_FRAME - 1) / HeartbeatPublisher.MAX_GROUPS_PER_FRAME);
        List<String> all = new ArrayList<>();
        for (Frame frame : sent) {
            assertThat(frame.bytes().length).isLessThan(16 * 1024);
            all.addAll(read(frame.bytes()));
        }
        assertThat(all).hasSize(1024).doesNotHaveDuplicates();
        sent.clear();
        assertThat(publisher.sendResponses(batch(2 * HeartbeatPublisher.MAX_GROUPS_PER_FRAME), 0, true, sink))
                .as("no empty frame follows a full frame")
                .isEqualTo(1);
    }

    @Test
    void emptyFrameServesAsNodeHeartbeat() {
        assertThat(publisher.sendHeartbeats(batch(0), 1, false, sink)).isZero();
        assertThat(publisher.sendHeartbeats(batch(1), 1, true, sink)).isEqualTo(1);
        assertThat(read(sent.getFirst().bytes())).isEmpty();
        assertThat(adapter.sourceNodeId()).isEqualTo(3);
    }

    @Test
    void encodedFramesPassValidation() {
        publisher.sendHeartbeats(batch(9), 1, false, sink);
        publisher.sendResponses(batch(9), 1, false, sink);
        publisher.sendHeartbeats(batch(0), 1, true, sink);
        publisher.sendResponses(batch(0), 1, true, sink);
        assertThat(sent)
                .hasSize(4)
                .allSatisfy(frame -> assertThat(
                                FrameValidator.validate(new UnsafeBuffer(frame.bytes()), 0, frame.bytes().length))
                        .isEqualTo(ErrorCode.OK));
    }

    @Test
    void unknownFieldsOfNewerVersionAreSkipped() {
        publisher.sendHeartbeats(batch(4), 1, false, sink);
        byte[] original = sent.getFirst().bytes();
        int blockLength = NodeHeartbeatDecoder.BLOCK_LENGTH;
        int elementLength = NodeHeartbeatDecoder.GroupsDecoder.sbeBlockLength();
        UnsafeBuffer source = new UnsafeBuffer(original);
        // Add three bytes to the block and five to each element, and use an unknown state.
        UnsafeBuffer newer = new UnsafeBuffer(new byte[original.length + 3 + 2 * 5 + 7]);
        newer.putBytes(0, source, 0, HEADER_LENGTH + blockLength);
        newer.putShort(0, (short) (blockLength + 3), ORDER);
        newer.putShort(6, (short) 9, ORDER);
        int groupsOffset = HEADER_LENGTH + blockLength + 3;
        newer.putShort(groupsOffset, (short) (elementLength + 5), ORDER);
        newer.putShort(groupsOffset + 2, (short) 2, ORDER);
        for (int i = 0; i < 2; i++) {
            newer.putBytes(
                    groupsOffset + 4 + i * (elementLength + 5),
                    source,
                    HEADER_LENGTH + blockLength + 4 + i * elementLength,
                    elementLength);
        }
        newer.putByte(groupsOffset + 4 + NodeHeartbeatDecoder.GroupsDecoder.stateEncodingOffset(), (byte) 9);
        byte[] bytes = newer.byteArray();
        assertThat(FrameValidator.validate(newer, 0, bytes.length)).isEqualTo(ErrorCode.OK);
        assertThat(read(bytes))
                .containsExactly(
                        "1001 term 6 11@5 101/201 " + HeartbeatState.AWAKE.value(), "1003 term 8 13@7 103/203 0");
    }

    /** Valid frames must be decoded completely, and invalid frames must never be read past their length. */
    @Test
    void fuzzedFramesNeverThrowOrReadOutOfBounds() {
        Random random = new Random(4711);
        publisher.sendHeartbeats(batch(8), 1, false, sink);
        publisher.sendResponses(batch(8), 1, false, sink);
        int accepted = 0;
        for (int i = 0; i < 60_000; i++) {
            byte[] bytes = sent.get(i % 2).bytes().clone();
            for (int changes = random.nextInt(4); changes > 0; changes--) {
                int offset = random.nextInt(3) == 0 ? random.nextInt(bytes.length) : random.nextInt(HEADER_LENGTH + 16);
                bytes[offset] = (byte) random.nextInt();
            }
            int length = random.nextInt(3) == 0 ? random.nextInt(bytes.length + 1) : bytes.length;
            byte[] exact = java.util.Arrays.copyOf(bytes, length);
            UnsafeBuffer buffer = new UnsafeBuffer(exact);
            boolean valid = FrameValidator.validate(buffer, 0, length) == ErrorCode.OK;
            int template = adapter.wrap(buffer, 0, length);
            int groupsRead = 0;
            while (adapter.next()) {
                describe(adapter);
                groupsRead++;
            }
            boolean isFrame =
                    length >= HEADER_LENGTH && HeartbeatAdapter.supportsTemplate(buffer.getShort(2, ORDER) & 0xFFFF);
            if (valid && isFrame && buffer.getInt(HEADER_LENGTH, ORDER) >= 0) {
                accepted++;
                int blockLength = buffer.getShort(0, ORDER) & 0xFFFF;
                assertThat(template).isEqualTo(buffer.getShort(2, ORDER) & 0xFFFF);
                assertThat(groupsRead).isEqualTo(buffer.getShort(HEADER_LENGTH + blockLength + 2, ORDER) & 0xFFFF);
            } else if (template == HeartbeatAdapter.MALFORMED) {
                assertThat(groupsRead).isZero();
            }
        }
        assertThat(accepted).isGreaterThan(10_000);
        assertThat(NodeHeartbeatReplyDecoder.BLOCK_LENGTH).isEqualTo(NodeHeartbeatDecoder.BLOCK_LENGTH);
    }
}
