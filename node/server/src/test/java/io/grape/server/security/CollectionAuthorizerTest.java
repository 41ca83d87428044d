package io.grape.server.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.codecs.Operation;
import io.grape.codecs.RequestField;
import io.grape.codecs.RequestView;
import io.grape.codecs.Role;
import io.grape.codecs.sbe.EntryType;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.common.security.Principal;
import io.grape.model.schema.CollectionDefinition;
import io.grape.model.schema.CollectionSchema;
import io.grape.raft.pipeline.GroupStatus;
import io.grape.server.session.TestSessions;
import io.grape.store.apply.DataStateMachine;
import io.grape.store.catalog.CatalogEntry;
import io.grape.store.group.HostedGroup;
import io.grape.store.group.HostedGroups;
import io.grape.store.testing.EmptyStore;
import io.grape.store.testing.TestMachines;
import java.util.List;
import java.util.stream.Stream;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class CollectionAuthorizerTest {
    private static final Principal TENANT = new Principal("tenant", Role.ADMIN, List.of("mine"));

    private final DataStateMachine state =
            TestMachines.data((_, _) -> new EmptyStore(), TestSessions.replies(1), 10, 10);

    @BeforeEach
    void createCollections() {
        var buffer = new ExpandableArrayBuffer();
        int length = new CatalogEntry(
                        1,
                        3,
                        List.of(
                                new CollectionDefinition(1, "mine", List.of(), CollectionSchema.empty(), 1),
                                new CollectionDefinition(2, "theirs", List.of(), CollectionSchema.empty(), 1)))
                .encode(buffer);
        state.apply(1, EntryType.COMMAND.value(), buffer, 0, length);
    }

    @Test
    void onlyFilteredOperationsAreAllowedWithoutACollectionInScope() {
        for (int collectionId : new int[] {2, 3}) {
            assertThat(allowed(collectionId, 1))
                    .containsExactlyInAnyOrder(
                            Operation.ROUTE_QUERY,
                            Operation.LIST_COLLECTIONS,
                            Operation.READ_CHANGES,
                            Operation.CHANGE_PIN,
                            Operation.MARK_TIME);
        }
        assertThat(allowed(2, HostedGroups.METADATA)).doesNotContain(Operation.READ_CHANGES);
        assertThat(allowed(1, 1))
                .containsAll(Stream.of(Operation.values())
                        .filter(operation -> operation.routing().isSharded())
                        .toList());
    }

    @Test
    void everyAdministrativeChangeIsAudited() {
        // An empty rebalance request asks for the status.
        assertThat(Operation.values())
                .filteredOn(operation -> operation.role() == Role.ADMIN
                        && AdminAction.of(request(operation, 1), state.catalog()) == null)
                .containsExactlyInAnyOrder(Operation.PLACEMENT_QUERY, Operation.REBALANCE);
    }

    private List<Operation> allowed(int collectionId, int groupId) {
        var group = new HostedGroup(groupId, state, () -> 1, new GroupStatus());
        return Stream.of(Operation.values())
                .filter(operation ->
                        CollectionAuthorizer.authorize(TENANT, request(operation, collectionId), group) == ErrorCode.OK)
                .toList();
    }

    /** Returns a request whose other fields are zero or empty. */
    private static RequestView request(Operation operation, int collectionId) {
        var frame = new UnsafeBuffer(new byte[256]);
        new MessageHeaderEncoder()
                .wrap(frame, 0)
                .templateId(operation.templateId())
                .blockLength(128)
                .version(MessageHeaderEncoder.SCHEMA_VERSION);
        if (operation.offsetOf(RequestField.COLLECTION_ID) != Operation.NO_FIELD) {
            frame.putInt(operation.offsetOf(RequestField.COLLECTION_ID), collectionId);
        }
        var request = new RequestView();
        request.tryWrap(frame, 0, frame.capacity());
        return request;
    }
}
