package io.grape.simulation.move;

import io.grape.codecs.sbe.HandoffAction;
import io.grape.codecs.sbe.HandoffCommandDecoder;
import io.grape.codecs.sbe.HandoffCommandEncoder;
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
 * @param step the migration step; every chunk decodes as {@link MoveStep#COPY} and every cleanup as
 *     {@link MoveStep#CLEAN_SOURCE}, and {@link MoveLog} refines these from context
 * @param shard the migrating shard
 * @param migrationId per-shard id of the migration
 * @param source source group for a metadata command, otherwise -1
 * @param destination destination group for a metadata command, otherwise -1
 */
public record MoveCommand(MoveStep step, int shard, long migrationId, int source, int destination) {
    private static final int NOT_SAID = -1;

    /** Returns whether an SBE template id belongs to a migration command. */
    public static boolean isOne(int templateId) {
        return templateId == HandoffCommandDecoder.TEMPLATE_ID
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
    public static List<MoveCommand> read(DirectBuffer frame, int offset, int length) {
        List<MoveCommand> commands = new ArrayList<>();
        if (!isOne(templateOf(frame, offset))) {
            return commands;
        }
        MessageHeaderDecoder header = new MessageHeaderDecoder();
        int at = offset;
        while (at < offset + length) {
            commands.add(readOne(frame, at, header));
            boolean isChunk = header.templateId() == ImportChunkDecoder.TEMPLATE_ID;
            at += isChunk ? length : MessageHeaderDecoder.ENCODED_LENGTH + header.blockLength();
        }
        return commands;
    }

    private static MoveCommand readOne(DirectBuffer frame, int at, MessageHeaderDecoder header) {
        return switch (templateOf(frame, at)) {
            case MigrationCommandDecoder.TEMPLATE_ID -> {
                MigrationCommandDecoder of = new MigrationCommandDecoder().wrapAndApplyHeader(frame, at, header);
                yield new MoveCommand(stepOf(of), of.shard(), of.migrationId(), of.source(), of.destination());
            }
            case HandoffCommandDecoder.TEMPLATE_ID -> {
                HandoffCommandDecoder of = new HandoffCommandDecoder().wrapAndApplyHeader(frame, at, header);
                yield new MoveCommand(stepOf(of), of.shard(), of.migrationId(), NOT_SAID, NOT_SAID);
            }
            default -> {
                ImportChunkDecoder of = new ImportChunkDecoder().wrapAndApplyHeader(frame, at, header);
                yield new MoveCommand(MoveStep.COPY, of.shard(), of.migrationId(), NOT_SAID, NOT_SAID);
            }
        };
    }

    private static MoveStep stepOf(MigrationCommandDecoder command) {
        return switch (command.action()) {
            case START -> MoveStep.START;
            case READY -> MoveStep.READY;
            case COMMIT -> MoveStep.COMMIT;
            case ABORT -> MoveStep.ABORT;
            case FINISH -> MoveStep.FINISH;
            default -> throw new IllegalStateException("unknown metadata group migration action: " + command.action());
        };
    }

    private static MoveStep stepOf(HandoffCommandDecoder command) {
        return switch (command.action()) {
            case IMPORT_BEGIN -> MoveStep.IMPORT_BEGIN;
            case EXPORT_BEGIN -> MoveStep.EXPORT_BEGIN;
            case SEAL -> MoveStep.SEAL;
            case VERIFY -> MoveStep.VERIFY;
            case OWN -> MoveStep.OWN;
            case DROP -> MoveStep.DROP;
            case PURGE -> MoveStep.PURGE;
            case CLEAN -> MoveStep.CLEAN_SOURCE;
            case OPEN -> MoveStep.OPEN;
            default -> throw new IllegalStateException("unknown data group migration action: " + command.action());
        };
    }

    /** Encodes a migration command for a data group. */
    public static byte[] ofGroup(HandoffAction action, int shard, long migrationId, int otherGroup, long shardEpoch) {
        ExpandableArrayBuffer buffer = new ExpandableArrayBuffer(128);
        HandoffCommandEncoder command = new HandoffCommandEncoder()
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
    public static byte[] ofGroupZero(MigrationAction action, int shard, long migrationId, int source, int destination) {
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
