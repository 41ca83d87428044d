package io.grape.model.update;

import io.grape.model.Checks;
import io.grape.model.Datetimes;
import io.grape.model.ModelException;
import io.grape.model.PayloadPath;
import io.grape.model.Payloads;
import io.grape.model.Point;
import io.grape.model.schema.CollectionSchema;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.DoubleNode;

/**
 * Rejects a value of the expiry field that would never expire, or at another time than its writer meant.
 *
 * <p>The client and the leader check new writes. Stored values are never checked, so they keep their meaning. Thread-safe.
 */
public final class WriteExpiry {
    private static final int MAX_SHOWN_CHARACTERS = 60;

    private WriteExpiry() {}

    /**
     * Checks the values that an operation puts into the expiry field of a schema.
     *
     * @throws ModelException with {@code BAD_REQUEST}
     */
    public static void check(Update update, CollectionSchema schema) {
        PayloadPath field = schema.expiryField();
        if (field == null) {
            return;
        }
        switch (Updates.unwrapped(update)) {
            case Update.Upsert upsert -> upsert.points().forEach(point -> check(point, field));
            case Update.OverwritePayload overwrite -> check(overwrite.payload(), field);
            case Update.SetPayload set when set.key() != null -> checkAt(set.key(), set.payload(), field);
            case Update.SetPayload set -> check(set.payload(), field);
            case Update.Increment add ->
                checkAt(add.key(), DoubleNode.valueOf(add.delta().doubleValue()), field);
            case Update.Append append ->
                checkAt(append.key(), Payloads.empty().arrayNode().addAll(append.values()), field);
            default -> {}
        }
    }

    private static void check(Point point, PayloadPath field) {
        try {
            check(point.payload(), field);
        } catch (ModelException invalid) {
            throw ModelException.badRequest("point " + point.id() + ": " + invalid.getMessage());
        }
    }

    /** Checks a whole payload. */
    public static void check(JsonNode payload, PayloadPath field) {
        field.values(payload).forEach(value -> checkValue(value, field));
    }

    /** Checks a value that is written at a path, by putting it into a payload that has nothing else. */
    private static void checkAt(PayloadPath path, JsonNode value, PayloadPath field) {
        JsonNode payload = value;
        List<PayloadPath.Step> lookup = new ArrayList<>(field.steps());
        for (int i = path.steps().size() - 1; i >= 0; i--) {
            PayloadPath.Step step = path.steps().get(i);
            payload = step instanceof PayloadPath.Key key
                    ? Payloads.empty().set(key.name(), payload)
                    : Payloads.empty().arrayNode().add(payload);
            if (i < lookup.size() && lookup.get(i) instanceof PayloadPath.Index chosen) {
                if (step instanceof PayloadPath.Index && !step.equals(chosen)) {
                    return;
                }
                lookup.set(i, new PayloadPath.Each());
            }
        }
        new PayloadPath(lookup).values(payload).forEach(found -> checkValue(found, field));
    }

    private static void checkValue(JsonNode value, PayloadPath field) {
        for (JsonNode element : value.isArray() ? value : List.of(value)) {
            String problem = null;
            if (element.isString() && Datetimes.tryParse(element.stringValue()) != null) {
                problem = Datetimes.lacksZone(element.stringValue()) ? "has a time of day but no zone" : null;
            } else if (!element.isNull()) {
                problem = element.isNumber() ? "is a number, not a datetime" : "is not a datetime";
            }
            if (problem != null) {
                String shown = Checks.abbreviate(element.toString(), MAX_SHOWN_CHARACTERS);
                throw ModelException.badRequest(
                        "the value " + shown + " of the expiry field " + Checks.quote(field.toString()) + " " + problem
                                + "; write RFC 3339, as in \"2027-05-17T09:30:00Z\", or null for a point that never expires");
            }
        }
    }
}
