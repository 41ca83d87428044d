package io.grape.server.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.ChangesReplyDecoder;
import io.grape.codecs.sbe.EntryType;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.ReadChangesEncoder;
import io.grape.codecs.sbe.UpdateDecoder;
import io.grape.common.security.Principal;
import io.grape.model.Point;
import io.grape.model.PointId;
import io.grape.model.log.LogDecoder;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.Metric;
import io.grape.model.update.Selector;
import io.grape.model.update.Update;
import io.grape.raft.journal.Journal;
import io.grape.raft.journal.JournalConfig;
import io.grape.raft.pipeline.GroupStatus;
import io.grape.server.ingress.LogChangeReader;
import io.grape.server.security.AuditLog;
import io.grape.store.apply.Candidates;
import io.grape.store.expiry.ExpiryBatch;
import io.grape.store.group.HostedGroup;
import io.grape.store.request.Requests;
import io.grape.store.testing.StateMachineFixture;
import io.grape.transport.SendOutcome;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ExpiryChangeFeedTest {
    private static final long SESSION = 5;

    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final List<Update> received = new ArrayList<>();

    @Test
    void feedListsExactlyThePointsThatWereDeleted(@TempDir Path directory) {
        try (Journal journal = Journal.open(journalConfig(directory));
                var replica = new StateMachineFixture(directory, 4)) {
            var buffer = new ExpandableArrayBuffer();
            CollectionSchema schema = CollectionSchema.of(1, Metric.DOT).withExpiry("until");
            Update upsert = Update.upsert(
                    Point.of(1, new float[] {1}, Map.of("until", "1971-01-01")),
                    Point.of(2, new float[] {1}, Map.of("until", "1969-01-01")));
            for (Requests write :
                    List.of(new Requests().create(1, 1, "c", schema), new Requests().update(1, 2, 1, upsert))) {
                commit(journal, replica, write.buffer(), write.length());
            }
            // The leader read earlier versions of both points, and a third that has been deleted since.
            List<ExpiryBatch.Expired> points = LongStream.of(1, 2, 3)
                    .mapToObj(id -> new ExpiryBatch.Expired(PointId.of(id), 1, null))
                    .toList();
            DirectBuffer entry = new ExpiryBatch(1, 1, 0, points).encode();
            commit(journal, replica, entry, entry.capacity());
            commit(journal, replica, entry, entry.capacity());
            read(journal, replica, replica.index() - 1);
        }
        assertThat(received).containsExactly(Update.delete(Selector.ids(2)));
    }

    @Test
    void feedOmitsCandidates(@TempDir Path directory) {
        Update upsert = Update.upsert(Point.of(1));
        try (Journal journal = Journal.open(journalConfig(directory));
                var replica = new StateMachineFixture(directory, 4)) {
            Requests write = new Requests().create(1, 1, "c", CollectionSchema.empty());
            commit(journal, replica, write.buffer(), write.length());
            write = new Requests().update(1, 2, 1, upsert);
            RequestView entry = new RequestView();
            entry.tryWrap(write.buffer(), 0, write.length());
            new Candidates.Builder(1).attachTo(entry);
            commit(journal, replica, entry.buffer(), entry.length());
            read(journal, replica, replica.index());
        }
        assertThat(received).containsExactly(upsert);
    }

    private static JournalConfig journalConfig(Path directory) {
        return JournalConfig.defaults(directory.resolve("journal"), 1, 0)
                .withSizes(1 << 20, 1 << 19, 1 << 18)
                .withMinFreeAndSalt(0, 7);
    }

    private static void commit(Journal journal, StateMachineFixture replica, DirectBuffer entry, int length) {
        journal.group(1).append(replica.index() + 1, 1, EntryType.COMMAND.value(), entry, 0, length);
        journal.flush();
        replica.apply(entry, length);
    }

    private void read(Journal journal, StateMachineFixture replica, long fromIndex) {
        SessionRegistry registry = TestSessions.registry();
        registry.add(new Session(SESSION, 1, 1, new RecordingEgress(), Principal.ANONYMOUS, AuditLog.disabled(), 0));
        var request = new ReadChangesEncoder().wrapAndApplyHeader(new ExpandableArrayBuffer(), 0, header);
        request.sessionId(SESSION).groupId(1).fromIndex(fromIndex).maxBytes(4096);
        RequestView view = new RequestView();
        view.tryWrap(request.buffer(), 0, request.limit());
        var group = new HostedGroup(1, replica.machine, replica::index, new GroupStatus());
        var reader = new LogChangeReader(journal.group(1), group, new LogChangeReader.Page());
        assertThat(reader.read(view, new ReplyPublisher(registry, 1, () -> 0))).isEqualTo(ErrorCode.OK);
    }

    private final class RecordingEgress extends ConnectedEgress {
        @Override
        public SendOutcome offer(DirectBuffer buffer, int offset, int length) {
            var reply = new ChangesReplyDecoder().wrapAndApplyHeader(buffer, offset, new MessageHeaderDecoder());
            assertThat(reply.changes().next().count()).isOne();
            UnsafeBuffer frames = new UnsafeBuffer();
            reply.wrapFrames(frames);
            var update = new UpdateDecoder().wrapAndApplyHeader(frames, 0, new MessageHeaderDecoder());
            update.skipShards();
            byte[] body = new byte[update.operationsLength()];
            update.getOperations(body, 0, body.length);
            assertThat(update.skipCandidates()).isZero();
            assertThat(update.limit()).isEqualTo(frames.capacity());
            received.addAll(LogDecoder.updates(body));
            return SendOutcome.SENT;
        }
    }
}
