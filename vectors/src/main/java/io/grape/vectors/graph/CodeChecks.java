package io.grape.vectors.graph;

import java.util.Arrays;
import java.util.zip.CRC32C;

/**
 * Computes CRC32C checksums of the quantized codes, in chunks of up to {@value #MOST_NODES} nodes. A code is
 * immutable once its node is inserted, and a corrupt code can be recomputed from its row. Thread-safe.
 */
final class CodeChecks {
    private static final int MOST_NODES = 1 << 10;

    private final NodeFiles nodes;
    private final int chunkNodes;
    /** Lazily computed checksums of full chunks; the first {@link #known} are valid. */
    private int[] whole = new int[16];

    private int known;

    CodeChecks(NodeFiles nodes) {
        this.nodes = nodes;
        this.chunkNodes = chunkNodes(nodes.layout().nodesPerFile());
    }

    private static int chunkNodes(int nodesPerFile) {
        return Math.min(MOST_NODES, nodesPerFile);
    }

    /** Returns the number of chunks needed for {@code nodeCount} nodes. */
    static int count(int nodeCount, int nodesPerFile) {
        int size = chunkNodes(nodesPerFile);
        return (nodeCount + size - 1) / size;
    }

    /** Returns the number of nodes per chunk. */
    int chunkNodes() {
        return chunkNodes;
    }

    /** Returns the checksums covering the first {@code count} nodes, which must already be indexed. */
    synchronized int[] upTo(int count) {
        while (known < count / chunkNodes) {
            if (known == whole.length) {
                whole = Arrays.copyOf(whole, 2 * known);
            }
            whole[known] = crc(known * chunkNodes, chunkNodes);
            known++;
        }
        int[] checks = Arrays.copyOf(whole, count(count, chunkNodes));
        int left = count % chunkNodes;
        if (left > 0) {
            checks[checks.length - 1] = crc(count - left, left);
        }
        return checks;
    }

    /** Returns whether a range of codes within one chunk has the given checksum. */
    boolean matches(int first, int count, int check) {
        return crc(first, count) == check;
    }

    private int crc(int first, int count) {
        CRC32C crc = new CRC32C();
        crc.update(nodes.memoriesAcquire()[nodes.file(first)]
                .asSlice(nodes.codeOffset(first), (long) count * nodes.layout().codeStride())
                .asByteBuffer());
        return (int) crc.getValue();
    }
}
