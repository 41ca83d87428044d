package io.grape.vectors.graph;

import io.grape.platform.Checksums;
import java.util.Arrays;

/**
 * Computes CRC32C checksums of the quantized codes, in chunks of up to {@value #MAX_CHUNK_NODES} nodes. A code is
 * immutable once its node is inserted, and a corrupt code can be recomputed from its row. Thread-safe.
 */
final class CodeChecksums {
    private static final int MAX_CHUNK_NODES = 1 << 10;

    private final NodeFiles nodes;
    private final int chunkNodes;
    /** Lazily computed checksums of full chunks; the first {@link #cachedCount} are valid. */
    private int[] cachedChecksums = new int[16];

    private int cachedCount;

    CodeChecksums(NodeFiles nodes) {
        this.nodes = nodes;
        this.chunkNodes = chunkNodes(nodes.layout().nodesPerFile());
    }

    private static int chunkNodes(int nodesPerFile) {
        return Math.min(MAX_CHUNK_NODES, nodesPerFile);
    }

    /** Returns the number of chunks needed for {@code nodeCount} nodes. */
    static int chunkCount(int nodeCount, int nodesPerFile) {
        int size = chunkNodes(nodesPerFile);
        return Math.ceilDiv(nodeCount, size);
    }

    /** Returns the number of nodes per chunk. */
    int chunkNodes() {
        return chunkNodes;
    }

    /** Returns the checksums covering the first {@code count} nodes, which must already be indexed. */
    synchronized int[] computeUpTo(int count) {
        while (cachedCount < count / chunkNodes) {
            if (cachedCount == cachedChecksums.length) {
                cachedChecksums = Arrays.copyOf(cachedChecksums, 2 * cachedCount);
            }
            cachedChecksums[cachedCount] = crc(cachedCount * chunkNodes, chunkNodes);
            cachedCount++;
        }
        int[] checksums = Arrays.copyOf(cachedChecksums, chunkCount(count, chunkNodes));
        int remainder = count % chunkNodes;
        if (remainder > 0) {
            checksums[checksums.length - 1] = crc(count - remainder, remainder);
        }
        return checksums;
    }

    /** Returns whether a range of codes within one chunk has the given checksum. */
    boolean matches(int first, int count, int checksum) {
        return crc(first, count) == checksum;
    }

    private int crc(int first, int count) {
        return Checksums.of(nodes.mappingsAcquire()[nodes.fileIndex(first)]
                .asSlice(nodes.codeOffset(first), (long) count * nodes.layout().codeStride())
                .asByteBuffer());
    }
}
