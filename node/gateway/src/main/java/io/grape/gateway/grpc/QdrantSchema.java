package io.grape.gateway.grpc;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorSet;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Timestamp;
import io.qdrant.client.grpc.JsonWithInt;
import java.io.IOException;
import java.io.InputStream;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * The protobuf schema of the served release of Qdrant, and Grape's extension of it. The generated classes of Qdrant's Java client
 * are older, so {@code served} returns the served version of a descriptor, which may already be one. Thread-safe.
 *
 * <p>The descriptor sets are checked in, so that the build does not need the native {@code protoc}. {@code GrapeProtoTest} in
 * {@code integrations/tests} checks and regenerates them.
 */
final class QdrantSchema {
    private static final Map<String, FileDescriptor> FILES = load("qdrant.binpb", "grape.binpb");

    private QdrantSchema() {}

    /** Returns the definition in {@code grape.proto}. */
    static FileDescriptor grape() {
        return Objects.requireNonNull(FILES.get("grape.proto"));
    }

    static Descriptor served(Descriptor type) {
        Descriptor parent = type.getContainingType();
        return parent == null
                ? served(type.getFile()).findMessageTypeByName(type.getName())
                : served(parent).findNestedTypeByName(type.getName());
    }

    static MethodDescriptor served(MethodDescriptor method) {
        return served(method.getFile())
                .findServiceByName(method.getService().getName())
                .findMethodByName(method.getName());
    }

    private static FileDescriptor served(FileDescriptor file) {
        return FILES.getOrDefault(file.getName(), file);
    }

    /** Each file must follow its imports, as in the output of {@code protoc}. */
    private static Map<String, FileDescriptor> load(String... resources) {
        Map<String, FileDescriptor> files = new HashMap<>();
        // Descriptors are compared by identity, and these messages are built with their generated classes.
        for (FileDescriptor generated :
                List.of(JsonWithInt.getDescriptor(), Timestamp.getDescriptor().getFile())) {
            files.put(generated.getName(), generated);
        }
        for (String resource : resources) {
            try (InputStream in = QdrantSchema.class.getResourceAsStream(resource)) {
                for (FileDescriptorProto file : FileDescriptorSet.parseFrom(in).getFileList()) {
                    FileDescriptor[] imports =
                            file.getDependencyList().stream().map(files::get).toArray(FileDescriptor[]::new);
                    files.put(file.getName(), FileDescriptor.buildFrom(file, imports));
                }
            } catch (IOException | DescriptorValidationException ex) {
                throw new IllegalStateException("the descriptor set " + resource + " is invalid", ex);
            }
        }
        return Map.copyOf(files);
    }
}
