package io.grape.cli;

import io.grape.client.collection.CollectionInfo;
import io.grape.model.json.RecallCodec;
import io.grape.model.json.SchemaCodec;
import io.grape.model.json.Trees;
import io.grape.model.schema.CollectionDefinition;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.MeasuredRecall;
import io.grape.model.schema.PayloadIndex;
import io.grape.model.schema.RecallTarget;
import io.grape.model.schema.Sharding;
import io.grape.model.schema.VectorColumn;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import tools.jackson.databind.node.ObjectNode;

/** Prints collections: one line each in a list, or one collection with its whole schema. */
final class CollectionReport {
    private CollectionReport() {}

    static void list(ResultPrinter printer, List<CollectionInfo> collections) {
        printer.print(
                () -> Trees.array(collections, CollectionReport::summary),
                () -> collections.stream().map(CollectionReport::row));
    }

    static void describe(ResultPrinter printer, CollectionInfo collection) {
        printer.print(
                () -> summary(collection)
                        .put("unindexedVectors", collection.unindexedVectors())
                        .put("unindexedPayloads", collection.unindexedPayloads())
                        .set("automaticIndexes", Trees.array(collection.automaticIndexes(), Trees::scalar))
                        .set("recall", RecallCodec.encode(collection.schema(), collection.recall()))
                        .set("aliases", Trees.array(collection.aliases(), Trees::scalar))
                        .set("schema", SchemaCodec.encode(collection.schema())),
                () -> details(collection).stream());
    }

    private static ObjectNode summary(CollectionInfo collection) {
        ObjectNode json = Trees.object().put("name", collection.name());
        VectorColumn vector = collection.schema().denseDefault();
        if (vector != null) {
            json.put("dimension", collection.dimension())
                    .set("metric", Trees.scalar(collection.metric()))
                    .set("elementType", Trees.scalar(vector.spec().datatype()));
        }
        CollectionDefinition.Drop drop = collection.definition().drop();
        if (drop != null) {
            json.put("droppedAt", drop.time().toString())
                    .put("keptUntil", drop.keptUntil().toString())
                    .put("bytes", collection.bytes());
        }
        return json.put("points", collection.points());
    }

    private static List<String> details(CollectionInfo collection) {
        CollectionSchema schema = collection.schema();
        List<String> lines = new ArrayList<>(List.of(row(collection)));
        schema.columns().stream()
                .filter(column -> !column.equals(schema.denseDefault()))
                .forEach(column ->
                        lines.add("  vector      " + column.name() + "=" + VectorSpecs.format(column.spec())));
        schema.indexes().forEach((path, index) -> lines.add("  index       " + path + "=" + type(index)));
        collection.automaticIndexes().forEach(path -> lines.add("  index       " + path + " (automatic)"));
        collection.aliases().forEach(alias -> lines.add("  alias       " + alias));
        if (schema.sharding() == Sharding.BY_KEY) {
            lines.add("  sharding    custom");
        }
        if (schema.expiryField() != null) {
            lines.add("  expiry      " + schema.expiryField());
        }
        if (schema.defaultEf() != 0) {
            lines.add("  default ef  " + schema.defaultEf());
        }
        if (schema.options().has(RecallTarget.OPTION) || !collection.recall().isEmpty()) {
            lines.add("  recall      target " + RecallTarget.of(schema)
                    + (schema.defaultEf() == 0 ? "" : ", but dense vectors use the default ef"));
        }
        collection.recall().forEach(measured -> lines.add("  recall      " + format(measured)));
        if (!schema.metadata().isEmpty()) {
            lines.add("  metadata    " + schema.metadata());
        }
        if (collection.unindexedVectors() + collection.unindexedPayloads() > 0) {
            lines.add(String.format(
                    Locale.ROOT,
                    "  unindexed   %,d vectors, %,d payloads",
                    collection.unindexedVectors(),
                    collection.unindexedPayloads()));
        }
        return lines;
    }

    private static String format(MeasuredRecall measured) {
        return String.format(
                Locale.ROOT,
                "%.3f +/- %.3f in %s searches%s, %,d audited%s",
                measured.recall(),
                measured.margin(),
                measured.searches().replace('_', ' '),
                measured.vector().isEmpty() ? "" : " of " + measured.vector(),
                measured.audits(),
                measured.capped() ? "; the target costs too much" : "");
    }

    private static String type(PayloadIndex declared) {
        PayloadIndex index = declared.explicitDefaults(List.of());
        return index.equals(PayloadIndex.of(index.type()))
                ? index.type().name().toLowerCase(Locale.ROOT)
                : SchemaCodec.encodeIndex(index).toString();
    }

    private static String row(CollectionInfo collection) {
        CollectionDefinition.Drop drop = collection.definition().drop();
        if (drop != null) {
            return String.format(
                    Locale.ROOT,
                    "%-24s dropped %s, kept until %s  %,d points, %,d bytes",
                    collection.name(),
                    drop.time().truncatedTo(ChronoUnit.SECONDS),
                    drop.keptUntil().truncatedTo(ChronoUnit.SECONDS),
                    collection.points(),
                    collection.bytes());
        }
        VectorColumn vector = collection.schema().denseDefault();
        if (vector == null) {
            return String.format(
                    Locale.ROOT,
                    "%-24s vectors %-25s  %,d points",
                    collection.name(),
                    collection.schema().columns().stream()
                            .map(VectorColumn::name)
                            .toList(),
                    collection.points());
        }
        return String.format(
                Locale.ROOT,
                "%-24s dimension %4d  %-9s %-7s  %,d points",
                collection.name(),
                collection.dimension(),
                collection.metric(),
                vector.spec().datatype(),
                collection.points());
    }
}
