package io.grape.simulation.workload;

import io.grape.model.query.Hit;
import io.grape.simulation.check.Violation;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * Checks the linearizable reads of one {@link Document} against its edits. No search is needed, because each read
 * contains the order of the edits; see Kingsbury and Alvaro, "Elle" (2020), on list-append histories.
 */
final class DocumentHistory {
    /** An edit. Its outcome is unknown until one of the methods is called. */
    final class Edit {
        private final int number;
        private final Predicate<Document> condition;
        private final UnaryOperator<Document> effect;
        private final List<Integer> predecessors = List.copyOf(confirmed);
        private boolean hadNoEffect;

        private Edit(int number, Predicate<Document> condition, UnaryOperator<Document> effect) {
            this.number = number;
            this.condition = condition;
            this.effect = effect;
        }

        void onApplied() {
            confirmed.add(number);
        }

        void onNoEffect() {
            hadNoEffect = true;
            if (confirmed.contains(number)) {
                throw violation("edit " + number + " was applied, but was reported to have had no effect", latest);
            }
        }
    }

    private final Map<Integer, Edit> edits = new HashMap<>();

    /** The edits that have been acknowledged or read. */
    private final Set<Integer> confirmed = new TreeSet<>();

    private Document latest;
    private long latestVersion;
    private boolean isInserted;
    private boolean isDeleting;
    private boolean isDeleted;

    /** Inserts that may still be applied, and could therefore undo a delete. */
    private int openInserts;

    DocumentHistory(long id) {
        latest = Document.initial(id);
    }

    long id() {
        return latest.id();
    }

    /** Returns the newest state that any client has read. */
    Document latest() {
        return latest;
    }

    /** Returns the version of {@link #latest}, or 0 if no read has found the point. */
    long latestVersion() {
        return latestVersion;
    }

    int editCount() {
        return edits.size();
    }

    boolean isInserted() {
        return isInserted;
    }

    boolean isDeleted() {
        return isDeleted;
    }

    /** Returns whether all acknowledged edits have been read, and no insert can follow a delete. */
    boolean mayDelete() {
        return openInserts == 0 && latest.log().containsAll(confirmed);
    }

    boolean isDeleting() {
        return isDeleting;
    }

    void beginInsert() {
        openInserts++;
    }

    void onInsertSettled(boolean isApplied) {
        openInserts--;
        isInserted |= isApplied;
    }

    void beginDelete() {
        isDeleting = true;
    }

    void onDeleted() {
        isDeleted = true;
    }

    Edit beginEdit(int number, Predicate<Document> condition, UnaryOperator<Document> effect) {
        Edit edit = new Edit(number, condition, effect);
        edits.put(number, edit);
        return edit;
    }

    /** Returns the check for the result of a read that starts now. */
    Consumer<Optional<Hit>> beginRead() {
        List<Integer> required = List.copyOf(confirmed);
        boolean wasInserted = isInserted;
        boolean wasDeleted = isDeleted;
        return hit -> {
            if (hit.isEmpty() && wasInserted && !isDeleting) {
                throw violation("the point was lost", latest);
            }
            if (hit.isPresent() && wasDeleted) {
                throw violation("the point exists after its deletion", latest);
            }
            hit.ifPresent(found -> check(Document.of(found), found.version(), required));
        };
    }

    private void check(Document read, long version, List<Integer> required) {
        Document expected = replay(read);
        if (!read.equals(expected) && !read.equals(expected.withVector(Document.OPTIONAL_VECTOR, null))) {
            throw violation("its edits should have produced " + expected, read);
        }
        if (!read.log().containsAll(required)) {
            throw violation("some of the edits " + required + " were lost", read);
        }
        int common = Math.min(read.log().size(), latest.log().size());
        int order = Integer.compare(read.log().size(), latest.log().size());
        if (!read.log().subList(0, common).equals(latest.log().subList(0, common))
                || (latestVersion != 0 && order != Long.compare(version, latestVersion))) {
            throw violation("version " + version + " conflicts with version " + latestVersion + " of " + latest, read);
        }
        if (order >= 0) {
            latest = read;
            latestVersion = version;
            confirmed.addAll(read.log());
        }
    }

    private Document replay(Document read) {
        Document state = Document.initial(id());
        for (int number : read.log()) {
            Edit edit = edits.get(number);
            if (state.log().contains(number)) {
                throw violation("edit " + number + " was applied twice", read);
            }
            if (edit == null || edit.hadNoEffect || !edit.condition.test(state)) {
                throw violation("edit " + number + " must not have been applied", read);
            }
            if (!state.log().containsAll(edit.predecessors)) {
                throw violation("edit " + number + " must follow " + edit.predecessors, read);
            }
            state = edit.effect.apply(state).withEdit(number);
        }
        return state;
    }

    private static Violation violation(String problem, Document document) {
        return new Violation(Violation.Invariant.UPDATES_MATCH_MODEL, document + ": " + problem);
    }
}
