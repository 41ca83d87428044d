package io.grape.client.collection;

import io.grape.codecs.GrapeException;
import io.grape.model.update.Update;
import java.util.BitSet;
import java.util.List;
import java.util.StringJoiner;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Signals that a part of an update failed. Each part is atomic, and other parts may have been applied. The code and the
 * details are those of the first part whose outcome is unknown, or else of the first failure.
 */
public final class UpdateException extends GrapeException {
    private static final long serialVersionUID = 1L;

    /** The outcome of one part. */
    public enum Status {
        /** The part was applied once. */
        APPLIED,
        /** The part failed and changed nothing. */
        REJECTED,
        /** No reply settled the outcome. The part is applied once or not at all, possibly later. */
        UNKNOWN,
        /** The part was not sent, because another one had failed. */
        NOT_SENT
    }

    /**
     * The operations that one group applies as one log entry.
     *
     * @param groupId the group
     * @param shards the shards to which the operations are confined; must not be modified
     * @param operations the operations, reduced to the part's points; empty for a bulk write
     * @param status the outcome
     * @param error the failure of a rejected or unknown part; otherwise null
     */
    public record Part(
            int groupId,
            BitSet shards,
            List<Update> operations,
            Status status,
            @Nullable GrapeException error) {}

    private final transient List<Part> parts;
    private final transient WriteResult applied;

    /** Creates an exception from the first failure, the outcome of every part, and the total of the applied parts. */
    public UpdateException(GrapeException first, List<Part> parts, WriteResult applied) {
        super(
                decisive(first, parts).code(),
                decisive(first, parts).details(),
                describe(decisive(first, parts), applied) + summarize(parts),
                first);
        this.parts = List.copyOf(parts);
        this.applied = applied;
    }

    private static GrapeException decisive(GrapeException first, List<Part> parts) {
        return parts.stream()
                .filter(part -> part.status() == Status.UNKNOWN)
                .flatMap(part -> Stream.ofNullable(part.error()))
                .findFirst()
                .orElse(first);
    }

    private static String describe(GrapeException failure, WriteResult applied) {
        return applied.changed() == 0
                ? failure.getMessage()
                : failure.getMessage() + "; other parts were applied and changed " + applied.changed() + " points";
    }

    /** REST and gRPC callers see only the message, so it must tell them whether anything was applied. */
    private static String summarize(List<Part> parts) {
        if (parts.size() == 1) {
            return "";
        }
        StringJoiner summary = new StringJoiner("; ", " (the update had " + parts.size() + " parts: ", ")");
        for (Status status : Status.values()) {
            List<Integer> groups = parts.stream()
                    .filter(part -> part.status() == status)
                    .map(Part::groupId)
                    .distinct()
                    .sorted()
                    .toList();
            summary.add(count(parts, status) + " " + status + (groups.isEmpty() ? "" : " in groups " + groups));
        }
        return summary.toString();
    }

    private static long count(List<Part> parts, Status status) {
        return parts.stream().filter(part -> part.status() == status).count();
    }

    /** Returns every part. The parts that concern one point are in request order. */
    public List<Part> parts() {
        return parts;
    }

    /** Returns the total result of the parts that are known to have been applied. */
    public WriteResult applied() {
        return applied;
    }

    /** Returns whether it is certain that nothing changed, so that the whole update can safely be sent again. */
    public boolean hadNoEffect() {
        return applied.changed() == 0 && count(parts, Status.UNKNOWN) == 0;
    }
}
