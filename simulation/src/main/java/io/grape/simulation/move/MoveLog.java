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
public final class MoveLog {
    private static final int REMEMBERED = 512;

    private record Move(int shard, long migrationId) {}

    private record Parties(int source, int destination, MutableBoolean isSealed) {}

    private record Seen(Move move, MoveStep step, boolean isApplied) {}

    /** An encoded command and the group to which it was proposed. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Sent(int groupId, byte[] frame) {}

    private final Map<Move, Parties> parties = new HashMap<>();
    private final Set<Seen> seen = new HashSet<>();
    private final List<Sent> sent = new ArrayList<>();
    private final Consumer<MoveEvent> listener;

    /**
     * Creates a tracker.
     *
     * @param listener called during a node's duty cycle, when a step is first appended and when it is first applied
     */
    public MoveLog(Consumer<MoveEvent> listener) {
        this.listener = listener;
    }

    /** Records that a node appended an entry to its log. */
    public void written(int nodeId, int groupId, DirectBuffer frame, int offset, int length) {
        if (note(nodeId, groupId, frame, offset, length, false)) {
            byte[] bytes = new byte[length];
            frame.getBytes(offset, bytes);
            if (sent.size() < REMEMBERED) {
                sent.add(new Sent(groupId, bytes));
            }
        }
    }

    /** Records that a node applied an entry. */
    public void applied(int nodeId, int groupId, DirectBuffer frame, int offset, int length) {
        note(nodeId, groupId, frame, offset, length, true);
    }

    /** Returns the retained proposals, oldest first. */
    public List<Sent> sent() {
        return sent;
    }

    private boolean note(int nodeId, int groupId, DirectBuffer frame, int offset, int length, boolean isApplied) {
        boolean isNew = false;
        for (MoveCommand command : MoveCommand.read(frame, offset, length)) {
            isNew |= note(nodeId, groupId, command, isApplied);
        }
        return isNew;
    }

    private boolean note(int nodeId, int groupId, MoveCommand command, boolean isApplied) {
        Move move = new Move(command.shard(), command.migrationId());
        if (command.step() == MoveStep.START) {
            parties.putIfAbsent(move, new Parties(command.source(), command.destination(), new MutableBoolean(false)));
        }
        Parties between = parties.get(move);
        if (between == null) {
            return false;
        }
        MoveStep step = stepOf(command.step(), groupId, between);
        boolean isNew = seen.add(new Seen(move, step, isApplied));
        if (isNew) {
            if (step == MoveStep.SEAL && isApplied) {
                between.isSealed().set(true);
            }
            listener.accept(new MoveEvent(
                    step,
                    isApplied,
                    nodeId,
                    command.shard(),
                    command.migrationId(),
                    between.source(),
                    between.destination()));
        }
        return isNew;
    }

    private static MoveStep stepOf(MoveStep said, int groupId, Parties between) {
        return switch (said) {
            case COPY -> between.isSealed().get() ? MoveStep.LAST_COPY : MoveStep.COPY;
            case CLEAN_SOURCE -> groupId == between.source() ? MoveStep.CLEAN_SOURCE : MoveStep.CLEAN_DESTINATION;
            default -> said;
        };
    }
}
