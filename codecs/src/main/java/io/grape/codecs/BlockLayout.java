package io.grape.codecs;

import io.grape.platform.HotPath;
import java.util.Map;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The layout of an SBE message or repeating group element: fixed-length fields, then repeating groups, then
 * variable-length data.
 *
 * @param blockLengths indexed by schema version; the last element also applies to all later versions
 * @param dataCounts indexed like {@code blockLengths}
 */
@SuppressWarnings("ArrayRecordComponent") // Never compared or modified.
record BlockLayout(
        int[] blockLengths, Map<String, Integer> offsets, EnumField[] enums, BlockLayout[] groups, int[] dataCounts) {
    /** Returns the offset in the block of the fixed-length field with the given name, or null if there is none. */
    @Nullable
    Integer offsetOf(String name) {
        return offsets.get(name);
    }

    /** Returns the minimum length of the fixed part, in bytes, in the given schema version. */
    @HotPath
    int blockLength(int version) {
        return blockLengths[Math.min(version, blockLengths.length - 1)];
    }

    /** Returns the number of variable-length fields in the given schema version. */
    @HotPath
    int dataCount(int version) {
        return dataCounts[Math.min(version, dataCounts.length - 1)];
    }

    /**
     * Returns whether every enum field in a run of consecutive blocks holds a defined value. The blocks must be
     * within the buffer. Fields beyond the end of an older sender's shorter block are skipped.
     *
     * @param offset offset of the first block
     * @param count number of blocks
     * @param stride length of each block in bytes
     */
    @HotPath
    boolean enumsAreValid(DirectBuffer buffer, int offset, int count, int stride) {
        for (int field = 0; field < enums.length; field++) {
            if (enums[field].end() > stride) {
                continue;
            }
            for (int i = 0; i < count; i++) {
                if (!enums[field].isValid(buffer, offset + i * stride)) {
                    return false;
                }
            }
        }
        return true;
    }

    /** Returns whether the block has only fixed-length fields, so that a group's length follows from its header. */
    @HotPath
    boolean isFixedLength() {
        return groups.length == 0 && dataCounts[dataCounts.length - 1] == 0;
    }
}
