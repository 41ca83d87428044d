package io.grape.vectors.graph;

/**
 * Layout of the quantized codes and neighbor lists in a node file.
 *
 * <pre>
 * Node file v3, little-endian; N = nodes in the file, S = code stride, D = dimension
 * offset   size   field         meaning
 *      0     64   header        see {@link NodeFileHeader}; written once
 *     64    N S   codes         one per node; written before any edge points to the node
 *      +  N 128   links         32 slots per node: neighbor id + 1, or 0 if empty; the top bit marks an
 *                               evictable edge; slots use release writes and opaque reads; slot 0
 *                               holds the anchor, see {@link EdgeWriter}
 *
 * Code for up to {@value #MAX_SINGLE_LINE_DIMENSION} dimensions; W = ceil(D / 4)
 * offset   size   field         meaning
 *      0    2 W   quantized     4 bits per dimension; dimension n W + w is nibble n of 16-bit word w
 *  S - 8      4   factor        correction factor f, see {@link RaBitQEncoder}
 *  S - 4      4   norm          squared norm of the centered vector
 *
 * Code for higher dimensions; G = 8 ceil(D / 64)
 * offset   size   field         meaning
 *      0      G   binary        1 bit per dimension, set if positive; dimension i is bit i % 8 of byte i / 8
 *      G      4   binaryFactor  correction factor f of the binary code
 * G +  4      4   binaryError   standard error of the binary squared distance estimate for a unit query
 * G +  8      4   norm          as above
 * G + 12      4   factor        as above
 *      L    2 W   quantized     as above; L = G + 16, rounded up to a multiple of 64
 * </pre>
 *
 * <p>Codes are padded to cache lines. Up to 112 dimensions, scoring a candidate reads one line. Above that, a search
 * reads the binary code first and the 4-bit code only if the candidate may be competitive.
 *
 * <p>Slots are independent, so readers need no lock. A reader may see a mix of old and new edges, but each points to
 * a node whose code is complete.
 *
 * <p>The first two files hold at most {@value #MIN_FILE_NODES} nodes. Each later one doubles the capacity of the graph,
 * until files reach their maximum size.
 *
 * @param dimension number of vector dimensions
 * @param nodesPerFile maximum of N, a power of two
 */
record NodeLayout(int dimension, int nodesPerFile) {
    /** Maximum number of neighbors per node. */
    static final int MAX_DEGREE = 32;

    static final int CACHE_LINE_BYTES = 64;

    static final int HEADER_BYTES = 64;
    static final int NEIGHBOR_LIST_BYTES = MAX_DEGREE * Integer.BYTES;
    /**
     * Highest dimension at which a 4-bit code and its factors fit in one cache line, so that a binary code would not
     * help.
     */
    static final int MAX_SINGLE_LINE_DIMENSION = 112;

    private static final int MIN_FILE_NODES = 1 << 12;
    private static final int FACTOR_BYTES = 8;
    private static final int BINARY_FACTOR_BYTES = 16;

    /** Returns the dimension rounded up to a multiple of four. */
    int paddedDimension() {
        return (dimension + 3) & -4;
    }

    /** Returns the number of 16-bit words in a 4-bit code. */
    int words() {
        return paddedDimension() / 4;
    }

    /** Returns whether a binary code precedes the 4-bit code. */
    boolean hasBinaryCode() {
        return dimension > MAX_SINGLE_LINE_DIMENSION;
    }

    /** Returns the size of the binary code, or 0 if there is none. */
    int binaryCodeBytes() {
        return hasBinaryCode() ? (dimension + 63) / 64 * 8 : 0;
    }

    /** Returns the offset of the binary code's correction factor, which is followed by its standard error. */
    int binaryFactorOffset() {
        return binaryCodeBytes();
    }

    int quantizedOffset() {
        return hasBinaryCode() ? alignToCacheLine(binaryCodeBytes() + BINARY_FACTOR_BYTES) : 0;
    }

    /** Returns the distance in bytes between consecutive codes. */
    int codeStride() {
        int quantizedBytes = 2 * words();
        return alignToCacheLine(quantizedOffset() + quantizedBytes + (hasBinaryCode() ? 0 : FACTOR_BYTES));
    }

    int factorOffset() {
        return hasBinaryCode() ? binaryCodeBytes() + BINARY_FACTOR_BYTES - Float.BYTES : codeStride() - FACTOR_BYTES;
    }

    int normOffset() {
        return hasBinaryCode() ? binaryCodeBytes() + FACTOR_BYTES : codeStride() - Float.BYTES;
    }

    /** Returns the capacity of the file that contains a node. The file's first node is a multiple of it. */
    int fileNodes(int node) {
        return Math.min(nodesPerFile, Math.max(MIN_FILE_NODES, Integer.highestOneBit(node)));
    }

    /** Returns the offset of the first neighbor list in the file that contains a node. */
    long linksOffset(int node) {
        return HEADER_BYTES + (long) fileNodes(node) * codeStride();
    }

    /** Returns the length of the file that contains a node. */
    long fileBytes(int node) {
        return HEADER_BYTES + (long) fileNodes(node) * nodeBytes();
    }

    /** Returns the combined size of a node's code and neighbor list. */
    int nodeBytes() {
        return codeStride() + NEIGHBOR_LIST_BYTES;
    }

    private static int alignToCacheLine(int bytes) {
        return (bytes + CACHE_LINE_BYTES - 1) & -CACHE_LINE_BYTES;
    }
}
