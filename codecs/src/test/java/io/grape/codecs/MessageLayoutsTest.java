package io.grape.codecs;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.codecs.schema.Schema;
import io.grape.codecs.schema.Schema.EnumType;
import io.grape.codecs.schema.Schema.Field;
import io.grape.codecs.schema.Schema.Message;
import java.nio.ByteOrder;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class MessageLayoutsTest {
    private static final Schema SCHEMA = Schema.load();
    private static final int MAX_TEMPLATE_ID = 65_535;

    static List<Message> messages() {
        return SCHEMA.messages();
    }

    @ParameterizedTest
    @MethodSource("messages")
    void layoutMatchesSchema(Message message) {
        BlockLayout layout = MessageLayouts.of(message.id());
        assertThat(layout)
                .as("no layout for template %d (%s)", message.id(), message.name())
                .isNotNull();
        assertMatchesSchema(message.name(), layout, message);
    }

    @Test
    void undefinedTemplatesHaveNoLayout() {
        Set<Integer> ids = SCHEMA.messages().stream().map(Message::id).collect(Collectors.toSet());
        assertThat(IntStream.rangeClosed(-1, MAX_TEMPLATE_ID)
                        .filter(id -> MessageLayouts.of(id) != null)
                        .boxed())
                .containsExactlyInAnyOrderElementsOf(ids);
    }

    private static void assertMatchesSchema(String path, BlockLayout layout, Message block) {
        for (int version = 1; version <= SCHEMA.version() + 1; version++) {
            int currentVersion = version;
            assertThat(layout.blockLength(version))
                    .as(path + ": block length in version " + version)
                    .isEqualTo(SCHEMA.blockLength(block, version));
            assertThat(layout.dataCount(version))
                    .as(path + ": variable data in version " + version)
                    .isEqualTo((int) block.data().stream()
                            .filter(data -> data.sinceVersion() <= currentVersion)
                            .count());
        }
        assertThat(layout.groups()).as(path + ": groups").hasSize(block.groups().size());
        for (int i = 0; i < layout.groups().length; i++) {
            Message group = block.groups().get(i);
            assertMatchesSchema(path + "." + group.name(), layout.groups()[i], group);
        }
        List<Field> enums = block.fields().stream()
                .filter(field -> SCHEMA.enums().containsKey(field.type()))
                .toList();
        assertThat(layout.enums()).as(path + ": enums").hasSize(enums.size());
        for (Field field : enums) {
            assertValidEnumValues(path + "." + field.name(), layout, block, field);
        }
    }

    /** Tests every possible value of one enum field while the block's other enum fields stay valid. */
    private static void assertValidEnumValues(String path, BlockLayout layout, Message block, Field enumField) {
        EnumType type = SCHEMA.enums().get(enumField.type());
        Set<Integer> validValues =
                type.values().stream().map(Schema.EnumValue::value).collect(Collectors.toSet());
        UnsafeBuffer buffer = new UnsafeBuffer(new byte[SCHEMA.blockLength(block)]);
        int length = SCHEMA.lengthOf(enumField.type());
        int offset = offsetOf(block, enumField);
        for (int value = 0; value < 1 << (Byte.SIZE * length); value++) {
            if (length == 1) {
                buffer.putByte(offset, (byte) value);
            } else {
                buffer.putShort(offset, (short) value, ByteOrder.LITTLE_ENDIAN);
            }
            assertThat(layout.enumsAreValid(buffer, 0, 1, buffer.capacity()))
                    .as("%s = %d", path, value)
                    .isEqualTo(validValues.contains(value));
        }
    }

    private static int offsetOf(Message block, Field target) {
        return Stream.iterate(0, i -> block.fields().get(i) != target, i -> i + 1)
                .mapToInt(i -> SCHEMA.lengthOf(block.fields().get(i).type()))
                .sum();
    }
}
