package io.grape.model.rules;

import io.grape.model.Checks;
import io.grape.model.ModelException;
import io.grape.model.Payloads;
import io.grape.model.Point;
import io.grape.model.filter.Filter;
import io.grape.model.key.ShardKeySelector;
import io.grape.model.update.Selector;
import io.grape.model.update.Update;
import io.grape.model.update.Updates;

/** The rules for write operations that do not depend on a schema. */
public final class UpdateRules {
    private UpdateRules() {}

    /** Checks an operation and every value in it. */
    public static Update check(Update update) {
        switch (update) {
            case Update.Upsert upsert -> {
                upsert.points().forEach(ValueRules::check);
                FilterRules.check(upsert.condition());
            }
            case Update.UpdateVectors vectors -> {
                vectors.points().forEach(UpdateRules::checkOnlyVectors);
                FilterRules.check(vectors.condition());
            }
            case Update.Selecting selecting -> checkSelecting(selecting);
            case Update.Keyed keyed -> checkKeyed(keyed);
            case Update.IfVersion guarded -> checkGuarded(guarded);
            case Update.KeyChange change -> {}
        }
        return update;
    }

    private static void checkSelecting(Update.Selecting update) {
        switch (update.selector()) {
            case Selector.Ids ids -> {}
            case Selector.Where where -> FilterRules.check(where.filter());
        }
        switch (update) {
            case Update.Delete delete -> {}
            case Update.ClearPayload clear -> {}
            case Update.SetPayload set -> {
                if (set.key() != null) {
                    ValueRules.check(set.key());
                }
                Payloads.check(set.payload());
            }
            case Update.OverwritePayload overwrite -> Payloads.check(overwrite.payload());
            case Update.DeletePayload delete -> {
                delete.keys().forEach(ValueRules::check);
                Checks.range("number of payload keys", delete.keys().size(), 0, Filter.MAX_CONDITIONS);
            }
            case Update.DeleteVectors delete -> Checks.notEmpty("list of vector names", delete.names());
            case Update.Increment increment -> {
                ValueRules.check(increment.key());
                Checks.finite("increment", increment.delta());
            }
            case Update.Append append -> {
                ValueRules.check(append.key());
                Checks.notEmpty("list of values to append", append.values()).forEach(Payloads::check);
            }
        }
    }

    private static void checkOnlyVectors(Point point) {
        ValueRules.check(point);
        if (point.vectors().isEmpty() || !point.payload().isEmpty()) {
            throw ModelException.invalid(
                    "point " + point.id() + " of a vector update must have at least one vector and no payload");
        }
    }

    private static void checkKeyed(Update.Keyed keyed) {
        check(keyed.update());
        ValueRules.check(keyed.selector());
        if (Updates.shardKeys(keyed.update()) != null) {
            throw ModelException.badRequest("the operation already has a shard key; give all keys in one selector");
        }
        if (keyed.selector() instanceof ShardKeySelector.Keys listed
                && listed.keys().isEmpty()) {
            throw ModelException.badRequest("the list of shard keys is empty; a write needs at least one");
        }
    }

    private static void checkGuarded(Update.IfVersion guarded) {
        check(guarded.update());
        Checks.range("expected version", guarded.version(), 0, Long.MAX_VALUE);
        if (Updates.unkeyed(guarded.update()) instanceof Update.IfVersion inner) {
            throw ModelException.badRequest("the operation already expects version " + inner.version());
        }
        int ids = Updates.ids(guarded.update()).size();
        if (ids != 1) {
            throw ModelException.badRequest(
                    "a version condition needs an operation on exactly one point id, but this one names " + ids
                            + "; use one operation per point");
        }
    }
}
