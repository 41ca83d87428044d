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
    private static final int DEGREE = NodeLayout.DEGREE;

    @TempDir
    Path directory;

    private final Arena arena = Arena.ofConfined();
    private NodeFiles nodes;
    private EdgeWriter writer;
    private EdgeSelection edges;

    @BeforeEach
    void linkTheFirstNode() {
        RowsOnALine rows = new RowsOnALine(arena, NODES);
        nodes = new NodeFiles(directory, new NodeLayout(1, NODES), 1, new DiskBudget(1L << 30, path -> Long.MAX_VALUE));
        for (int node = 0; node < NODES; node++) {
            nodes.prepare(node, 0);
        }
        writer = new EdgeWriter(nodes, new NodeLocks(), rows);
        edges = new EdgeSelection(rows);
        edges.begin(0);
        for (int node = 40; node > 0; node--) {
            edges.add(node);
        }
        edges.select();
        edges.fill();
        writer.writeNew(0, edges);
    }

    @AfterEach
    void close() {
        nodes.close();
        arena.close();
    }

    @Test
    void theNearestFillTheListBehindThoseThatAreDiverse() {
        assertThat(edges.diverseCount()).isEqualTo(1);
        assertThat(list()).isEqualTo(IntStream.rangeClosed(1, DEGREE).boxed().toList());
    }

    @Test
    void aNewEdgeTakesThePlaceOfTheFarthestSpareOne() {
        ledToFromElsewhere();
        assertThat(writer.add(0, 50, false)).isTrue();
        assertThat(writer.addIfRoom(0, 51)).isTrue();
        assertThat(list()).contains(50, 51).doesNotContain(DEGREE, DEGREE - 1).hasSize(DEGREE);
        assertThat(nodes.inDegree(DEGREE)).isEqualTo(1);
        assertThat(nodes.inDegree(50)).isEqualTo(1);
    }

    @Test
    void aListWithoutSpareEdgesIsChosenAnewAndStaysFull() {
        ledToFromElsewhere();
        for (int node = DEGREE + 1; node < 2 * DEGREE; node++) {
            assertThat(writer.addIfRoom(0, node)).isTrue();
        }
        List<Integer> before = list();
        assertThat(writer.addIfRoom(0, 10)).isFalse();
        // The edge is rejected as not diverse, but triggers pruning, which marks other edges evictable.
        assertThat(writer.add(0, 10, false)).isFalse();
        assertThat(list()).isEqualTo(before);
        ledToFromElsewhere();
        assertThat(writer.addIfRoom(0, 10)).isTrue();
        assertThat(list()).contains(1, 10).hasSize(DEGREE);
    }

    @Test
    void theLastEdgeToANodeIsNotGivenUpThoughItIsSpare() {
        List<Integer> before = list();
        assertThat(writer.addIfRoom(0, 50)).isFalse();
        assertThat(writer.add(0, 50, true)).isFalse();
        assertThat(list()).isEqualTo(before);
        assertThat(nodes.inDegree(50)).isZero();
    }

    private void ledToFromElsewhere() {
        for (int node = 1; node < NODES; node++) {
            if (nodes.inDegree(node) == 1) {
                nodes.addInEdge(node);
            }
        }
    }

    private List<Integer> list() {
        int[] slots = new int[DEGREE];
        NodeFiles.neighbours(nodes.memoriesAcquire()[0], nodes.linksOffset(0), slots);
        return IntStream.of(slots)
                .filter(slot -> slot > 0)
                .map(slot -> slot - 1)
                .boxed()
                .toList();
    }
}
