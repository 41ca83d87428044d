package io.grape.client.collection;

import io.grape.model.Checks;
import io.grape.model.Datetimes;
import io.grape.model.ModelException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The earlier times at which a collection can be read, and when its points changed. All times are whole seconds by the cluster's clock. The
 * state at a time has the writes that were accepted before it.
 *
 * @param from the earliest time; after {@code until} if there is none yet
 * @param until the latest time, which is the start of the current second
 * @param changes the periods in which points changed, oldest first
 */
public record History(Instant from, Instant until, List<Changes> changes) {
    private static final Pattern AGO =
            Pattern.compile("(?i)(\\d{1,6})\\s*(?:(s|sec|second)|(m|min|minute)|(h|hour)|(d|day))s?\\s+ago");

    /**
     * The changes of one period. A point counts each time that it is written.
     *
     * @param time the last time whose state has none of them
     */
    public record Changes(Instant time, long written, long deleted) {
        /** Returns the number of changes. */
        public long total() {
            return written + deleted;
        }

        /** Returns the changes of this period and a later one. */
        public Changes plus(Changes later) {
            return new Changes(time, written + later.written, deleted + later.deleted);
        }
    }

    /** Copies the changes. */
    public History {
        changes = List.copyOf(changes);
    }

    /**
     * Parses a time such as {@code 2027-01-05T09:30:00Z} or {@code 10 minutes ago}.
     *
     * @throws ModelException if the text is neither, or lacks a time zone
     */
    public static Instant parseTime(String text, Instant now) {
        Matcher ago = AGO.matcher(text.strip());
        if (ago.matches()) {
            ChronoUnit unit = ago.group(2) != null
                    ? ChronoUnit.SECONDS
                    : ago.group(3) != null
                            ? ChronoUnit.MINUTES
                            : ago.group(4) != null ? ChronoUnit.HOURS : ChronoUnit.DAYS;
            return now.minus(Long.parseLong(ago.group(1)), unit).truncatedTo(ChronoUnit.SECONDS);
        }
        Instant time = Datetimes.tryParse(text.strip());
        if (time == null || Datetimes.lacksZone(text.strip())) {
            throw ModelException.badRequest(Checks.quote(text) + (time == null ? " is not a time" : " has no time zone")
                    + "; write it like 2027-01-05T09:30:00Z, 2027-01-05T10:30:00+01:00 or '10 minutes ago'");
        }
        return time.truncatedTo(ChronoUnit.SECONDS);
    }

    /** Returns the length of the periods into which {@link #summarize} divides the times from {@code start} on. */
    public Duration period(Instant start, int maxPeriods) {
        long seconds =
                Duration.between(start.isAfter(from) ? start : from, until).toSeconds() + 1;
        return Duration.ofSeconds(Math.max(1, Math.ceilDiv(seconds, maxPeriods)));
    }

    /** Returns the changes from {@code start} on, merged into about {@code maxPeriods} periods at most. */
    public List<Changes> summarize(Instant start, int maxPeriods) {
        long periodSeconds = period(start, maxPeriods).toSeconds();
        Map<Long, Changes> periods = new TreeMap<>();
        for (Changes next : changes) {
            if (!next.time().isBefore(start)) {
                periods.merge(next.time().getEpochSecond() / periodSeconds, next, Changes::plus);
            }
        }
        return List.copyOf(periods.values());
    }

    /** Describes the range for a message. */
    public String describeRange() {
        return from.isAfter(until) ? "it begins at " + from : "it reaches from " + from + " to " + until;
    }
}
