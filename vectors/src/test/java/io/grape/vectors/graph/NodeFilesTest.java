package io.grape.vectors.graph;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.platform.AddressSpace;
import io.grape.vectors.segment.DiskBudget;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NodeFilesTest {
    private static final int NODES = 40_000;
    private static final int FILE_NODES = 16_384;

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

    @Test
    void laterListsReachTheirFileOnlyWhenSyncedUnlessMemoryIsShort() {
        int buffered = NodeFiles.UNBUFFERED_NODES;
        int mapped = buffered + FILE_NODES;
        GraphMemory memory = new GraphMemory(FILE_NODES * 128 + 1);
        try (NodeFiles nodes = nodeFiles(directory, memory)) {
            IntStream.rangeClosed(0, mapped).forEach(node -> nodes.allocate(node, 0));
            IntStream.of(buffered - 1, buffered, mapped).forEach(node -> nodes.setNeighborRelease(node, 0, 7));

            assertThat(IntStream.of(buffered - 1, buffered, mapped).map(node -> storedAnchor(nodes, node)))
                    .containsExactly(7, -1, 7);
            assertThat(nodes.anchorOf(buffered)).isEqualTo(7);
            nodes.sync(mapped + 1);
            assertThat(storedAnchor(nodes, buffered)).isEqualTo(7);

            nodes.discardLists();
            IntStream.rangeClosed(0, mapped).forEach(node -> nodes.allocate(node, 0));
            assertThat(nodes.anchorOf(buffered)).isEqualTo(-1);
        }
        assertThat(memory.reserveUpTo(Long.MAX_VALUE)).isEqualTo(FILE_NODES * 128 + 1);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void syncsAndCopiesKeepEveryChangeToBufferedLists(int seed, @TempDir Path copy) {
        SplittableRandom random = new SplittableRandom(seed);
        int first = NodeFiles.UNBUFFERED_NODES;
        int end = first + 2 * FILE_NODES + 45;
        int[][] expected = new int[end - first][NodeLayout.MAX_DEGREE];
        try (NodeFiles nodes = nodeFiles(directory)) {
            IntStream.range(0, end).forEach(node -> nodes.allocate(node, 0));
            for (int changes = 1 << 14; changes > 0; changes /= 2) {
                // Like a checkpoint during insertions, this ends just before a changed list.
                int node = 0;
                for (int i = 0; i < changes; i++) {
                    node = random.nextInt(first, end);
                    int slot = random.nextInt(NodeLayout.MAX_DEGREE);
                    expected[node - first][slot] = random.nextInt(1, end);
                    nodes.setNeighborRelease(node, slot, expected[node - first][slot] - 1);
                }
                nodes.sync(node);
            }
            nodes.copyTo(copy, end);
            nodes.sync(end);
        }
        for (Path path : new Path[] {directory, copy}) {
            int[][] actual = new int[end - first][NodeLayout.MAX_DEGREE];
            try (NodeFiles nodes = nodeFiles(path)) {
                nodes.open(end);
                nodes.preload(end, GraphMemory.PRELOAD);
                IntStream.range(first, end)
                        .forEach(node -> NodeFiles.readNeighbors(nodes.linksAddress(node), actual[node - first]));
            }
            assertThat(actual).isDeepEqualTo(expected);
        }
    }

    private static int storedAnchor(NodeFiles nodes, int node) {
        MemorySegment file = nodes.mappingsAcquire()[nodes.fileIndex(node)];
        return NodeFiles.neighborOf(file.get(NodeFiles.INT, nodes.linksOffset(node)));
    }

    private static NodeFiles nodeFiles(Path path) {
        return nodeFiles(path, GraphMemory.LISTS);
    }

    private static NodeFiles nodeFiles(Path path, GraphMemory listMemory) {
        DiskBudget budget = new DiskBudget(1L << 30, _ -> Long.MAX_VALUE);
        return new NodeFiles(path, new NodeLayout(8, FILE_NODES), 1, budget, listMemory);
    }
}
