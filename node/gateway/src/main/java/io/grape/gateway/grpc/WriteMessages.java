package io.grape.gateway.grpc;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.grape.model.Checks;
import io.grape.model.ModelException;
import java.util.List;

/**
 * Rejects the unset parts of a write that {@link RequestTrees} would drop, or replace with a default that changes more
 * data. Messages are recognized by name, because those within Grape's own requests are dynamic.
 */
final class WriteMessages {
    private WriteMessages() {}

    /** Throws {@link ModelException} if the message, or one within it, is incomplete. */
    static void check(Message message) {
        switch (message.getDescriptorForType().getName()) {
            case "PointStruct", "PointVectors", "PointsIdsList", "Value" -> {
                return; // These are large and select nothing.
            }
            case "Condition" ->
                require(
                        message.getSerializedSize() > 0,
                        "a Condition of the write has no variant set; set one, or remove the condition");
            case "DatetimeRange" ->
                require(
                        message.getSerializedSize() > 0,
                        "a datetime_range of the write has no bounds; give at least one of gt, gte, lt and lte");
            case "DeleteVectorNameRequest" ->
                require(
                        !field(message, "vector_name").equals(""),
                        "vector_name is not set; name the vector, or drop the default one with 'grape collection alter'");
            case "SetPayloadPoints", "SetPayload" -> checkMergedValues(message, "payload");
            case "UpdateCollection" -> checkMergedValues(message, "metadata");
            default -> {}
        }
        message.getAllFields().forEach((field, value) -> {
            if (field.getType() == FieldDescriptor.Type.MESSAGE) {
                List<?> children = field.isRepeated() ? (List<?>) value : List.of(value);
                children.forEach(child -> check((Message) child));
            }
        });
    }

    /** An unset value would become null, which removes the member in a merge. */
    private static void checkMergedValues(Message message, String map) {
        for (Object element : (List<?>) field(message, map)) {
            Message entry = (Message) element;
            if (((Message) field(entry, "value")).getSerializedSize() == 0) {
                throw ModelException.malformed(map + " member " + Checks.quote((String) field(entry, "key"))
                        + " has no value set; set one, or null_value for null");
            }
        }
    }

    private static Object field(Message message, String name) {
        return message.getField(message.getDescriptorForType().findFieldByName(name));
    }

    private static void require(boolean condition, String problem) {
        if (!condition) {
            throw ModelException.malformed(problem);
        }
    }
}
