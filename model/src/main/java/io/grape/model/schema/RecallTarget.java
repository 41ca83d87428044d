package io.grape.model.schema;

import io.grape.model.ModelException;
import io.grape.model.Payloads;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The mean recall to which a collection's searches are calibrated, unless they or the collection set an {@code ef}. */
public final class RecallTarget {
    /** The member of the collection's options. */
    public static final String OPTION = "recall_target";

    /** The target of a collection that sets none. */
    public static final double DEFAULT = 0.99;

    private static final double MIN = 0.5;

    /** A higher target would take too many audits to prove. */
    private static final double MAX = 0.999;

    private RecallTarget() {}

    /** Returns the target of a collection. Does not allocate. */
    public static double of(CollectionSchema schema) {
        JsonNode target = schema.options().path(OPTION);
        return target.isNumber() ? target.doubleValue() : DEFAULT;
    }

    /** Returns the change that sets a target; throws {@link ModelException} if it is not from 0.5 to 0.999. */
    public static SchemaChange change(double target) {
        return new SchemaChange.SetOptions(check(Payloads.empty().put(OPTION, target)));
    }

    /** Returns the options of a collection, or throws {@link ModelException} if they have an invalid target. */
    public static ObjectNode check(ObjectNode options) {
        JsonNode target = options.path(OPTION);
        if (options.hasNonNull(OPTION)
                && !(target.isNumber() && target.asDouble(0) >= MIN && target.asDouble(0) <= MAX)) {
            throw ModelException.invalid(
                    "%s is %.40s, but must be a number from %s to %s; for a recall of 1, search with exact"
                            .formatted(OPTION, target, MIN, MAX));
        }
        return options;
    }
}
