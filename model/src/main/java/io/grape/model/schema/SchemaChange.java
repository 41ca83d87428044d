package io.grape.model.schema;

import io.grape.model.ModelException;
import io.grape.model.PayloadPath;
import io.grape.model.Payloads;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/** A change to the schema of an existing collection. Repeating a change has no further effect. */
public sealed interface SchemaChange {
    /** Returns the changed schema, with the same version; throws {@link ModelException} if the change does not fit. */
    CollectionSchema applyTo(CollectionSchema schema);

    /** Adds a named vector, which existing points lack. */
    record AddVector(String name, VectorSpec spec) implements SchemaChange {
        public AddVector {
            Names.checkVector(name);
        }

        @Override
        public CollectionSchema applyTo(CollectionSchema schema) {
            // Plain searches merge hits by the metric that the client remembers, so that metric must never change.
            if (name.isEmpty()
                    && schema.findColumn(name) == null
                    && schema.columns().size() < schema.nextColumnId()) {
                throw ModelException.badRequest(
                        "the default vector cannot be added after a vector was dropped; give the new vector a name");
            }
            return schema.withVector(name, spec);
        }
    }
    /** Removes a named vector from the schema and from every point. */
    record DropVector(String name) implements SchemaChange {
        @Override
        public CollectionSchema applyTo(CollectionSchema schema) {
            return schema.withoutVector(name);
        }
    }
    /** Merges tuning options into a vector's definition and, if {@code idf} is present, sets its IDF weighting. */
    record ConfigureVector(String name, @Nullable Boolean idf, ObjectNode options) implements SchemaChange {
        public ConfigureVector {
            Payloads.check(options);
        }

        @Override
        public CollectionSchema applyTo(CollectionSchema schema) {
            VectorColumn old = schema.column(name);
            VectorSpec spec = old.spec().options(merge(old.spec().options(), options, true));
            VectorColumn changed = new VectorColumn(old.id(), name, idf == null ? spec : spec.idf(idf));
            return schema.withColumns(schema.columns().stream()
                    .map(column -> column.id() == old.id() ? changed : column)
                    .toList());
        }
    }
    /** Creates a payload index, replacing any other on the same path. */
    record CreateIndex(PayloadPath path, PayloadIndex index) implements SchemaChange {
        @Override
        public CollectionSchema applyTo(CollectionSchema schema) {
            return schema.withIndex(path.toString(), index);
        }
    }
    /** Drops a payload index. */
    record DropIndex(PayloadPath path) implements SchemaChange {
        @Override
        public CollectionSchema applyTo(CollectionSchema schema) {
            return schema.withoutIndex(path.toString());
        }
    }
    /** Sets the expiry field, or turns expiry off if it is null; see {@link CollectionSchema#withExpiry}. */
    record SetExpiry(@Nullable PayloadPath field) implements SchemaChange {
        @Override
        public CollectionSchema applyTo(CollectionSchema schema) {
            return field == null ? schema.withoutExpiry() : schema.withExpiry(field.toString());
        }
    }

    /** Sets the search breadth of queries that specify none; 0 leaves the choice to the server. */
    record SetDefaultEf(int ef) implements SchemaChange {
        @Override
        public CollectionSchema applyTo(CollectionSchema schema) {
            return schema.defaultEf(ef);
        }
    }
    /** Merges members into the collection's metadata. A null value removes its member. */
    record SetMetadata(ObjectNode members) implements SchemaChange {
        public SetMetadata {
            Payloads.check(members);
        }

        @Override
        public CollectionSchema applyTo(CollectionSchema schema) {
            return schema.metadata(merge(schema.metadata(), members, false));
        }
    }
    /** Merges options into the collection's, recursively. Each setting of {@link StrictMode} is replaced whole. */
    record SetOptions(ObjectNode options) implements SchemaChange {
        public SetOptions {
            Payloads.check(options);
        }

        @Override
        public CollectionSchema applyTo(CollectionSchema schema) {
            ObjectNode merged = merge(schema.options(), options, true);
            if (options.get(StrictMode.OPTION) instanceof ObjectNode patch
                    && schema.options().get(StrictMode.OPTION) instanceof ObjectNode old) {
                merged.set(StrictMode.OPTION, merge(old, patch, false));
            }
            return schema.options(merged);
        }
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
