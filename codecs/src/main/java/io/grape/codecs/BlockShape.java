package io.grape.codecs;

import io.grape.platform.HotPath;
import java.util.Map;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * What one block and its tail look like: the fixed part, then repeating groups, then variable data.
 *
 * <p>A message is one such block; an element of a repeating group is another. Immutable; any thread.
 */
final class BlockShape {
    /** A fixed-length field: its offset in the block and the schema version that added it. */
    record Field(int offset, int sinceVersion) {}

    /** By schema version; the last one stands for all later versions. */
    private final int[] blockLengths;

    private final Map<String, Field> fields;
    private final EnumField[] enums;
    private final BlockShape[] groups;

    /** By schema version, as the lengths are. */
    private final int[] dataCounts;

    BlockShape(int[] blockLengths, Map<String, Field> fields, EnumField[] enums, BlockShape[] groups, int[] dataCounts) {
        this.blockLengths = blockLengths;
        this.fields = fields;
        this.enums = enums;
        this.groups = groups;
        this.dataCounts = dataCounts;
    }

    /** Returns the fixed-length field with the given schema name, or null if there is none. */
    @Nullable
    Field field(String name) {
        return fields.get(name);
    }

    /** Returns the least bytes of the fixed part in a frame of a schema version. */
    @HotPath
    int blockLength(int version) {
        return blockLengths[Math.min(version, blockLengths.length - 1)];
    }

    EnumField[] enums() {
        return enums;
    }

    BlockShape[] groups() {
        return groups;
    }

    /** Returns the variable data fields of a frame of a schema version. */
    @HotPath
    int dataCount(int version) {
        return dataCounts[Math.min(version, dataCounts.length - 1)];
    }

    /**
     * Returns whether every enum of blocks that stand one after the other has a meaning. The blocks must lie in the buffer.
     * Fields that an older sender's shorter block does not reach are not there to be looked at.
     *
     * @param offset of the first block
     * @param count  number of blocks
     * @param stride bytes of a block
     */
    @HotPath
    boolean enumsHaveMeaning(DirectBuffer buffer, int offset, int count, int stride) {
        for (int field = 0; field < enums.length; field++) {
            if (enums[field].end() > stride) {
                continue;
            }
            for (int i = 0; i < count; i++) {
                if (!enums[field].hasMeaning(buffer, offset + i * stride)) {
                    return false;
                }
            }
        }
        return true;
    }

    /** Returns whether an element ends with its fixed part, so that all elements follow from the group's header. */
    @HotPath
    boolean isFixed() {
        return groups.length == 0 && dataCounts[dataCounts.length - 1] == 0;
    }
}
