package io.grape.engine.trace;

import io.grape.model.filter.Filter;
import io.grape.model.stage.Stage;
import io.grape.model.stage.StagePlan;
import io.grape.model.stage.StageResult;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.StringJoiner;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Formats plans for the log, on one line of bounded length. A plan has field names and counts, but never an id, a vector
 * or a value of a payload or filter. Thread-safe.
 */
public final class PlanText {
    private static final int MAX_STAGES = 4;
    private static final int MAX_FIELDS = 8;
    private static final int MAX_NAME_CHARS = 255;
    private static final int MAX_STAGE_CHARS = 500;
    private static final Pattern UNPRINTABLE = Pattern.compile("[\\p{Cc}\\p{Zl}\\p{Zp}]");

    private PlanText() {}

    /** Describes the stages of a read, given the results of those that have finished. */
    public static String ofRead(List<Stage> stages, List<StageResult> results) {
        StringJoiner text = new StringJoiner("; ");
        for (int i = 0; i < Math.min(stages.size(), MAX_STAGES); i++) {
            String stage = describe(stages.get(i));
            if (i >= results.size()) {
                stage += ": unfinished";
            } else if (results.get(i) instanceof StageResult.Points points) {
                stage += ": " + points.plan();
            }
            text.add(printable(stage, MAX_STAGE_CHARS));
        }
        if (stages.size() > MAX_STAGES) {
            text.add((stages.size() - MAX_STAGES) + " more");
        }
        return text.toString();
    }

    /** Describes a plain search in the same way, given its plan if it has finished. */
    public static String ofSearch(int limit, Filter filter, @Nullable StagePlan plan) {
        return printable(
                "Nearest limit=" + limit + describe(List.of(filter)) + ": " + (plan == null ? "unfinished" : plan),
                MAX_STAGE_CHARS);
    }

    /** Describes a write by filter, given the indexes that it used and the number of rows that they left to test. */
    public static String ofWrite(List<Filter> filters, Collection<String> indexes, long candidates) {
        return printable(
                "Update" + describe(filters) + ": candidates=" + candidates + " indexes=" + indexes, MAX_STAGE_CHARS);
    }

    /** Lists the first fields of some filters, after a space. Returns the empty string if they have no conditions. */
    public static String ofFilters(List<Filter> filters) {
        return printable(describe(filters), MAX_STAGE_CHARS);
    }

    /** Shortens a name that a client chose, and makes it safe for a log line. */
    public static String name(String name) {
        return printable(name, MAX_NAME_CHARS);
    }

    private static String describe(Stage stage) {
        return switch (stage) {
            case Stage.Points points ->
                points.request().query().getClass().getSimpleName() + " limit="
                        + points.request().limit()
                        + (points.groupBy() == null ? "" : " groupBy=" + points.groupBy())
                        + describe(List.of(points.request().filter()));
            case Stage.Count count -> "Count" + describe(List.of(count.filter()));
            case Stage.Keys _ -> "Keys";
            case Stage.Facet facet ->
                "Facet key=" + facet.request().key()
                        + describe(List.of(facet.request().filter()));
            case Stage.IndexedPoints indexed -> "IndexedPoints key=" + indexed.key();
        };
    }

    private static String describe(List<Filter> filters) {
        Set<Object> fields = new LinkedHashSet<>();
        addFields(filters, fields);
        return fields.isEmpty() ? "" : " filter=" + fields;
    }

    private static void addFields(List<Filter> filters, Set<Object> fields) {
        for (int i = 0; i < filters.size() && fields.size() < MAX_FIELDS; i++) {
            Filter filter = filters.get(i);
            switch (filter) {
                case Filter.And _, Filter.Or _, Filter.AtLeast _, Filter.Not _ -> addFields(filter.children(), fields);
                case Filter.OnField condition -> fields.add(condition.path());
                default -> fields.add(filter.getClass().getSimpleName());
            }
        }
    }

    /** Clients choose the names, and must not be able to forge log lines with them. */
    private static String printable(String text, int maxChars) {
        String shortened = text.length() > maxChars ? text.substring(0, maxChars) + "..." : text;
        return UNPRINTABLE.matcher(shortened).replaceAll("?");
    }
}
