package io.grape.server.security;

import io.grape.codecs.sbe.ErrorCode;
import io.grape.common.security.Principal;
import io.grape.model.json.Trees;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.agrona.concurrent.NanoClock;
import org.slf4j.LoggerFactory;

/** Records administrative actions and denied requests, one per line. See {@code docs/how-to/security.md}. Thread-safe. */
public final class AuditLog {
    /** The SLF4J logger that receives the records, at level INFO. */
    public static final String LOGGER = "io.grape.audit";

    /** Per key, so that a flood of denials neither fills the disk nor hides those of other keys. All tokens count as one. */
    static final int MAX_DENIALS_PER_SECOND = 100;

    private static final int MAX_TARGET_CHARS = 4096;

    private record Denials(long sinceNs, long count) {}

    private final Consumer<String> out;
    private final NanoClock clock;
    private final Map<String, Denials> denialsByKey = new ConcurrentHashMap<>();

    /** Creates a log that passes its lines to a thread-safe consumer. */
    public AuditLog(Consumer<String> out, NanoClock clock) {
        this.out = out;
        this.clock = clock;
    }

    /** Returns a log that writes to {@link #LOGGER}. */
    public static AuditLog create(NanoClock clock) {
        return new AuditLog(LoggerFactory.getLogger(LOGGER)::info, clock);
    }

    /** Returns a log that discards its records. */
    public static AuditLog disabled() {
        return new AuditLog(_ -> {}, () -> 0);
    }

    /** Records that an action was submitted, and may take effect even if its caller disconnects. */
    public void submitted(Principal caller, AdminAction action) {
        // Not abbreviated, or padding could hide a change of aliases. Validation has limited the length.
        write(caller, action.name(), ApiKey.redact(action.target()), "SUBMITTED");
    }

    /**
     * Records the outcome of a request.
     *
     * @param action a constant without spaces
     * @param target any text; it is escaped, and API keys in it are hidden
     */
    public void record(Principal caller, String action, String target, ErrorCode outcome) {
        boolean isDenial = outcome == ErrorCode.FORBIDDEN || outcome == ErrorCode.AUTHENTICATION_FAILED;
        long denials = isDenial ? countDenial(caller) : 0;
        if (denials <= MAX_DENIALS_PER_SECOND) {
            write(
                    caller,
                    action,
                    abbreviate(target),
                    outcome + (denials == MAX_DENIALS_PER_SECOND ? " throttled=true" : ""));
        }
    }

    private long countDenial(Principal caller) {
        return denialsByKey.merge(
                        caller.token() == null ? caller.name() : "(tokens)",
                        new Denials(clock.nanoTime(), 1),
                        (old, next) -> next.sinceNs - old.sinceNs < TimeUnit.SECONDS.toNanos(1)
                                ? new Denials(old.sinceNs, old.count + 1)
                                : next)
                .count;
    }

    private void write(Principal caller, String action, String target, String outcome) {
        out.accept("Audit: key=" + caller.name() + " action=" + action + " target=" + Trees.scalar(target) + " outcome="
                + outcome);
    }

    /** Hides keys before cutting the text, so that no part of one remains. */
    static String abbreviate(String target) {
        String text = ApiKey.redact(target);
        return text.length() > MAX_TARGET_CHARS ? text.substring(0, MAX_TARGET_CHARS) + "..." : text;
    }
}
