package io.grape.integrations;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.DescriptorProtos.FileDescriptorSet;
import io.qdrant.client.grpc.Points;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compiles {@code grape.proto} with {@code protoc}. {@code -Dgrape.docs.write=true} updates the descriptor. */
class GrapeProtoTest {
    private static final Path RESOURCES = Path.of("../../node/gateway/src/main/resources");
    private static final Path DESCRIPTOR = RESOURCES.resolve("io/grape/gateway/grpc/grape.binpb");

    @Test
    void gatewayServesThePublishedDefinition(@TempDir Path directory) throws Exception {
        FileDescriptorSet.Builder imports =
                FileDescriptorSet.newBuilder().addFile(Points.getDescriptor().toProto());
        Points.getDescriptor().getDependencies().forEach(file -> imports.addFile(file.toProto()));
        Path in =
                Files.write(directory.resolve("imports.binpb"), imports.build().toByteArray());
        Path out = Boolean.getBoolean("grape.docs.write") ? DESCRIPTOR : directory.resolve("grape.binpb");

        Process protoc = new ProcessBuilder(
                        "protoc", "--descriptor_set_in=" + in, "-I" + RESOURCES, "-o" + out, "grape.proto")
                .start();
        String errors = new String(protoc.getErrorStream().readAllBytes(), StandardCharsets.UTF_8);

        assertThat(protoc.waitFor()).as(errors).isZero();
        assertThat(FileDescriptorSet.parseFrom(Files.readAllBytes(DESCRIPTOR)))
                .isEqualTo(FileDescriptorSet.parseFrom(Files.readAllBytes(out)));
    }
}
