package io.grape.raft.core.membership;

import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.function.Consumer;

/**
 * Tracks the configurations in the log, so that truncation can restore an earlier one.
 *
 * <p>A configuration takes effect when it is appended, before it is committed (Raft thesis, section 4.1). The history
 * starts with the snapshot's configuration or the initial voters. Not thread-safe.
 */
public final class MembershipHistory {
    private record Version(long index, Membership membership) {}

    private final ArrayDeque<Version> versions = new ArrayDeque<>();

    /** Creates a history that starts with the configuration in effect at {@code index}. */
    public MembershipHistory(long index, Membership initial) {
        versions.push(new Version(index, initial));
    }

    /** Returns the current configuration. */
    public Membership current() {
        return versions.element().membership();
    }

    /** Returns the log index of the current configuration. */
    public long currentIndex() {
        return versions.element().index();
    }

    /** Records an appended configuration. */
    public void appended(long index, Membership membership) {
        versions.push(new Version(index, membership));
    }

    /** Removes the configurations at or after {@code index}, and returns whether the current one changed. */
    public boolean truncatedFrom(long index) {
        boolean changed = false;
        while (versions.size() > 1 && versions.element().index() >= index) {
            versions.pop();
            changed = true;
        }
        return changed;
    }

    /** Returns the configuration in effect at {@code index}, or the oldest retained one if the index precedes it. */
    public Membership at(long index) {
        for (Version version : versions) {
            if (version.index() <= index) {
                return version.membership();
            }
        }
        return versions.getLast().membership();
    }

    /** Visits the configurations with an index in {@code (after, through]}, oldest first. */
    public void forEachBetween(long after, long through, Consumer<Membership> consumer) {
        Iterator<Version> oldestFirst = versions.descendingIterator();
        while (oldestFirst.hasNext()) {
            Version version = oldestFirst.next();
            if (version.index() > after && version.index() <= through) {
                consumer.accept(version.membership());
            }
        }
    }

    /** Discards the configurations older than the one in effect at {@code index}. */
    public void compactedTo(long index) {
        while (versions.size() > 1) {
            Version oldest = versions.removeLast();
            if (versions.getLast().index() > index) {
                versions.addLast(oldest);
                return;
            }
        }
    }

    /** Resets the history after a snapshot has replaced the entire log. */
    public void reset(long index, Membership membership) {
        versions.clear();
        versions.push(new Version(index, membership));
    }
}
