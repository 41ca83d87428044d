package io.grape.server.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.ChangesReplyDecoder;
import io.grape.codecs.sbe.EntryType;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.GroupMigrationAction;
import io.grape.codecs.sbe.GroupMigrationCommandDecoder;
import io.grape.codecs.sbe.GroupMigrationCommandEncoder;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.ReadChangesEncoder;
import io.grape.common.security.Principal;
import io.grape.raft.journal.GroupLog;
import io.grape.raft.journal.Journal;
import io.grape.raft.journal.JournalConfig;
import io.grape.raft.pipeline.GroupStatus;
import io.grape.server.ingress.LogChangeReader;
import io.grape.server.security.AuditLog;
import io.grape.shards.table.InitialShardTable;
import io.grape.store.apply.DataStateMachine;
import io.grape.store.group.HostedGroup;
import io.grape.store.ownership.OwnedShards;
import io.grape.store.state.StateLimits;
import io.grape.store.testing.EmptyStore;
import io.grape.transport.SendOutcome;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how the change feed reports shards that leave a group. Changes are recorded as {@code index: shard}. */
class MigrationChangeFeedTest {
    private static final long MIGRATION = 100;
    private static final long SESSION = 5;

    @TempDir
    Path directory;

    private final SessionRegistry registry = TestSessions.registry();
    private final DataStateMachine stateMachine = new DataStateMachine(
            (_, _) -> new EmptyStore(),
            new ReplyPublisher(registry, 1, () -> 0),
            new StateLimits(10, 10),
            new OwnedShards(1, InitialShardTable.of(16, 1, List.of(1))));
    private final List<String> received = new ArrayList<>();
    private long index;

    /** Appends and applies one entry that contains a migration command for each shard. */
    private void apply(Journal journal, GroupMigrationAction action, int... shards) {
        ExpandableArrayBuffer entry = new ExpandableArrayBuffer();
        int length = 0;
        for (int shard : shards) {
            GroupMigrationCommandEncoder command = new GroupMigrationCommandEncoder()
                    .wrapAndApplyHeader(entry, length, new MessageHeaderEncoder())
                    .action(action)
                    .shard(shard)
                    .migrationId(MIGRATION + shard)
                    .otherGroup(2)
                    .shardEpoch(2)
                    .sealedIndex(0)
                    .rows(0)
                    .digestHigh(0)
                    .digestLow(0);
            length += MessageHeaderEncoder.ENCODED_LENGTH + command.encodedLength();
        }
        journal.group(1).append(++index, 1, EntryType.COMMAND.value(), entry, 0, length);
        journal.flush();
        stateMachine.apply(index, EntryType.COMMAND.value(), entry, 0, length);
    }

    private ErrorCode read(GroupLog log) {
        UnsafeBuffer request = new UnsafeBuffer(new byte[256]);
        new ReadChangesEncoder()
                .wrapAndApplyHeader(request, 0, new MessageHeaderEncoder())
                .sessionId(SESSION)
                .correlationId(1)
                .groupId(1)
                .fromIndex(1)
                .maxBytes(4096);
        RequestView view = new RequestView();
        view.tryWrap(request, 0, MessageHeaderEncoder.ENCODED_LENGTH + ReadChangesEncoder.BLOCK_LENGTH);
        return new LogChangeReader(
                        log,
                        new HostedGroup(1, stateMachine, () -> index, new GroupStatus()),
                        new LogChangeReader.Page())
                .read(view, new ReplyPublisher(registry, 1, () -> 0));
    }

    @Test
    void duplicateDropCommandIsReportedOnce() {
        registry.add(new Session(SESSION, 1, 1, new RecordingEgress(), Principal.ANONYMOUS, AuditLog.disabled(), 0));
        JournalConfig config = JournalConfig.defaults(directory.resolve("journal"), 1, 0)
                .withSizes(1 << 20, 1 << 19, 1 << 18)
                .withMinFreeAndSalt(0, 7);
        try (Journal journal = Journal.open(config)) {
            apply(journal, GroupMigrationAction.EXPORT_BEGIN, 2, 3, 4);
            apply(journal, GroupMigrationAction.SEAL, 2, 3, 4);
            apply(journal, GroupMigrationAction.DROP, 2);
            // A new leader may propose this before it has applied the previous entry.
            apply(journal, GroupMigrationAction.DROP, 2, 3, 4);
            apply(journal, GroupMigrationAction.DROP, 3);
            assertThat(read(journal.group(1))).isEqualTo(ErrorCode.OK);
        }
        assertThat(received).containsExactly("3: 2", "4: 3", "4: 4");
    }

    private final class RecordingEgress extends ConnectedEgress {
        @Override
        public SendOutcome offer(DirectBuffer buffer, int offset, int length) {
            ChangesReplyDecoder reply =
                    new ChangesReplyDecoder().wrapAndApplyHeader(buffer, offset, new MessageHeaderDecoder());
            List<Long> indices = new ArrayList<>();
            for (ChangesReplyDecoder.ChangesDecoder change : reply.changes()) {
                indices.add(change.index());
            }
            UnsafeBuffer frames = new UnsafeBuffer();
            reply.wrapFrames(frames);
            int frameOffset = 0;
            for (long changeIndex : indices) {
                MessageHeaderDecoder header = new MessageHeaderDecoder();
                GroupMigrationCommandDecoder command =
                        new GroupMigrationCommandDecoder().wrapAndApplyHeader(frames, frameOffset, header);
                received.add(changeIndex + ": " + command.shard());
                frameOffset += MessageHeaderDecoder.ENCODED_LENGTH + header.blockLength();
            }
            assertThat(frameOffset).isEqualTo(frames.capacity());
            return SendOutcome.SENT;
        }
    }
}
