package io.grape.store.state;

import io.grape.codecs.sbe.HandoffCommandDecoder;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.MigrationCommandDecoder;
import io.grape.store.events.StoreEvents;
import org.agrona.DirectBuffer;

/** Emits a Flight Recorder event for each applied migration step. Confined to the apply thread. */
final class HandoffSteps {
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final MigrationCommandDecoder migration = new MigrationCommandDecoder();
    private final HandoffCommandDecoder handoff = new HandoffCommandDecoder();

    /** Records the migration steps in an entry, if any. Row chunks are too frequent to record. */
    void record(int templateId, long index, DirectBuffer payload, int offset, int length) {
        boolean isStep =
                templateId == MigrationCommandDecoder.TEMPLATE_ID || templateId == HandoffCommandDecoder.TEMPLATE_ID;
        int at = offset;
        while (isStep && at < offset + length) {
            recordOne(templateId, index, payload, at);
            at += MessageHeaderDecoder.ENCODED_LENGTH + header.blockLength();
        }
    }

    private void recordOne(int templateId, long index, DirectBuffer payload, int at) {
        if (templateId == MigrationCommandDecoder.TEMPLATE_ID) {
            migration.wrapAndApplyHeader(payload, at, header);
            StoreEvents.handoff(
                    migration.migrationId(),
                    migration.shard(),
                    migration.action().name(),
                    index);
        } else {
            handoff.wrapAndApplyHeader(payload, at, header);
            StoreEvents.handoff(
                    handoff.migrationId(), handoff.shard(), handoff.action().name(), index);
        }
    }
}
