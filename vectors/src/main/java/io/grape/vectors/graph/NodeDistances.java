package io.grape.vectors.graph;

import io.grape.platform.AddressSpace;
import io.grape.platform.HotPath;
import io.grape.vectors.kernel.Kernels;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import org.agrona.BitUtil;

/**
 * Computes distances within a small set of nodes. They are estimated from the 4-bit codes, so that building a graph
 * does not need the vectors in memory. Only nodes that are too close for their codes are compared at full precision.
 *
 * <p>Not thread-safe. The caller must hold a reader pin.
 */
final class NodeDistances {
    /**
     * Smallest usable estimate, as a fraction of the sum of the squared norms. Its standard error is half of the spread
     * of the distances in a Gaussian cluster. The errors of closer nodes are also correlated.
     */
    private static final float MIN_RELATIVE_DISTANCE = 0.1f;

    private static final int INITIAL_CAPACITY = 4;

    private final NodeFiles files;
    private final NodeLayout layout;
    private final RowVectors rows;
    private final RowSpace space;
    private final boolean usesCodes;
    private final int factorOffset;
    private final int normOffset;
    private final MemorySegment mask;

    /** The code of the member from which distances were last computed, as a query. */
    private final MemorySegment weights;

    private int weightsMember = -1;
    private int weightSum;

    private int[] nodes = new int[INITIAL_CAPACITY];
    private long[] codes = new long[INITIAL_CAPACITY];

    /** Addresses of the vectors, or 0 until one is needed. */
    private long[] vectors = new long[INITIAL_CAPACITY];

    private float[] scales = new float[INITIAL_CAPACITY];
    private long[] operands = new long[INITIAL_CAPACITY + 1];
    private int[] products = new int[INITIAL_CAPACITY + 1];
    private final int[] oneMember = new int[1];
    private final float[] oneDistance = new float[1];
    private int count;

    @SuppressWarnings("UnusedVariable") // the store keeps the JIT from eliminating the loads
    private long prefetchSink;

    NodeDistances(NodeFiles files, RowVectors rows) {
        this.files = files;
        this.layout = files.layout();
        this.rows = rows;
        this.space = new RowSpace(rows);
        this.usesCodes = NodeScorer.prefersCodes(rows, layout);
        this.factorOffset = layout.factorOffset();
        this.normOffset = layout.normOffset();
        int bytes = layout.words() * Short.BYTES;
        this.mask = Arena.ofAuto().allocate(BitUtil.align(bytes, Kernels.vectorBytes()), NodeLayout.CACHE_LINE_BYTES);
        this.weights = Arena.ofAuto().allocate(4 * mask.byteSize(), NodeLayout.CACHE_LINE_BYTES);
        mask.asSlice(0, bytes).fill((byte) -1);
    }

    @HotPath
    void clear() {
        count = 0;
        weightsMember = -1;
    }

    /** Adds a node whose code is written, and returns its index in the set. */
    @HotPath
    int add(int node) {
        if (count == nodes.length) {
            grow();
        }
        nodes[count] = node;
        codes[count] = usesCodes ? files.codeAddress(files.baseAddressesAcquire(), node) : 0;
        vectors[count] = 0;
        return count++;
    }

    private void grow() {
        nodes = Arrays.copyOf(nodes, 2 * count);
        codes = Arrays.copyOf(codes, 2 * count);
        vectors = Arrays.copyOf(vectors, 2 * count);
        scales = Arrays.copyOf(scales, 2 * count);
        operands = new long[2 * count + 1];
        products = new int[2 * count + 1];
    }

    /** Loads the members from an index on, so that their cache misses overlap. */
    @HotPath
    void prefetch(int first) {
        if (usesCodes) {
            System.arraycopy(codes, first, operands, 0, count - first);
            prefetchSink = AddressSpace.prefetch(
                    operands, count - first, normOffset & -NodeLayout.CACHE_LINE_BYTES, layout.codeStride());
            return;
        }
        for (int member = first; member < count; member++) {
            prefetchSink += rows.prefetch(nodes[member]);
        }
    }

    /** Returns the {@link RowSpace} distance between the nodes at two indexes. It is symmetric, and 0 only for equal vectors. */
    @HotPath
    float between(int first, int second) {
        oneMember[0] = second;
        from(first, oneMember, 1, oneDistance);
        return oneDistance[0];
    }

    /** Computes the distances from one member to several, which is about twice as fast as doing so one by one. */
    @HotPath
    void from(int member, int[] others, int otherCount, float[] distances) {
        if (!usesCodes) {
            for (int i = 0; i < otherCount; i++) {
                distances[i] = exactly(member, others[i]);
            }
            return;
        }
        multiply(member, others, otherCount);
        float factor = AddressSpace.ALL.get(NodeFiles.FLOAT, codes[member] + factorOffset);
        float squaredNorm = AddressSpace.ALL.get(NodeFiles.FLOAT, codes[member] + normOffset);
        double correction = (double) RaBitQEncoder.ZERO_POINT * weightSum;
        for (int i = 0; i < otherCount; i++) {
            long code = AddressSpace.bounded(operands[i]);
            float otherFactor = AddressSpace.ALL.get(NodeFiles.FLOAT, code + factorOffset);
            float norms = squaredNorm + AddressSpace.ALL.get(NodeFiles.FLOAT, code + normOffset);
            float estimate = (float) (norms - (double) factor * otherFactor * (products[i] - correction));
            // Equal factors suggest equal vectors, and a missing code has a factor of 0.
            boolean isUsable = factor != otherFactor
                    && factor > 0
                    && otherFactor > 0
                    && estimate > MIN_RELATIVE_DISTANCE * Math.abs(norms);
            distances[i] = isUsable ? estimate : exactly(member, others[i]);
        }
    }

    @HotPath
    private void multiply(int member, int[] others, int otherCount) {
        int bytes = (int) mask.byteSize();
        int levelsOffset = layout.quantizedOffset();
        if (member != weightsMember) {
            weightSum = Kernels.int4Weights(codes[member] + levelsOffset, mask.address(), bytes, weights.address());
            weightsMember = member;
        }
        for (int i = 0; i < otherCount; i++) {
            operands[i] = codes[others[i]];
        }
        Kernels.int4Query(weights.address(), bytes, operands, levelsOffset, otherCount, products);
    }

    @HotPath
    private float exactly(int first, int second) {
        locateVector(first);
        locateVector(second);
        return space.distance(vectors[first], scales[first], vectors[second], scales[second]);
    }

    @HotPath
    private void locateVector(int member) {
        if (vectors[member] == 0) {
            vectors[member] = rows.address(nodes[member]);
            scales[member] = space.scale(nodes[member]);
        }
    }
}
