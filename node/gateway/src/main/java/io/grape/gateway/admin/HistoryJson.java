package io.grape.gateway.admin;

import io.grape.backup.CollectionRewind;
import io.grape.client.collection.History;
import io.grape.model.json.Trees;
import java.time.Instant;
import tools.jackson.databind.JsonNode;

/** The JSON of a history and of a rewind, which REST and the command line share. */
public final class HistoryJson {
    private HistoryJson() {}

    /** Encodes the range, and the changes from {@code since} on in about {@code maxPeriods} periods at most. */
    public static JsonNode of(History history, Instant since, int maxPeriods) {
        return Trees.object()
                .put("from", history.from().toString())
                .put("until", history.until().toString())
                .put("period_seconds", history.period(since, maxPeriods).toSeconds())
                .set(
                        "changes",
                        Trees.array(
                                history.summarize(since, maxPeriods),
                                period -> Trees.object()
                                        .put("time", period.time().toString())
                                        .put("written", period.written())
                                        .put("deleted", period.deleted())));
    }

    /** Encodes the outcome of a rewind to a time. */
    public static JsonNode of(CollectionRewind.Result result, Instant time, boolean isDryRun) {
        return Trees.object()
                .put("to", time.toString())
                .put("dry_run", isDryRun)
                .put("restored", result.restored())
                .put("reverted", result.reverted())
                .put("deleted", result.deleted())
                .put("expired", result.expired())
                .put(
                        "undo_time",
                        result.undoTime() == null ? null : result.undoTime().toString());
    }
}
