package io.grape.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.client.bulk.EncodedRow;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.ExportedRowsEncoder;
import io.grape.codecs.sbe.ImportRowsDecoder;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.QueryReplyEncoder;
import io.grape.model.PointId;
import io.grape.shards.ShardCoverage;
import io.grape.shards.ShardTable;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.LongStream;
import org.agrona.ExpandableArrayBuffer;
import org.junit.jupiter.api.Test;

/** Tests how stored rows are merged and routed, against a scripted node with two groups. */
class RowTransferTest extends ClientFixture {
    private static final ShardTable TABLE = GroupFrames.TWO_GROUP_TABLE;

    @Test
    void pageEndsWhereTheFirstGroupStopped() {
        try (GrapeClient client = connect()) {
            RowTransfer transfer = client.bulk().rows(WORDS);
            cluster.script = (node, request) -> node.reply(
                    request, GroupFrames.groupOf(request) == 1 ? page(request, 5, 1, 4) : page(request, 0, 2, -1));
            RowTransfer.Page page = transfer.read(RowTransfer.UNBOUNDED, RowTransfer.UNBOUNDED, 100);
            assertThat(page.rows()).extracting(EncodedRow::id).isEqualTo(PointId.list(1, 2, 4));
            assertThat(page.until()).isEqualTo(PointId.of(5));
            assertThat(transfer.digest(RowTransfer.UNBOUNDED, RowTransfer.UNBOUNDED, 100))
                    .isEmpty();

            cluster.script = (node, request) -> node.reply(request, page(request, 0, GroupFrames.groupOf(request)));
            assertThat(transfer.digest(RowTransfer.UNBOUNDED, PointId.of(9), 100))
                    .contains(RowTransfer.Digest.of(rows(1, 2)));
        }
    }

    @Test
    void everyRowReachesItsOwnerOnceDespiteAMigration() {
        long[] ids = LongStream.range(0, 100).toArray();
        List<PointId> written = new CopyOnWriteArrayList<>();
        try (GrapeClient client = connect()) {
            cluster.script = (node, request) -> {
                cluster.table = TABLE.withOwner(0, 3 - TABLE.groupOf(0));
                var part = new ImportRowsDecoder().wrapAndApplyHeader(request.buffer(), 0, new MessageHeaderDecoder());
                byte[] bytes = new byte[part.rowsLength()];
                part.getRows(bytes, 0, bytes.length);
                List<PointId> received = EncodedRow.split(ByteBuffer.wrap(bytes)).stream()
                        .map(EncodedRow::id)
                        .toList();
                if (received.stream()
                        .allMatch(id ->
                                cluster.table.groupOf(TABLE.shardOf(WORDS.id(), 0, id.low())) == part.groupId())) {
                    written.addAll(received);
                    node.reply(request, GroupFrames.write(request, part.groupId(), 1, received.size(), false));
                } else {
                    node.reject(request, ErrorCode.NOT_OWNER, 0, -1);
                }
            };
            client.bulk().rows(WORDS).write(rows(ids));
        }
        assertThat(written).containsExactlyInAnyOrderElementsOf(PointId.list(ids));
    }

    @Test
    void truncatedRowIsRejected() {
        assertThatThrownBy(() -> EncodedRow.split(ByteBuffer.wrap(EncodedRow.join(rows(1, 2)), 0, 79)))
                .hasMessageContaining("39 bytes at offset 40");
    }

    private GrapeClient connect() {
        cluster.table = TABLE;
        startNodes(1);
        return GrapeClient.connect(configWithoutResends().build());
    }

    /** Returns rows without values, whose digests equal their ids. */
    private static List<EncodedRow> rows(long... ids) {
        ByteBuffer bytes = ByteBuffer.allocate(40 * ids.length).order(ByteOrder.LITTLE_ENDIAN);
        for (long id : ids) {
            bytes.putInt(40).putInt(0).putLong(0).putLong(id).putLong(1).putLong(id);
        }
        return EncodedRow.split(bytes.flip());
    }

    private static byte[] page(Request request, long next, long... ids) {
        byte[] rows = EncodedRow.join(rows(ids));
        var body = new ExportedRowsEncoder()
                .wrapAndApplyHeader(new ExpandableArrayBuffer(), 0, new MessageHeaderEncoder());
        body.digest(LongStream.of(ids).sum())
                .rowCount(ids.length)
                .putRows(rows, 0, rows.length)
                .next()
                .low(next);
        int group = GroupFrames.groupOf(request);
        ShardCoverage coverage = ShardCoverage.of(TABLE, group);
        var reply = new QueryReplyEncoder()
                .wrapAndApplyHeader(new ExpandableArrayBuffer(), 0, new MessageHeaderEncoder())
                .sessionId(request.sessionId())
                .correlationId(request.correlationId())
                .groupId(group)
                .shardCount(coverage.count())
                .shardsHash(coverage.hash())
                .putSealedShards(rows, 0, 0)
                .putBody(body.buffer(), 0, body.limit());
        return Arrays.copyOf(reply.buffer().byteArray(), reply.limit());
    }
}
