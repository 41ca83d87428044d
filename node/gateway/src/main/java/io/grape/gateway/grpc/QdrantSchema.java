package io.grape.gateway.grpc;

import com.google.common.base.Splitter;
import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The protobuf schema of the served release of Qdrant. The generated classes of its Java client are older, so this adds the
 * members listed in {@code qdrant-additions.txt} to their descriptors. Each method returns the served version of its argument,
 * which may already be one. Thread-safe.
 */
final class QdrantSchema {
    /** By file, the columns of each row. */
    private static final Map<String, List<List<String>>> ADDITIONS = load();

    private static final Map<String, FileDescriptor> FILES = new ConcurrentHashMap<>();

    private QdrantSchema() {}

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

    static FileDescriptor served(FileDescriptor file) {
        FileDescriptor known = FILES.get(file.getName());
        if (known != null) {
            return known;
        }
        FileDescriptor extended = extend(file);
        return FILES.computeIfAbsent(file.getName(), _ -> extended);
    }

    private static FileDescriptor extend(FileDescriptor file) {
        List<FileDescriptor> imports =
                file.getDependencies().stream().map(QdrantSchema::served).toList();
        List<List<String>> rows = ADDITIONS.getOrDefault(file.getName(), List.of());
        if (rows.isEmpty() && imports.equals(file.getDependencies())) {
            return file;
        }
        FileDescriptorProto.Builder proto = file.toProto().toBuilder();
        for (List<String> row : rows) {
            if (row.size() == 3) {
                addConstant(proto, row);
            } else {
                addField(proto, row);
            }
        }
        try {
            return FileDescriptor.buildFrom(proto.build(), imports.toArray(FileDescriptor[]::new));
        } catch (DescriptorValidationException ex) {
            throw new IllegalStateException("the additions do not fit " + file.getName(), ex);
        }
    }

    private static void addConstant(FileDescriptorProto.Builder file, List<String> row) {
        file.getEnumTypeBuilderList().stream()
                .filter(type -> type.getName().equals(row.getFirst()))
                .findAny()
                .orElseGet(() -> file.addEnumTypeBuilder().setName(row.getFirst()))
                .addValueBuilder()
                .setName(row.get(1))
                .setNumber(Integer.parseInt(row.get(2)));
    }

    private static void addField(FileDescriptorProto.Builder file, List<String> row) {
        DescriptorProto.Builder message = file.getMessageTypeBuilderList().stream()
                .filter(type -> type.getName().equals(row.getFirst()))
                .findAny()
                .orElseGet(() -> file.addMessageTypeBuilder().setName(row.getFirst()));
        if (row.size() == 1) {
            return;
        }
        FieldDescriptorProto.Builder field = message.addFieldBuilder()
                .setName(row.get(1))
                .setNumber(Integer.parseInt(row.get(2)))
                .setLabel(FieldDescriptorProto.Label.LABEL_OPTIONAL);
        String type = row.get(3);
        if (Character.isUpperCase(type.charAt(0))) {
            field.setTypeName(".qdrant." + type);
        } else {
            field.setType(FieldDescriptorProto.Type.valueOf("TYPE_" + type.toUpperCase(Locale.ROOT)));
        }
        switch (row.get(4)) {
            case "plain" -> {}
            case "repeated" -> field.setLabel(FieldDescriptorProto.Label.LABEL_REPEATED);
            case "optional" -> field.setProto3Optional(true).setOneofIndex(oneof(message, "_" + field.getName()));
            default -> field.setOneofIndex(oneof(message, row.get(4)));
        }
    }

    /** Returns the index of a oneof, which is added if it is new. */
    private static int oneof(DescriptorProto.Builder message, String name) {
        for (int i = 0; i < message.getOneofDeclCount(); i++) {
            if (message.getOneofDecl(i).getName().equals(name)) {
                return i;
            }
        }
        message.addOneofDeclBuilder().setName(name);
        return message.getOneofDeclCount() - 1;
    }

    private static Map<String, List<List<String>>> load() {
        Map<String, List<List<String>>> byFile = new HashMap<>();
        try (InputStream in = QdrantSchema.class.getResourceAsStream("qdrant-additions.txt")) {
            List<List<String>> rows = new ArrayList<>();
            for (String line : new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .toList()) {
                if (line.startsWith("[")) {
                    rows = byFile.computeIfAbsent(line.substring(1, line.length() - 1), _ -> new ArrayList<>());
                } else if (!line.isEmpty() && !line.startsWith("#")) {
                    rows.add(Splitter.on(' ').omitEmptyStrings().splitToList(line));
                }
            }
        } catch (IOException ex) {
            throw new UncheckedIOException(ex);
        }
        return byFile;
    }
}
