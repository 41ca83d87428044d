package io.grape.model.rules;

import io.grape.model.Checks;
import io.grape.model.PayloadPath;
import io.grape.model.Payloads;
import io.grape.model.schema.AliasAction;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.Names;
import io.grape.model.schema.PayloadIndex;
import io.grape.model.schema.RecallTarget;
import io.grape.model.schema.SchemaChange;
import io.grape.model.schema.SchemaInvariants;
import io.grape.model.schema.VectorColumn;
import io.grape.model.schema.VectorSpec;

/** The rules for new schemas and for changes of the catalog. They include the {@link SchemaInvariants}. */
public final class SchemaRules {
    private SchemaRules() {}

    /** Checks the schema of a new collection. */
    public static CollectionSchema check(CollectionSchema schema) {
        schema.columns().forEach(SchemaRules::check);
        schema.indexes().values().forEach(SchemaRules::check);
        schema.indexes().keySet().forEach(ValueRules::check);
        RecallTarget.check(schema.options());
        return SchemaInvariants.check(schema);
    }

    /** Checks a named vector. */
    public static VectorColumn check(VectorColumn column) {
        check(column.spec());
        Names.checkVector(column.name());
        return column;
    }

    /** Checks the definition of a vector. */
    public static VectorSpec check(VectorSpec spec) {
        return SchemaInvariants.check(spec);
    }

    /** Checks the definition of an index. */
    public static PayloadIndex check(PayloadIndex index) {
        ValueRules.check(index.analysis());
        return SchemaInvariants.check(index);
    }

    /** Checks a change on its own. Only apply can check that it fits the schema. */
    public static SchemaChange check(SchemaChange change) {
        switch (change) {
            case SchemaChange.AddVector add -> check(new VectorColumn(0, add.name(), add.spec()));
            case SchemaChange.DropVector drop -> {}
            case SchemaChange.ConfigureVector configure -> Payloads.check(configure.options());
            case SchemaChange.CreateIndex create -> {
                check(create.index());
                ValueRules.check(create.path());
                SchemaInvariants.checkNested(create.path(), create.index());
            }
            case SchemaChange.DropIndex drop -> ValueRules.check(drop.path());
            case SchemaChange.SetExpiry(PayloadPath field) -> {
                if (field != null) {
                    ValueRules.check(field);
                }
            }
            case SchemaChange.SetDefaultEf set -> {}
            case SchemaChange.SetMetadata set -> Payloads.check(set.members());
            case SchemaChange.SetOptions set -> Payloads.check(RecallTarget.check(set.options()));
        }
        return change;
    }

    /** Checks the alias that an action creates. */
    public static AliasAction check(AliasAction action) {
        switch (action) {
            case AliasAction.Create create -> Names.checkCollection(create.alias());
            case AliasAction.Rename rename -> Names.checkCollection(rename.newAlias());
            case AliasAction.Delete delete -> {}
        }
        return action;
    }

    /** Returns the number of payload indexes of a schema, or throws if it has too many. */
    public static int checkIndexCount(int count) {
        Checks.range("number of payload indexes", count, 0, CollectionSchema.MAX_INDEXES);
        return count;
    }
}
