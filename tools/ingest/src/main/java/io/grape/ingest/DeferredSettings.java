package io.grape.ingest;

import io.grape.client.CollectionClient;
import io.grape.model.PayloadPath;
import io.grape.model.json.Trees;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.SchemaChange;
import io.grape.model.schema.StrictMode;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.databind.node.ObjectNode;

/**
 * The settings that a new collection gets only once it is loaded: strict mode, which could reject the points, and expiry,
 * which would delete some meanwhile. Until then, the collection has a marker in its metadata. Thread-safe.
 *
 * @param json the settings; must not be modified
 */
record DeferredSettings(ObjectNode json) {
    private static final String EXPIRY_FIELD = "expiry_field";

    static DeferredSettings of(CollectionSchema schema) {
        ObjectNode json = Trees.object();
        StrictMode strict = StrictMode.of(schema);
        if (strict != null) {
            json.set(StrictMode.OPTION, strict.config());
        }
        PayloadPath expiryField = schema.expiryField();
        if (expiryField != null) {
            json.put(EXPIRY_FIELD, expiryField.toString());
        }
        return new DeferredSettings(json);
    }

    /** Returns the schema without its deferred settings, and with a marker. */
    static CollectionSchema omit(CollectionSchema schema, String markerName, ObjectNode marker) {
        ObjectNode metadata = schema.metadata().deepCopy();
        metadata.set(markerName, marker);
        ObjectNode options = schema.options().deepCopy();
        if (StrictMode.of(schema) != null) {
            options.remove(StrictMode.OPTION);
        }
        return schema.metadata(metadata).options(options).withoutExpiry();
    }

    boolean isEmpty() {
        return json.isEmpty();
    }

    /** Applies the settings and removes the marker, in one step. */
    void enable(CollectionClient collection, String markerName) {
        List<SchemaChange> changes = new ArrayList<>();
        if (json.get(StrictMode.OPTION) instanceof ObjectNode strict) {
            changes.add(new SchemaChange.SetOptions(new StrictMode(strict).toOptions()));
        }
        if (json.has(EXPIRY_FIELD)) {
            changes.add(new SchemaChange.SetExpiry(
                    PayloadPath.parse(json.path(EXPIRY_FIELD).asString(""))));
        }
        changes.add(new SchemaChange.SetMetadata(Trees.object().putNull(markerName)));
        collection.alter(changes);
    }
}
