package io.grape.codecs;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.codecs.Operation.Kind;
import io.grape.codecs.Operation.Merge;
import io.grape.codecs.Operation.Routing;
import io.grape.codecs.schema.Schema;
import io.grape.codecs.schema.Schema.Field;
import io.grape.codecs.schema.Schema.Message;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks the descriptors against the schema, including the conventions that generic request handling relies on. */
class OperationTest {
    private static final Schema SCHEMA = Schema.load();

    @Test
    void everyRequestMessageHasExactlyOneDescriptor() {
        List<String> requests = SCHEMA.messages().stream()
                .filter(message -> fieldNames(message).contains("correlationId"))
                .map(Message::name)
                .filter(name -> !name.endsWith("Reply") && !name.startsWith("Session") && !name.equals("Fragment"))
                .toList();

        assertThat(Arrays.stream(Operation.values())
                        .map(operation -> message(operation.templateId()).name()))
                .containsExactlyInAnyOrderElementsOf(requests);
    }

    @ParameterizedTest
    @EnumSource
    void messagesHaveTheFieldsThatTheDescriptorImplies(Operation operation) {
        Message request = message(operation.templateId());
        List<String> fields = fieldNames(request);

        assertThat(Operation.of(request.id())).isSameAs(operation);
        assertThat(fields).startsWith("sessionId", "correlationId");
        assertThat(fieldNames(message(operation.replyTemplateId()))).startsWith("sessionId", "correlationId");
        assertThat(fields.contains("minPosition")).isEqualTo(fields.contains("consistency"));
        assertThat(operation.offsetOf(RequestField.GROUP_ID) == Operation.NO_FIELD)
                .isEqualTo(operation.routing() == Routing.METADATA);
        if (operation.kind() == Kind.WRITE) {
            assertThat(fields)
                    .startsWith("sessionId", "correlationId", "clientId", "sequence", "acknowledgedThrough")
                    .contains("knownIndex");
        }
        if (operation.routing().isSharded()) {
            assertThat(fields).contains("collectionId", operation.kind() == Kind.WRITE ? "tableEpoch" : "consistency");
        }
        if (operation.routing() == Routing.BY_POINT) {
            Message points = request.groups().getFirst();
            assertThat(points.fields().getFirst().type()).isEqualTo("pointId");
            assertThat(points.groups()).isEmpty();
            assertThat(points.data()).isEmpty();
            assertThat(operation.merge()).isNotEqualTo(Merge.NONE);
        }
    }

    @ParameterizedTest
    @EnumSource
    void commonFieldHasTheSameTypeInEveryRequest(RequestField common) {
        assertThat(Arrays.stream(Operation.values())
                        .flatMap(operation -> message(operation.templateId()).fields().stream())
                        .filter(field -> field.name().equals(common.schemaName()))
                        .map(Field::type)
                        .distinct())
                .hasSize(1);
    }

    @ParameterizedTest
    @EnumSource
    void writesRequireMoreThanTheReadRole(Operation operation) {
        assertThat(Role.ADMIN.allows(operation.templateId())).isTrue();
        if (operation.kind() == Kind.WRITE) {
            assertThat(Role.READ.allows(operation.templateId())).isFalse();
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"UPSERT", "DELETE", "GET"})
    void listedPointsHaveTheLayoutThatRequestViewReads(Operation operation) {
        Message message = message(operation.templateId());

        assertThat(message.groups()).hasSize(1);
        assertThat(layout(message.groups().getFirst()))
                .startsWith(operation.kind() == Kind.WRITE ? "id:pointId expectedVersion:int64" : "id:pointId");
        assertThat(message.data().getFirst().name()).isEqualTo("shardKey");
    }

    private static String layout(Message block) {
        return block.fields().stream()
                .map(field -> field.name() + ":" + field.type() + " ")
                .collect(Collectors.joining());
    }

    private static Message message(int templateId) {
        return SCHEMA.messages().stream()
                .filter(message -> message.id() == templateId)
                .findFirst()
                .orElseThrow();
    }

    private static List<String> fieldNames(Message message) {
        return message.fields().stream().map(Field::name).toList();
    }

    @Test
    void joinAndBackupRolesEachAddOneOperation() {
        assertThat(Operation.values())
                .filteredOn(operation -> Role.JOIN.allows(operation.templateId()))
                .containsExactlyInAnyOrder(
                        Operation.JOIN_CLUSTER, Operation.ROUTE_QUERY, Operation.LIST_COLLECTIONS, Operation.STATUS);
        assertThat(Operation.values())
                .filteredOn(operation ->
                        Role.BACKUP.allows(operation.templateId()) != Role.READ.allows(operation.templateId()))
                .containsExactly(Operation.RECORD_BACKUP);
    }
}
