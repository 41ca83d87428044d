package io.grape.integrations;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.DescriptorProtos.FileDescriptorSet;
import com.google.protobuf.Timestamp;
import io.qdrant.client.grpc.Points;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compiles the gateway's descriptor sets with {@code protoc}. {@code -Dgrape.docs.write=true} updates them. */
class GrapeProtoTest {
    private static final Path RESOURCES = Path.of("../../node/gateway/src/main/resources");

    @TempDir
    Path directory;

    @Test
    void gatewayServesThePublishedDefinition() throws Exception {
        FileDescriptorSet.Builder imports =
                FileDescriptorSet.newBuilder().addFile(Points.getDescriptor().toProto());
        Points.getDescriptor().getDependencies().forEach(file -> imports.addFile(file.toProto()));

        assertCompilesTo("grape.binpb", imports.build(), RESOURCES, "grape.proto");
    }

    @Test
    void gatewayServesTheDefinitionInQdrantsPythonClient() throws Exception {
        String client = Programs.run(
                Map.of(),
                "../target/venv/bin/python",
                "-c",
                "import importlib.metadata as m; print(m.distribution('qdrant-client').locate_file('qdrant_client/proto'))");
        FileDescriptorSet imports = FileDescriptorSet.newBuilder()
                .addFile(Timestamp.getDescriptor().getFile().toProto())
                .build();

        assertCompilesTo(
                "qdrant.binpb",
                imports,
                Path.of(client.strip()),
                "qdrant_common.proto",
                "collections.proto",
                "collections_service.proto",
                "points.proto",
                "points_service.proto",
                "snapshots_service.proto",
                "qdrant.proto");
    }

    private void assertCompilesTo(String name, FileDescriptorSet imports, Path sources, String... files)
            throws Exception {
        Path descriptor = RESOURCES.resolve("io/grape/gateway/grpc").resolve(name);
        Path in = Files.write(directory.resolve("imports.binpb"), imports.toByteArray());
        Path out = Boolean.getBoolean("grape.docs.write") ? descriptor : directory.resolve(name);
        List<String> protoc =
                new ArrayList<>(List.of("protoc", "--descriptor_set_in=" + in, "-I" + sources, "-o" + out));
        protoc.addAll(List.of(files));

        Programs.run(Map.of(), protoc.toArray(String[]::new));

        assertThat(FileDescriptorSet.parseFrom(Files.readAllBytes(descriptor)))
                .isEqualTo(FileDescriptorSet.parseFrom(Files.readAllBytes(out)));
    }
}
