package io.grape.engine.index;

import io.grape.model.PayloadPath;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Remembers which top-level payload members a store's latest revisions have changed. An index or a cached result that depends
 * on none of those members still describes the revised rows, so a filter need not read them. Forgetting a revision costs only that read.
 *
 * <p>The store's writer records, and any thread reads.
 */
final class PayloadEdits {
    static final int MAX_RUNS = 256;
    static final int MAX_MEMBERS = 16;

    /**
     * Consecutive revisions of the same members.
     *
     * @param memberHashes stand for the names, which can be long; a collision only makes a filter read the rows
     */
    private record Run(long afterSequence, long lastSequence, Set<Integer> memberHashes) {
        static final Run NONE = new Run(0, 0, Set.of());

        boolean contains(long sequence) {
            return sequence > afterSequence && sequence <= lastSequence;
        }

        boolean affectsAny(Stream<PayloadPath> paths) {
            return paths.anyMatch(path -> memberHashes.contains(path.member().hashCode()));
        }
    }

    private final NavigableMap<Long, Run> runs = new ConcurrentSkipListMap<>();
    private Run latest = Run.NONE;

    /** Records that the revisions in a range of sequence numbers changed no vector, and no other members than these. */
    void record(long afterSequence, long lastSequence, Set<String> members) {
        if (lastSequence == afterSequence || members.size() > MAX_MEMBERS) {
            return;
        }
        Set<Integer> hashes = members.stream().map(String::hashCode).collect(Collectors.toUnmodifiableSet());
        boolean continues =
                latest.lastSequence() == afterSequence && latest.memberHashes().equals(hashes);
        latest = new Run(continues ? latest.afterSequence() : afterSequence, lastSequence, hashes);
        runs.put(latest.afterSequence(), latest);
        if (runs.size() > MAX_RUNS) {
            runs.pollFirstEntry();
        }
    }

    /** Returns a test, for one thread, of whether the revision with a sequence number is known to change none of some paths. */
    LongPredicate outside(Supplier<Stream<PayloadPath>> paths) {
        return new LongPredicate() {
            private Run run = Run.NONE;
            private boolean isOutside;

            @Override
            public boolean test(long sequence) {
                if (!run.contains(sequence)) {
                    Map.Entry<Long, Run> before = runs.lowerEntry(sequence);
                    run = before == null ? Run.NONE : before.getValue();
                    isOutside = run.contains(sequence) && !run.affectsAny(paths.get());
                }
                return isOutside;
            }
        };
    }
}
