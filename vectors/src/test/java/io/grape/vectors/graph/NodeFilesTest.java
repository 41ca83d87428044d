package io.grape.vectors.graph;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.platform.AddressSpace;
import io.grape.vectors.segment.DiskBudget;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeFilesTest {
    private static final int NODES = 40_000;

    @TempDir
    Path directory;

    @Test
    void filesDoubleUpToTheirMaximumAndAreCopiedIntact(@TempDir Path copy) {
        try (NodeFiles nodes = nodeFiles(directory)) {
            nodes.allocate(0, 0);
            assertThat(nodes.newFileBytes(NODES)).isEqualTo(4 * 64 + (3 * 16_384 - 4_096) * 192);
            for (int node = 0; node < NODES; node++) {
                nodes.allocate(node, 0);
                MemorySegment file = nodes.mappingsAcquire()[nodes.fileIndex(node)];
                file.set(NodeFiles.INT, nodes.codeOffset(node), node);
                file.set(NodeFiles.INT, nodes.linksOffset(node), -node);
            }
            assertThat(nodes.mappingsAcquire())
                    .extracting(file -> (int) file.byteSize() / 192)
                    .containsExactly(4_096, 4_096, 8_192, 16_384, 16_384);
            nodes.copyTo(copy, NODES);
        }
        try (NodeFiles nodes = nodeFiles(copy)) {
            nodes.open(NODES);
            long[] bases = nodes.baseAddressesAcquire();
            assertThat(IntStream.range(0, NODES))
                    .allMatch(node -> AddressSpace.ALL.get(NodeFiles.INT, nodes.codeAddress(bases, node)) == node
                            && AddressSpace.ALL.get(NodeFiles.INT, nodes.linksAddress(bases, node)) == -node);
        }
    }

    @Test
    void openGraphsShareThePreloadBudget(@TempDir Path other) {
        GraphMemory memory = new GraphMemory(1_500 * 192);
        try (NodeFiles first = nodeFiles(directory);
                NodeFiles second = nodeFiles(other)) {
            first.allocate(0, 0);
            second.allocate(0, 0);
            assertThat(first.preload(1_000, memory)).isEqualTo(1_000);
            assertThat(second.preload(1_000, memory)).isEqualTo(500);
        }
        assertThat(memory.reserveUpTo(Long.MAX_VALUE)).isEqualTo(1_500 * 192);
    }

    private static NodeFiles nodeFiles(Path path) {
        return new NodeFiles(path, new NodeLayout(8, 16_384), 1, new DiskBudget(1L << 30, _ -> Long.MAX_VALUE));
    }
}
