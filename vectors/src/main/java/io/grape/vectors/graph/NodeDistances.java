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
    private final MemorySegment mask;

    /** A code whose levels are all 1. */
    private final MemorySegment ones;

    private Member[] members = {};
    private int count;

    @SuppressWarnings("UnusedVariable") // the store keeps the JIT from eliminating the loads
    private long prefetchSink;

    /** Values of a node that would cost as much to look up as a distance does to compute. */
    private static final class Member {
        int node;
        long levels;
        float factor;
        float squaredNorm;

        /** This node's share of the difference between the products of the levels and of the centered levels. */
        double correction;

        /** Address of the vector, or 0 until it is needed. */
        long vector;

        float scale;
    }

    NodeDistances(NodeFiles files, RowVectors rows) {
        this.files = files;
        this.layout = files.layout();
        this.rows = rows;
        this.space = new RowSpace(rows);
        this.usesCodes = NodeScorer.prefersCodes(rows, layout);
        this.mask = filledCode(0xFF);
        this.ones = filledCode(0x11);
    }

    private MemorySegment filledCode(int value) {
        int bytes = layout.words() * Short.BYTES;
        MemorySegment code =
                Arena.ofAuto().allocate(BitUtil.align(bytes, Kernels.vectorBytes()), NodeLayout.CACHE_LINE_BYTES);
        code.asSlice(0, bytes).fill((byte) value);
        return code;
    }

    @HotPath
    void clear() {
        count = 0;
    }

    /** Loads what {@link #add} reads. Call it for a batch of nodes, so that their cache misses overlap. */
    @HotPath
    void prefetch(int node) {
        if (!usesCodes) {
            prefetchSink += rows.prefetch(node);
            return;
        }
        long code = files.codeAddress(files.baseAddressesAcquire(), node);
        for (int offset = layout.normOffset(); offset < layout.codeStride(); offset += NodeLayout.CACHE_LINE_BYTES) {
            prefetchSink += AddressSpace.ALL.get(NodeFiles.INT, code + offset);
        }
    }

    /** Adds a node whose code is written, and returns its index in the set. */
    @HotPath
    int add(int node) {
        if (count == members.length) {
            grow();
        }
        Member member = members[count];
        member.node = node;
        member.vector = 0;
        if (usesCodes) {
            long code = files.codeAddress(files.baseAddressesAcquire(), node);
            double zero = RaBitQEncoder.ZERO_POINT;
            member.levels = code + layout.quantizedOffset();
            member.factor = AddressSpace.ALL.get(NodeFiles.FLOAT, code + layout.factorOffset());
            member.squaredNorm = AddressSpace.ALL.get(NodeFiles.FLOAT, code + layout.normOffset());
            member.correction = zero * (dot(member.levels, ones.address()) - zero * layout.paddedDimension() / 2);
        }
        return count++;
    }

    private void grow() {
        members = Arrays.copyOf(members, Math.max(INITIAL_CAPACITY, 2 * count));
        for (int i = count; i < members.length; i++) {
            members[i] = new Member();
        }
    }

    /** Returns the {@link RowSpace} distance between the nodes at two indexes. It is 0 only for equal vectors. */
    @HotPath
    float between(int first, int second) {
        Member a = members[first];
        Member b = members[second];
        // Equal factors suggest equal vectors, and a missing code has a factor of 0.
        if (usesCodes && a.factor != b.factor && a.factor > 0 && b.factor > 0) {
            float norms = a.squaredNorm + b.squaredNorm;
            double product = dot(a.levels, b.levels) - a.correction - b.correction;
            float estimate = (float) (norms - 2.0 * a.factor * b.factor * product);
            if (estimate > MIN_RELATIVE_DISTANCE * Math.abs(norms)) {
                return estimate;
            }
        }
        locateVector(a);
        locateVector(b);
        return space.distance(a.vector, a.scale, b.vector, b.scale);
    }

    @HotPath
    private void locateVector(Member member) {
        if (member.vector == 0) {
            member.vector = rows.address(member.node);
            member.scale = space.scale(member.node);
        }
    }

    @HotPath
    private int dot(long first, long second) {
        return Kernels.int4Pair(first, second, mask.address(), (int) mask.byteSize());
    }
}
