package io.grape.codecs;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.codecs.sbe.Consistency;
import io.grape.codecs.sbe.DeleteEncoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.QueryEncoder;
import io.grape.codecs.sbe.WriteReplyEncoder;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class RequestViewTest {
    private static final int OFFSET = 24;

    private final UnsafeBuffer buffer = new UnsafeBuffer(new byte[256]);
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final RequestView request = new RequestView();

    @Test
    void readsFieldsAndPointIdsOfAWrite() {
        assertThat(request.tryWrap(buffer, OFFSET, encodeDelete())).isTrue();

        assertThat(request.operation()).isEqualTo(Operation.DELETE);
        assertThat(request.sessionId()).isEqualTo(1);
        assertThat(request.correlationId()).isEqualTo(2);
        assertThat(request.clientId()).isEqualTo(3);
        assertThat(request.sequence()).isEqualTo(4);
        assertThat(request.acknowledgedThrough()).isEqualTo(5);
        assertThat(request.tableEpoch()).isEqualTo(6);
        assertThat(request.collectionId()).isEqualTo(7);
        assertThat(request.knownIndex()).isEqualTo(8);
        assertThat(request.groupId()).isEqualTo(9);
        assertThat(request.pointCount()).isEqualTo(2);
        assertThat(request.idHigh(1)).isEqualTo(12);
        assertThat(request.idLow(1)).isEqualTo(13);
        assertThat(request.consistency()).isEqualTo(Consistency.NULL_VAL);
    }

    @Test
    void readsConsistencyOfARead() {
        QueryEncoder query = new QueryEncoder().wrapAndApplyHeader(buffer, OFFSET, header);
        query.consistency(Consistency.AT_LEAST_POSITION).minPosition(42);
        request.tryWrap(buffer, OFFSET, query.limit() - OFFSET);

        assertThat(request.consistency()).isEqualTo(Consistency.AT_LEAST_POSITION);
        assertThat(request.minPosition()).isEqualTo(42);
    }

    @Test
    void doesNotWrapAReply() {
        WriteReplyEncoder reply = new WriteReplyEncoder().wrapAndApplyHeader(buffer, OFFSET, header);

        assertThat(request.tryWrap(buffer, OFFSET, reply.limit() - OFFSET)).isFalse();
    }

    private int encodeDelete() {
        DeleteEncoder delete = new DeleteEncoder().wrapAndApplyHeader(buffer, OFFSET, header);
        delete.sessionId(1).correlationId(2).clientId(3).sequence(4).acknowledgedThrough(5);
        delete.tableEpoch(6).collectionId(7).knownIndex(8).groupId(9);
        DeleteEncoder.PointsEncoder points = delete.pointsCount(2);
        points.next().id().high(10).low(11);
        points.next().id().high(12).low(13);
        return delete.putShardKey(new byte[0], 0, 0).limit() - OFFSET;
    }
}
