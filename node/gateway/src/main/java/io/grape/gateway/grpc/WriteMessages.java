package io.grape.gateway.grpc;

import com.google.protobuf.Descriptors.FieldDescriptor;
import io.grape.model.Checks;
import io.grape.model.ModelException;
import java.util.List;

/**
 * Rejects the unset parts of a write that {@link RequestTrees} would drop, or replace with a default that changes more
 * data.
 */
final class WriteMessages {
    private WriteMessages() {}

    /** Throws {@link ModelException} if the message, or one within it, is incomplete. */
    static void check(RequestMessage message) {
        switch (message.type().getName()) {
            case "PointStruct", "PointVectors", "PointsIdsList", "Value" -> {
                return; // These are large and select nothing.
            }
            case "Condition" ->
                require(
                        !message.isEmpty(),
                        "a Condition of the write has no variant set; set one, or remove the condition");
            case "DatetimeRange" ->
                require(
                        !message.isEmpty(),
                        "a datetime_range of the write has no bounds; give at least one of gt, gte, lt and lte");
            case "DeleteVectorNameRequest" ->
                require(
                        !message.get("vector_name").equals(""),
                        "vector_name is not set; name the vector, or drop the default one with 'grape collection alter'");
            case "SetPayloadPoints", "SetPayload" -> checkMergedValues(message, "payload");
            case "UpdateCollection" -> checkMergedValues(message, "metadata");
            default -> {}
        }
        for (FieldDescriptor field : message.fields()) {
            if (message.has(field) && field.getType() == FieldDescriptor.Type.MESSAGE) {
                List<Object> children = field.isRepeated() ? message.list(field) : List.of(message.get(field));
                children.forEach(child -> check((RequestMessage) child));
            }
        }
    }

    /** An unset value would become null, which removes the member in a merge. */
    private static void checkMergedValues(RequestMessage message, String map) {
        for (Object element : message.list(message.field(map))) {
            RequestMessage entry = (RequestMessage) element;
            if (((RequestMessage) entry.get("value")).isEmpty()) {
                throw ModelException.malformed(map + " member " + Checks.quote((String) entry.get("key"))
                        + " has no value set; set one, or null_value for null");
            }
        }
    }

    private static void require(boolean condition, String problem) {
        if (!condition) {
            throw ModelException.malformed(problem);
        }
    }
}
