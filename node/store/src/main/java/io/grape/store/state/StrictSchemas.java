package io.grape.store.state;

import io.grape.model.PayloadPath;
import io.grape.model.json.Input;
import io.grape.model.json.StrictModeCodec;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.SchemaChange;
import io.grape.model.schema.StrictMode;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import tools.jackson.databind.node.ObjectNode;

/** Checks catalog changes that set or are subject to strict mode, before the log. Stateless. */
final class StrictSchemas {
    private StrictSchemas() {}

    /** Checks the settings among a collection's new options. Nothing validates them later. */
    static void checkOptions(ObjectNode options) {
        Input settings = Input.of(options).get(StrictMode.OPTION);
        if (settings.isPresent()) {
            var _ = StrictModeCodec.decode(settings);
        }
    }

    /** Rejects a change of a setting that this node would not enforce. Only the schema of an old backup may have one. */
    static void checkKnown(SchemaChange change) {
        if (change instanceof SchemaChange.SetOptions set && set.options().hasNonNull(StrictMode.OPTION)) {
            Input settings = Input.stored(set.options()).get(StrictMode.OPTION);
            var _ = StrictModeCodec.decode(settings);
            settings.rejectIgnored();
        }
    }

    /** Replacing an index is always allowed, so the retry of an applied change passes. */
    static void checkIndexCount(List<SchemaChange> changes, CollectionSchema schema) {
        StrictMode mode = StrictMode.of(schema);
        if (mode == null) {
            return;
        }
        Set<PayloadPath> paths = new HashSet<>(schema.indexes().keySet());
        for (SchemaChange change : changes) {
            if (change instanceof SchemaChange.DropIndex drop) {
                paths.remove(drop.path());
            } else if (change instanceof SchemaChange.CreateIndex create && paths.add(create.path())) {
                mode.check(StrictMode.Limit.MAX_PAYLOAD_INDEX_COUNT, "the new number of payload indexes", paths.size());
            }
        }
    }
}
