package io.grape.store.query;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.codecs.FeatureVersion;
import io.grape.codecs.Principal;
import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.ActivateFeatureVersionEncoder;
import io.grape.codecs.sbe.CollectionsReplyDecoder;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.ListCollectionsEncoder;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.model.json.Trees;
import io.grape.model.log.LogDecoder;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.Datatype;
import io.grape.model.schema.Metric;
import io.grape.model.schema.StrictMode;
import io.grape.model.schema.VectorSpec;
import io.grape.raft.pipeline.GroupStatus;
import io.grape.store.group.HostedGroup;
import io.grape.store.group.HostedGroups;
import io.grape.store.request.Requests;
import io.grape.store.request.ResponseSender;
import io.grape.store.testing.StateMachineFixture;
import io.grape.store.trace.RequestTrace;
import io.grape.store.trace.RequestTracer;
import java.nio.file.Path;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ListCollectionsHandlerTest {
    private static final int SCHEMA_VERSION_OF_0_2 = 4;

    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();

    @Test
    void oldClientCanDecodeAListingWithNewSettings(@TempDir Path directory) {
        CollectionSchema schema = CollectionSchema.empty()
                .withVector("v", VectorSpec.dense(2, Metric.DOT).datatype(Datatype.TURBO4))
                .withExpiry("until")
                .options(StrictMode.enabled(true).toOptions());
        try (var replica = new StateMachineFixture(directory, 4)) {
            var activate = new ActivateFeatureVersionEncoder().wrapAndApplyHeader(buffer, 0, header);
            replica.apply(
                    buffer, activate.featureVersion(FeatureVersion.RELEASE_0_3).limit());
            replica.apply(new Requests().create(1, 1, "c", schema));
            var group = new HostedGroup(HostedGroups.METADATA, replica.machine, replica::index, new GroupStatus());

            // The log's decoder keeps the rules of release 0.2.0.
            CollectionSchema old =
                    LogDecoder.schema(list(group, "", SCHEMA_VERSION_OF_0_2), FeatureVersion.MAINTENANCE);
            assertThat(old.column("v").spec().datatype()).isEqualTo(Datatype.FLOAT16);
            assertThat(list(group, "c", SCHEMA_VERSION_OF_0_2)).contains("float16", StrictMode.OPTION);
            assertThat(list(group, "", MessageHeaderEncoder.SCHEMA_VERSION)).contains("turbo4", StrictMode.OPTION);
        }
    }

    private String list(HostedGroup group, String name, int schemaVersion) {
        int length = new ListCollectionsEncoder()
                .wrapAndApplyHeader(buffer, 0, header)
                .name(name)
                .limit();
        header.version(schemaVersion);
        RequestView request = new RequestView();
        assertThat(request.tryWrap(buffer, 0, length)).isTrue();
        Node node = new Node();
        assertThat(new ListCollectionsHandler(node).execute(request, group, node))
                .isEqualTo(ErrorCode.OK);
        return node.schema;
    }

    /** Keeps the first schema of the reply. */
    private static final class Node implements ResponseSender, ReadMeter {
        private String schema = "";

        @Override
        public void send(long sessionId, MutableDirectBuffer message, int length) {
            var reply = new CollectionsReplyDecoder().wrapAndApplyHeader(message, 0, new MessageHeaderDecoder());
            var first = reply.collections().next();
            byte[] definition = new byte[first.definitionLength()];
            first.getDefinition(definition, 0, definition.length);
            schema = Trees.fromJson(definition).path("schema").toString();
        }

        @Override
        public void written(long sessionId, long correlationId, long entryIndex, int changed, boolean duplicate) {}

        @Override
        public void rejected(long sessionId, long correlationId, ErrorCode code) {
            throw new AssertionError(code);
        }

        @Override
        public void rejected(long sessionId, long correlationId, ErrorCode code, int leaderNodeId, String text) {
            throw new AssertionError(text);
        }

        @Override
        public Principal principal(long sessionId) {
            return Principal.ANONYMOUS;
        }

        @Override
        public void charge(long bytes) {}

        @Override
        public RequestTrace trace() {
            return new RequestTrace(RequestTracer.untimed());
        }
    }
}
