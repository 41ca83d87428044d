package io.grape.simulation.move;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.agrona.collections.MutableBoolean;

/**
 * Tracks the migration commands in all logs. Notifies a listener when each step is first appended and first applied,
 * and retains commands so that they can be replayed as delayed duplicates.
 */
public final class MigrationTracker {
    private static final int MAX_RETAINED_PROPOSALS = 512;

    private record MigrationKey(int shard, long migrationId) {}

    private record Participants(int source, int destination, MutableBoolean isSealed) {}

    private record Observation(MigrationKey key, MigrationStage step, boolean isApplied) {}

    /** An encoded command and the group to which it was proposed. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Proposal(int groupId, byte[] frame) {}

    private final Map<MigrationKey, Participants> participantsByMigration = new HashMap<>();
    private final Set<Observation> observations = new HashSet<>();
    private final List<Proposal> proposals = new ArrayList<>();
    private final Consumer<MigrationStageEvent> listener;

    /**
     * Creates a tracker.
     *
     * @param listener called during a node's duty cycle, when a step is first appended and when it is first applied
     */
    public MigrationTracker(Consumer<MigrationStageEvent> listener) {
        this.listener = listener;
    }

    /** Records that a node appended an entry to its log. */
    public void onAppended(int nodeId, int groupId, DirectBuffer frame, int offset, int length) {
        if (observe(nodeId, groupId, frame, offset, length, false)) {
            byte[] bytes = new byte[length];
            frame.getBytes(offset, bytes);
            if (proposals.size() < MAX_RETAINED_PROPOSALS) {
                proposals.add(new Proposal(groupId, bytes));
            }
        }
    }

    /** Records that a node applied an entry. */
    public void onApplied(int nodeId, int groupId, DirectBuffer frame, int offset, int length) {
        observe(nodeId, groupId, frame, offset, length, true);
    }

    /** Returns the retained proposals, oldest first. */
    public List<Proposal> proposals() {
        return proposals;
    }

    private boolean observe(int nodeId, int groupId, DirectBuffer frame, int offset, int length, boolean isApplied) {
        boolean isNew = false;
        for (LoggedMigrationCommand command : LoggedMigrationCommand.decode(frame, offset, length)) {
            isNew |= observe(nodeId, groupId, command, isApplied);
        }
        return isNew;
    }

    private boolean observe(int nodeId, int groupId, LoggedMigrationCommand command, boolean isApplied) {
        MigrationKey key = new MigrationKey(command.shard(), command.migrationId());
        if (command.step() == MigrationStage.START) {
            participantsByMigration.putIfAbsent(
                    key, new Participants(command.source(), command.destination(), new MutableBoolean(false)));
        }
        Participants participants = participantsByMigration.get(key);
        if (participants == null) {
            return false;
        }
        MigrationStage step = refineStep(command.step(), groupId, participants);
        boolean isNew = observations.add(new Observation(key, step, isApplied));
        if (isNew) {
            if (step == MigrationStage.SEAL && isApplied) {
                participants.isSealed().set(true);
            }
            listener.accept(new MigrationStageEvent(
                    step,
                    isApplied,
                    nodeId,
                    command.shard(),
                    command.migrationId(),
                    participants.source(),
                    participants.destination()));
        }
        return isNew;
    }

    private static MigrationStage refineStep(MigrationStage decodedStep, int groupId, Participants participants) {
        return switch (decodedStep) {
            case COPY -> participants.isSealed().get() ? MigrationStage.LAST_COPY : MigrationStage.COPY;
            case CLEAN_SOURCE ->
                groupId == participants.source() ? MigrationStage.CLEAN_SOURCE : MigrationStage.CLEAN_DESTINATION;
            default -> decodedStep;
        };
    }
}
