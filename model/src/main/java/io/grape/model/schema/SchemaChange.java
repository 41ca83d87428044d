package io.grape.model.schema;

import io.grape.model.ModelException;
import io.grape.model.PayloadPath;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/** A change to the schema of an existing collection. Repeating a change has no further effect. */
public sealed interface SchemaChange {
    /** Returns the changed schema, with the same version; throws {@link ModelException} if the change does not fit. */
    default CollectionSchema applyTo(CollectionSchema schema) {
        return SchemaInvariants.check(
                switch (this) {
                    case AddVector add -> addVector(schema, add);
                    case DropVector drop -> schema.withoutVector(drop.name());
                    case ConfigureVector configure -> configureVector(schema, configure);
                    case CreateIndex create -> schema.withIndex(create.path().toString(), create.index());
                    case DropIndex drop -> schema.withoutIndex(drop.path().toString());
                    case SetExpiry(PayloadPath field) ->
                        field == null ? schema.withoutExpiry() : schema.withExpiry(field.toString());
                    case SetDefaultEf set -> schema.defaultEf(set.ef());
                    case SetMetadata set -> schema.metadata(merge(schema.metadata(), set.members(), false));
                    case SetOptions set -> schema.options(mergeOptions(schema.options(), set.options()));
                });
    }

    /** Adds a named vector, which existing points lack. */
    record AddVector(String name, VectorSpec spec) implements SchemaChange {}

    /** Removes a named vector from the schema and from every point. */
    record DropVector(String name) implements SchemaChange {}

    /** Merges tuning options into a vector's definition and, if {@code idf} is present, sets its IDF weighting. */
    record ConfigureVector(String name, @Nullable Boolean idf, ObjectNode options) implements SchemaChange {}

    /** Creates a payload index, replacing any other on the same path. */
    record CreateIndex(PayloadPath path, PayloadIndex index) implements SchemaChange {}

    /** Drops a payload index. */
    record DropIndex(PayloadPath path) implements SchemaChange {}

    /** Sets the expiry field, or turns expiry off if it is null; see {@link CollectionSchema#withExpiry}. */
    record SetExpiry(@Nullable PayloadPath field) implements SchemaChange {}

    /** Sets the search breadth of queries that specify none; 0 leaves the choice to the server. */
    record SetDefaultEf(int ef) implements SchemaChange {}

    /** Merges members into the collection's metadata. A null value removes its member. */
    record SetMetadata(ObjectNode members) implements SchemaChange {}

    /** Merges options into the collection's, recursively. Each setting of {@link StrictMode} is replaced whole. */
    record SetOptions(ObjectNode options) implements SchemaChange {}

    private static CollectionSchema addVector(CollectionSchema schema, AddVector add) {
        // Plain searches merge hits by the metric that the client remembers, so that metric must never change.
        if (add.name().isEmpty()
                && schema.findColumn(add.name()) == null
                && schema.columns().size() < schema.nextColumnId()) {
            throw ModelException.badRequest(
                    "the default vector cannot be added after a vector was dropped; give the new vector a name");
        }
        return schema.withVector(add.name(), add.spec());
    }

    private static CollectionSchema configureVector(CollectionSchema schema, ConfigureVector configure) {
        VectorColumn old = schema.column(configure.name());
        VectorSpec spec =
                SchemaInvariants.check(old.spec().options(merge(old.spec().options(), configure.options(), true)));
        Boolean idf = configure.idf();
        VectorColumn changed = new VectorColumn(old.id(), old.name(), idf == null ? spec : spec.idf(idf));
        return schema.withColumns(schema.columns().stream()
                .map(column -> column.id() == old.id() ? changed : column)
                .toList());
    }

    private static ObjectNode mergeOptions(ObjectNode base, ObjectNode patch) {
        ObjectNode merged = merge(base, patch, true);
        if (patch.get(StrictMode.OPTION) instanceof ObjectNode settings
                && base.get(StrictMode.OPTION) instanceof ObjectNode old) {
            merged.set(StrictMode.OPTION, merge(old, settings, false));
        }
        return merged;
    }

    private static ObjectNode merge(ObjectNode base, ObjectNode patch, boolean recursive) {
        ObjectNode merged = base.deepCopy();
        patch.forEachEntry((name, value) -> {
            // The members of quantization_config are alternatives, so a merge could select two of them.
            boolean descend = recursive && !name.equals("quantization_config");
            if (value.isNull()) {
                merged.remove(name);
            } else if (descend && value instanceof ObjectNode inner && base.get(name) instanceof ObjectNode old) {
                merged.set(name, merge(old, inner, true));
            } else {
                merged.set(name, value);
            }
        });
        return merged;
    }
}
