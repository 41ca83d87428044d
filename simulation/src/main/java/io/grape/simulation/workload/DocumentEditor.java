package io.grape.simulation.workload;

import static io.grape.model.filter.Filter.field;

import io.grape.client.collection.UpdateException;
import io.grape.client.collection.WriteResult;
import io.grape.model.Point;
import io.grape.model.Vector;
import io.grape.model.filter.Filter;
import io.grape.model.update.Selector;
import io.grape.model.update.Update;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;

/** Sends random updates of {@link Documents} through the production client, and records their outcomes. */
final class DocumentEditor {
    /** An update in flight. Call {@code record} once {@code result} is done. */
    record Pending(CompletableFuture<WriteResult> result, Runnable record) {}

    /** An operation and its effect on the model. */
    private record Change(Update operation, UnaryOperator<Document> effect) {}

    private final Function<List<Update>, CompletableFuture<WriteResult>> updates;
    private final Documents documents;
    private final SplittableRandom random;

    DocumentEditor(
            Function<List<Update>, CompletableFuture<WriteResult>> updates,
            Documents documents,
            SplittableRandom random) {
        this.updates = updates;
        this.documents = documents;
        this.random = random;
    }

    String randomTag() {
        return random.nextBoolean() ? "red" : "white";
    }

    /** Starts an update of some of the {@code active} documents, or deletes one that is no longer active. */
    Pending start(List<DocumentHistory> active) {
        List<DocumentHistory> deletable = documents.deletable();
        if (!deletable.isEmpty() && random.nextInt(4) == 0) {
            return delete(deletable.getFirst());
        }
        DocumentHistory first = active.get(random.nextInt(active.size()));
        if (!first.isInserted() || random.nextInt(30) == 0) {
            return insert(first);
        }
        int number = documents.nextEditNumber();
        if (first.latestVersion() != 0 && random.nextInt(3) == 0) {
            return editConditionally(first, number);
        }
        if (random.nextInt(6) == 0) {
            return editIfTagged(first, number);
        }
        return edit(
                active.stream()
                        .filter(other -> other.equals(first) || (other.isInserted() && random.nextInt(3) == 0))
                        .toList(),
                number);
    }

    private Pending insert(DocumentHistory target) {
        target.beginInsert();
        var result = updates.apply(
                List.of(Update.upsert(Document.initial(target.id()).toPoint()).mode(Update.Mode.INSERT_ONLY)));
        return new Pending(result, () -> isApplied(result, target).ifPresent(target::onInsertSettled));
    }

    private Pending delete(DocumentHistory target) {
        target.beginDelete();
        var result = updates.apply(
                List.of(Update.delete(Selector.where(field(Document.ID).eq(target.id())))));
        return new Pending(result, () -> {
            if (isApplied(result, target).orElse(false)) {
                target.onDeleted();
            }
        });
    }

    private Pending edit(List<DocumentHistory> targets, int number) {
        long[] ids = targets.stream().mapToLong(DocumentHistory::id).toArray();
        Selector selector =
                random.nextInt(3) == 0 ? Selector.where(field(Document.ID).in(ids)) : Selector.ids(ids);
        Change change = randomChange(selector, ids, number);
        List<DocumentHistory.Edit> edits = targets.stream()
                .map(target -> target.beginEdit(number, _ -> true, change.effect()))
                .toList();
        var result = updates.apply(List.of(
                Update.increment(selector, Document.SUM, number),
                Update.append(selector, Document.LOG, number),
                change.operation()));
        return new Pending(result, () -> {
            for (int i = 0; i < ids.length; i++) {
                record(edits.get(i), isApplied(result, targets.get(i)));
            }
        });
    }

    private Change randomChange(Selector selector, long[] ids, int number) {
        String tag = randomTag();
        String name = random.nextBoolean() ? Vector.DEFAULT_NAME : Document.OPTIONAL_VECTOR;
        return switch (random.nextInt(8)) {
            case 0 -> new Change(Update.deletePayload(selector, Document.TAG), old -> old.withTag(null));
            case 1 -> new Change(Update.deleteVectors(selector, name), old -> old.withVector(name, null));
            case 2, 3, 4 ->
                new Change(
                        Update.updateVectors(LongStream.of(ids)
                                .mapToObj(id -> Point.of(id).vector(name, (float) number, 0))
                                .toArray(Point[]::new)),
                        old -> old.withVector(name, (float) number));
            default -> new Change(Update.setPayload(selector, Map.of(Document.TAG, tag)), old -> old.withTag(tag));
        };
    }

    /** Writes the successor of the last state read, provided that the document still has that state. */
    private Pending editConditionally(DocumentHistory target, int number) {
        Document read = target.latest();
        Document next = read.withEdit(number);
        Selector byId = Selector.ids(read.id());
        Filter isUnchanged =
                field(Document.ID).eq(read.id()).and(field(Document.SUM).eq(read.sum()));
        long version = target.latestVersion();
        List<Update> operations = switch (random.nextInt(4)) {
            case 0 -> List.of(Update.upsert(next.toPoint()).ifVersion(version));
            case 1 ->
                List.of(Update.upsert(next.toPoint())
                        .mode(Update.Mode.UPDATE_ONLY)
                        .condition(isUnchanged));
            case 2 -> List.of(Update.clearPayload(byId).ifVersion(version), Update.setPayload(byId, next.payload()));
            default -> List.of(Update.overwritePayload(Selector.where(isUnchanged), next.payload()));
        };
        DocumentHistory.Edit edit = target.beginEdit(number, old -> old.log().equals(read.log()), old -> old);
        return sendConditional(target, edit, operations);
    }

    /** Edits a document by a filter that concurrent edits can make true as well as false. */
    private Pending editIfTagged(DocumentHistory target, int number) {
        String tag = randomTag();
        Selector selector = Selector.where(
                field(Document.ID).eq(target.id()).and(field(Document.TAG).eq(tag)));
        return sendConditional(
                target,
                target.beginEdit(number, old -> tag.equals(old.tag()), old -> old),
                List.of(
                        Update.increment(selector, Document.SUM, number),
                        Update.append(selector, Document.LOG, number)));
    }

    private Pending sendConditional(DocumentHistory target, DocumentHistory.Edit edit, List<Update> operations) {
        var result = updates.apply(operations);
        return new Pending(result, () -> {
            WriteResult total =
                    result.isCompletedExceptionally() ? failure(result).applied() : result.resultNow();
            record(edit, isApplied(result, target).map(isApplied -> isApplied && total.changed() > 0));
        });
    }

    private static void record(DocumentHistory.Edit edit, Optional<Boolean> isApplied) {
        if (isApplied.orElse(false)) {
            edit.onApplied();
        } else if (isApplied.isPresent()) {
            edit.onNoEffect();
        }
    }

    /** Returns whether the part with a document's shard was applied, or empty if that is unknown. */
    private Optional<Boolean> isApplied(CompletableFuture<WriteResult> result, DocumentHistory target) {
        if (!result.isCompletedExceptionally()) {
            return Optional.of(true);
        }
        UpdateException.Status status = failure(result).parts().stream()
                .filter(part -> part.shards().get(documents.shardOf(target.id())))
                .findFirst()
                .orElseThrow()
                .status();
        return status == UpdateException.Status.UNKNOWN
                ? Optional.empty()
                : Optional.of(status == UpdateException.Status.APPLIED);
    }

    private static UpdateException failure(CompletableFuture<WriteResult> result) {
        return (UpdateException) result.exceptionNow();
    }
}
