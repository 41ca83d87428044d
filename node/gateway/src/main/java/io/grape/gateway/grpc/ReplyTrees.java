package io.grape.gateway.grpc;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.grape.model.json.Trees;
import io.qdrant.client.grpc.JsonWithInt.Value;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Converts a REST result to the equivalent message; for collection and cluster descriptions.
 *
 * <p>A member that does not fit its field is left out, because tuning options are stored as REST clients sent them. Messages are
 * built without the check for required fields, which is slow for dynamic ones and finds none in this schema.
 */
final class ReplyTrees {
    private ReplyTrees() {}

    /** Sets the fields of {@code builder} from {@code tree} and returns the builder. */
    static <B extends Message.Builder> B merge(JsonNode tree, B builder) {
        Descriptor type = builder.getDescriptorForType();
        Descriptor served = QdrantSchema.served(type);
        if (!served.equals(type)) {
            // A generated class keeps the fields that it lacks as unknown ones, which have the same encoding.
            try {
                builder.mergeFrom(merge(tree, DynamicMessage.newBuilder(served))
                        .buildPartial()
                        .toByteString());
            } catch (InvalidProtocolBufferException ex) {
                throw new IllegalStateException(ex);
            }
            return builder;
        }
        JsonNode tagged = tag(type, tree);
        for (FieldDescriptor field : type.getFields()) {
            RestNames.Member member = RestNames.member(field);
            boolean bare = member.untagged() && !type.getName().equals("VectorsConfig");
            set(builder, field, bare ? tree : tagged.path(member.name()));
        }
        return builder;
    }

    /** Names the variant of the unions that REST distinguishes by content. */
    private static JsonNode tag(Descriptor type, JsonNode tree) {
        return switch (type.getName()) {
            case "VectorsConfig" -> Trees.object(tree.path("size").isNumber() ? "params" : "params_map", tree);
            case "PayloadIndexParams" -> Trees.object(tree.path("type").asString() + "_index_params", tree);
            // Protobuf has no way to omit the tokenizer.
            case "TextIndexParams" -> Trees.object().put("tokenizer", "word").setAll((ObjectNode) tree);
            case "StemmingAlgorithm" -> Trees.object(tree.path("type").asString(), tree);
            case "PrefetchResult" ->
                tree.path("score").isNull()
                        ? Trees.object("unscored", Trees.object()).setAll((ObjectNode) tree)
                        : tree;
            case "OptimizerStatus" -> Trees.object().put("ok", tree.isString()).set("error", tree.path("error"));
            default -> tree;
        };
    }

    private static void set(Message.Builder builder, FieldDescriptor field, JsonNode node) {
        if (field.isMapField()) {
            node.forEachEntry((key, value) -> builder.addRepeatedField(
                    field,
                    merge(Trees.object("value", value).put("key", key), builder.newBuilderForField(field))
                            .buildPartial()));
        } else if (field.isRepeated()) {
            // A null element keeps its position as an empty message.
            node.forEach(element -> value(builder, field, element.isNull() ? Trees.object() : element)
                    .ifPresent(value -> builder.addRepeatedField(field, value)));
        } else if (!node.isMissingNode()) {
            value(builder, field, node).ifPresent(value -> builder.setField(field, value));
        }
    }

    private static Optional<?> value(Message.Builder parent, FieldDescriptor field, JsonNode node) {
        Optional<JsonNode> value = Optional.of(node);
        Optional<Number> number = value.filter(JsonNode::isNumber).map(JsonNode::numberValue);
        return switch (field.getJavaType()) {
            case INT -> number.map(Number::intValue);
            case LONG -> number.map(Number::longValue);
            case FLOAT -> number.map(Number::floatValue);
            case DOUBLE -> number.map(Number::doubleValue);
            case BOOLEAN -> value.filter(JsonNode::isBoolean).map(JsonNode::booleanValue);
            case STRING -> value.filter(JsonNode::isString).map(JsonNode::stringValue);
            case ENUM ->
                field.getEnumType().getValues().stream()
                        .filter(constant -> RestNames.constant(constant).equals(node))
                        .findAny();
            case MESSAGE ->
                field.getMessageType().equals(Value.getDescriptor())
                        ? value.map(Values::fromJson)
                        : value.filter(ReplyTrees::isEnabled)
                                .map(tree -> merge(tree, parent.newBuilderForField(field))
                                        .buildPartial());
            case BYTE_STRING -> throw new IllegalArgumentException(field + " has no JSON form");
        };
    }

    /** Protobuf expresses a disabled feature by omitting its message. */
    private static boolean isEnabled(JsonNode node) {
        return !node.isNull() && !node.equals(Trees.scalar(false)) && !node.equals(Trees.scalar("Disabled"));
    }
}
