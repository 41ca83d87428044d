package io.grape.simulation.move;

import io.grape.codecs.sbe.GroupMigrationAction;
import io.grape.codecs.sbe.GroupMigrationCommandDecoder;
import io.grape.codecs.sbe.GroupMigrationCommandEncoder;
import io.grape.codecs.sbe.ImportChunkDecoder;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.MigrationAction;
import io.grape.codecs.sbe.MigrationCommandDecoder;
import io.grape.codecs.sbe.MigrationCommandEncoder;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;

/**
 * A shard migration command decoded from a log entry.
 *
 * @param step the migration step; every chunk decodes as {@link MigrationStage#COPY} and every cleanup as
 *     {@link MigrationStage#CLEAN_SOURCE}, and {@link MigrationTracker} refines these from context
 * @param shard the migrating shard
 * @param migrationId per-shard id of the migration
 * @param source source group for a metadata command, otherwise -1
 * @param destination destination group for a metadata command, otherwise -1
 */
public record LoggedMigrationCommand(MigrationStage step, int shard, long migrationId, int source, int destination) {
    private static final int NO_GROUP = -1;

    /** Returns whether an SBE template id belongs to a migration command. */
    public static boolean isMigrationTemplate(int templateId) {
        return templateId == GroupMigrationCommandDecoder.TEMPLATE_ID
                || templateId == ImportChunkDecoder.TEMPLATE_ID
                || templateId == MigrationCommandDecoder.TEMPLATE_ID;
    }

    /** Returns the SBE template id of a frame. */
    public static int templateOf(DirectBuffer frame, int offset) {
        return frame.getShort(offset + MessageHeaderDecoder.templateIdEncodingOffset(), ByteOrder.LITTLE_ENDIAN)
                & 0xFFFF;
    }

    /**
     * Decodes an entry, which may contain several consecutive commands of one type. Returns an empty list for
     * unrelated entries.
     */
    public static List<LoggedMigrationCommand> decode(DirectBuffer frame, int offset, int length) {
        List<LoggedMigrationCommand> commands = new ArrayList<>();
        if (!isMigrationTemplate(templateOf(frame, offset))) {
            return commands;
        }
        MessageHeaderDecoder header = new MessageHeaderDecoder();
        int position = offset;
        while (position < offset + length) {
            commands.add(decodeOne(frame, position, header));
            boolean isChunk = header.templateId() == ImportChunkDecoder.TEMPLATE_ID;
            position += isChunk ? length : MessageHeaderDecoder.ENCODED_LENGTH + header.blockLength();
        }
        return commands;
    }

    private static LoggedMigrationCommand decodeOne(DirectBuffer frame, int position, MessageHeaderDecoder header) {
        return switch (templateOf(frame, position)) {
            case MigrationCommandDecoder.TEMPLATE_ID -> {
                MigrationCommandDecoder decoder =
                        new MigrationCommandDecoder().wrapAndApplyHeader(frame, position, header);
                yield new LoggedMigrationCommand(
                        stepOf(decoder),
                        decoder.shard(),
                        decoder.migrationId(),
                        decoder.source(),
                        decoder.destination());
            }
            case GroupMigrationCommandDecoder.TEMPLATE_ID -> {
                GroupMigrationCommandDecoder decoder =
                        new GroupMigrationCommandDecoder().wrapAndApplyHeader(frame, position, header);
                yield new LoggedMigrationCommand(
                        stepOf(decoder), decoder.shard(), decoder.migrationId(), NO_GROUP, NO_GROUP);
            }
            default -> {
                ImportChunkDecoder decoder = new ImportChunkDecoder().wrapAndApplyHeader(frame, position, header);
                yield new LoggedMigrationCommand(
                        MigrationStage.COPY, decoder.shard(), decoder.migrationId(), NO_GROUP, NO_GROUP);
            }
        };
    }

    private static MigrationStage stepOf(MigrationCommandDecoder command) {
        return switch (command.action()) {
            case START -> MigrationStage.START;
            case READY -> MigrationStage.READY;
            case COMMIT -> MigrationStage.COMMIT;
            case ABORT -> MigrationStage.ABORT;
            case FINISH -> MigrationStage.FINISH;
            default -> throw new IllegalStateException("unknown metadata group migration action: " + command.action());
        };
    }

    private static MigrationStage stepOf(GroupMigrationCommandDecoder command) {
        return switch (command.action()) {
            case IMPORT_BEGIN -> MigrationStage.IMPORT_BEGIN;
            case EXPORT_BEGIN -> MigrationStage.EXPORT_BEGIN;
            case SEAL -> MigrationStage.SEAL;
            case VERIFY -> MigrationStage.VERIFY;
            case OWN -> MigrationStage.OWN;
            case DROP -> MigrationStage.DROP;
            case PURGE -> MigrationStage.PURGE;
            case CLEAN -> MigrationStage.CLEAN_SOURCE;
            case OPEN -> MigrationStage.OPEN;
            default -> throw new IllegalStateException("unknown data group migration action: " + command.action());
        };
    }

    /** Encodes a migration command for a data group. */
    public static byte[] encodeDataGroupCommand(
            GroupMigrationAction action, int shard, long migrationId, int otherGroup, long shardEpoch) {
        ExpandableArrayBuffer buffer = new ExpandableArrayBuffer(128);
        GroupMigrationCommandEncoder command = new GroupMigrationCommandEncoder()
                .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
                .action(action)
                .shard(shard)
                .migrationId(migrationId)
                .otherGroup(otherGroup)
                .shardEpoch(shardEpoch)
                .sealedIndex(0)
                .rows(0)
                .digestHigh(0)
                .digestLow(0);
        byte[] frame = new byte[MessageHeaderEncoder.ENCODED_LENGTH + command.encodedLength()];
        buffer.getBytes(0, frame);
        return frame;
    }

    /** Encodes a migration command for the metadata group. */
    public static byte[] encodeMetadataCommand(
            MigrationAction action, int shard, long migrationId, int source, int destination) {
        ExpandableArrayBuffer buffer = new ExpandableArrayBuffer(64);
        MigrationCommandEncoder command = new MigrationCommandEncoder()
                .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
                .action(action)
                .shard(shard)
                .migrationId(migrationId)
                .source(source)
                .destination(destination);
        byte[] frame = new byte[MessageHeaderEncoder.ENCODED_LENGTH + command.encodedLength()];
        buffer.getBytes(0, frame);
        return frame;
    }
}
