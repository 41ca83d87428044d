package io.grape.server.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.codecs.sbe.ChangesReplyDecoder;
import io.grape.codecs.sbe.EntryType;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.HandoffAction;
import io.grape.codecs.sbe.HandoffCommandDecoder;
import io.grape.codecs.sbe.HandoffCommandEncoder;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.ReadChangesDecoder;
import io.grape.codecs.sbe.ReadChangesEncoder;
import io.grape.raft.journal.GroupLog;
import io.grape.raft.journal.Journal;
import io.grape.raft.journal.JournalConfig;
import io.grape.server.ingress.LogChanges;
import io.grape.server.security.Principal;
import io.grape.shards.table.FirstTable;
import io.grape.store.group.OwnedShards;
import io.grape.store.state.NoStore;
import io.grape.store.state.StateMachine;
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
class MovedShardsFeedTest {
    private static final long MIGRATION = 100;
    private static final long SESSION = 5;

    @TempDir
    Path directory;

    private final SessionRegistry registry = new SessionRegistry();
    private final StateMachine machine = new StateMachine(
            NoStore::create,
            new ReplyPublisher(registry, 1),
            10,
            10,
            new OwnedShards(1, FirstTable.of(16, 1, List.of(1))));
    private final List<String> heard = new ArrayList<>();
    private long index;

    /** Appends and applies one entry that contains a migration command for each shard. */
    private void apply(Journal journal, HandoffAction action, int... shards) {
        ExpandableArrayBuffer entry = new ExpandableArrayBuffer();
        int length = 0;
        for (int shard : shards) {
            HandoffCommandEncoder command = new HandoffCommandEncoder()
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
        machine.apply(index, EntryType.COMMAND.value(), entry, 0, length);
    }

    private ErrorCode read(GroupLog log) {
        UnsafeBuffer asked = new UnsafeBuffer(new byte[256]);
        new ReadChangesEncoder()
                .wrapAndApplyHeader(asked, 0, new MessageHeaderEncoder())
                .sessionId(SESSION)
                .correlationId(1)
                .groupId(1)
                .fromIndex(1)
                .maxBytes(4096);
        return new LogChanges(log, machine.effects(), () -> index, new LogChanges.Page())
                .read(
                        new ReadChangesDecoder().wrapAndApplyHeader(asked, 0, new MessageHeaderDecoder()),
                        new ReplyPublisher(registry, 1));
    }

    @Test
    void aShardThatHasLeftIsNotSaidToLeaveAgainByACommandThatNamesItOnceMore() {
        registry.add(new Session(SESSION, 1, 1, new Egress(), Principal.ANYBODY, 0));
        JournalConfig config = JournalConfig.defaults(directory.resolve("journal"), 1, 0)
                .withSizes(1 << 20, 1 << 19, 1 << 18)
                .withMinFreeAndSalt(0, 7);
        try (Journal journal = Journal.open(config)) {
            apply(journal, HandoffAction.EXPORT_BEGIN, 2, 3, 4);
            apply(journal, HandoffAction.SEAL, 2, 3, 4);
            apply(journal, HandoffAction.DROP, 2);
            // A new leader may propose this before it has applied the previous entry.
            apply(journal, HandoffAction.DROP, 2, 3, 4);
            apply(journal, HandoffAction.DROP, 3);
            assertThat(read(journal.group(1))).isEqualTo(ErrorCode.OK);
        }
        assertThat(heard).containsExactly("3: 2", "4: 3", "4: 4");
    }

    private final class Egress extends OpenEgress {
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
            int at = 0;
            for (long changed : indices) {
                MessageHeaderDecoder header = new MessageHeaderDecoder();
                HandoffCommandDecoder command = new HandoffCommandDecoder().wrapAndApplyHeader(frames, at, header);
                heard.add(changed + ": " + command.shard());
                at += MessageHeaderDecoder.ENCODED_LENGTH + header.blockLength();
            }
            assertThat(at).isEqualTo(frames.capacity());
            return SendOutcome.SENT;
        }
    }
}
