package io.grape.vectors.graph;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.vectors.segment.DiskBudget;
import java.lang.foreign.Arena;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests neighbor list updates with collinear points, where only the nearest node in each direction is diverse. */
class EdgeWriterTest {
    private static final int NODES = 64;
    private static final int MAX_DEGREE = NodeLayout.MAX_DEGREE;

    @TempDir
    Path directory;

    private final Arena arena = Arena.ofConfined();
    private NodeFiles nodes;
    private EdgeWriter writer;
    private NeighborSelector selector;

    @BeforeEach
    void insertFirstNode() {
        CollinearRows rows = new CollinearRows(arena, NODES);
        nodes = new NodeFiles(
                directory,
                new NodeLayout(1, NODES),
                1,
                new DiskBudget(1L << 30, path -> Long.MAX_VALUE),
                GraphMemory.LISTS);
        for (int node = 0; node < NODES; node++) {
            nodes.allocate(node, 0);
        }
        writer = new EdgeWriter(nodes, new NodeLocks(), rows);
        selector = new NeighborSelector(new NodeDistances(nodes, rows));
        selector.reset(0);
        for (int node = 40; node > 0; node--) {
            selector.add(node);
        }
        selector.select();
        selector.fillWithPruned();
        writer.writeNew(0, selector);
    }

    @AfterEach
    void close() {
        nodes.close();
        arena.close();
    }

    @Test
    void prunedCandidatesFillListAfterDiverseNeighbors() {
        assertThat(selector.diverseCount()).isEqualTo(1);
        assertThat(neighborsOfFirstNode())
                .isEqualTo(IntStream.rangeClosed(1, MAX_DEGREE).boxed().toList());
    }

    @Test
    void newEdgeReplacesFarthestEvictableEdge() {
        addSecondIncomingEdges();
        assertThat(writer.add(0, 50, false)).isTrue();
        assertThat(writer.addWithoutPruning(0, 51)).isTrue();
        assertThat(neighborsOfFirstNode())
                .contains(50, 51)
                .doesNotContain(MAX_DEGREE, MAX_DEGREE - 1)
                .hasSize(MAX_DEGREE);
        assertThat(nodes.inDegree(MAX_DEGREE)).isEqualTo(1);
        assertThat(nodes.inDegree(50)).isEqualTo(1);
    }

    @Test
    void listWithoutEvictableEdgesIsPrunedAndStaysFull() {
        addSecondIncomingEdges();
        for (int node = MAX_DEGREE + 1; node < 2 * MAX_DEGREE; node++) {
            assertThat(writer.addWithoutPruning(0, node)).isTrue();
        }
        List<Integer> before = neighborsOfFirstNode();
        assertThat(writer.addWithoutPruning(0, 10)).isFalse();
        // The edge is rejected as not diverse, but triggers pruning, which marks other edges evictable.
        assertThat(writer.add(0, 10, false)).isFalse();
        assertThat(neighborsOfFirstNode()).isEqualTo(before);
        addSecondIncomingEdges();
        assertThat(writer.addWithoutPruning(0, 10)).isTrue();
        assertThat(neighborsOfFirstNode()).contains(1, 10).hasSize(MAX_DEGREE);
    }

    @Test
    void lastIncomingEdgeIsNeverEvicted() {
        List<Integer> before = neighborsOfFirstNode();
        assertThat(writer.addWithoutPruning(0, 50)).isFalse();
        assertThat(writer.add(0, 50, true)).isFalse();
        assertThat(neighborsOfFirstNode()).isEqualTo(before);
        assertThat(nodes.inDegree(50)).isZero();
    }

    @Test
    void edgesToEightDuplicatesAreProtectedBesideThoseToOtherVectors() {
        int firstDistinct = 40;
        CollinearRows rows = new CollinearRows(arena, NODES) {
            @Override
            public long address(int row) {
                return super.address(row < firstDistinct ? 0 : row);
            }
        };
        NeighborSelector amongDuplicates = new NeighborSelector(new NodeDistances(nodes, rows));
        amongDuplicates.reset(0);
        IntStream.range(1, NODES).forEach(amongDuplicates::add);

        amongDuplicates.select();

        assertThat(IntStream.range(0, amongDuplicates.diverseCount()).map(amongDuplicates::selected))
                .containsExactly(1, 2, 3, 4, 5, 6, 7, 8, firstDistinct);
    }

    private void addSecondIncomingEdges() {
        for (int node = 1; node < NODES; node++) {
            if (nodes.inDegree(node) == 1) {
                nodes.addInEdge(node);
            }
        }
    }

    private List<Integer> neighborsOfFirstNode() {
        int[] slots = new int[MAX_DEGREE];
        NodeFiles.readNeighbors(nodes.linksAddress(0), slots);
        return IntStream.of(slots)
                .filter(slot -> slot > 0)
                .map(slot -> slot - 1)
                .boxed()
                .toList();
    }
}
