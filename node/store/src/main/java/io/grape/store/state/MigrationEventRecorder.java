package io.grape.store.state;

import io.grape.codecs.sbe.GroupMigrationCommandDecoder;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.MigrationCommandDecoder;
import io.grape.store.events.StoreEvents;
import org.agrona.DirectBuffer;

/** Emits a Flight Recorder event for each applied migration step. Confined to the apply thread. */
final class MigrationEventRecorder {
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final MigrationCommandDecoder metadataCommand = new MigrationCommandDecoder();
    private final GroupMigrationCommandDecoder groupCommand = new GroupMigrationCommandDecoder();

    /** Records the migration steps in an entry, if any. Row chunks are too frequent to record. */
    void record(int templateId, long index, DirectBuffer payload, int offset, int length) {
        boolean isStep = templateId == MigrationCommandDecoder.TEMPLATE_ID
                || templateId == GroupMigrationCommandDecoder.TEMPLATE_ID;
        int position = offset;
        while (isStep && position < offset + length) {
            recordStep(templateId, index, payload, position);
            position += MessageHeaderDecoder.ENCODED_LENGTH + header.blockLength();
        }
    }

    private void recordStep(int templateId, long index, DirectBuffer payload, int position) {
        if (templateId == MigrationCommandDecoder.TEMPLATE_ID) {
            metadataCommand.wrapAndApplyHeader(payload, position, header);
            StoreEvents.migrationStep(
                    metadataCommand.migrationId(),
                    metadataCommand.shard(),
                    metadataCommand.action().name(),
                    index);
        } else {
            groupCommand.wrapAndApplyHeader(payload, position, header);
            StoreEvents.migrationStep(
                    groupCommand.migrationId(),
                    groupCommand.shard(),
                    groupCommand.action().name(),
                    index);
        }
    }
}
