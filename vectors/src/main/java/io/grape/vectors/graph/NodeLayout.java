package io.grape.vectors.graph;

/**
 * Layout of the quantized codes and neighbor lists in a node file.
 *
 * <pre>
 * Node file v3, little-endian; N = nodes per file, S = code stride, D = dimension
 * offset   size   field         meaning
 *      0     64   header        see {@link NodeFileHeader}; written once
 *     64    N S   codes         one per node; written before any edge points to the node
 *      +  N 128   links         32 slots per node: neighbor id + 1, or 0 if empty; the top bit marks an
 *                               evictable edge; slots use release writes and opaque reads
 *
 * Code for up to {@value #LARGEST_PLAIN} dimensions; W = ceil(D / 4)
 * offset   size   field         meaning
 *      0    2 W   quantized     4 bits per dimension; dimension n W + w is nibble n of 16-bit word w
 *  S - 8      4   factor        correction factor f, see {@link NodeCode}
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
 * @param dimension number of vector dimensions
 * @param nodesPerFile N, a power of two
 */
record NodeLayout(int dimension, int nodesPerFile) {
    /** Maximum number of neighbors per node. */
    static final int DEGREE = 32;

    static final int LINE_BYTES = 64;

    static final int HEADER_BYTES = 64;
    static final int LINK_BYTES = DEGREE * Integer.BYTES;
    /**
     * Highest dimension at which a 4-bit code and its factors fit in one cache line, so that a binary code would not
     * help.
     */
    static final int LARGEST_PLAIN = 112;

    private static final int FACTOR_BYTES = 8;
    private static final int SIGN_FACTOR_BYTES = 16;

    /** Returns the dimension rounded up to a multiple of four. */
    int paddedDimension() {
        return (dimension + 3) & -4;
    }

    /** Returns the number of 16-bit words in a 4-bit code. */
    int words() {
        return paddedDimension() / 4;
    }

    /** Returns whether a binary code precedes the 4-bit code. */
    boolean hasSigns() {
        return dimension > LARGEST_PLAIN;
    }

    /** Returns the size of the binary code, or 0 if there is none. */
    int signBytes() {
        return hasSigns() ? (dimension + 63) / 64 * 8 : 0;
    }

    /** Returns the offset of the binary code's correction factor, which is followed by its standard error. */
    int signFactorOffset() {
        return signBytes();
    }

    int levelOffset() {
        return hasSigns() ? toLines(signBytes() + SIGN_FACTOR_BYTES) : 0;
    }

    /** Returns the distance in bytes between consecutive codes. */
    int codeStride() {
        int levels = 2 * words();
        return toLines(levelOffset() + levels + (hasSigns() ? 0 : FACTOR_BYTES));
    }

    int factorOffset() {
        return hasSigns() ? signBytes() + SIGN_FACTOR_BYTES - Float.BYTES : codeStride() - FACTOR_BYTES;
    }

    int normOffset() {
        return hasSigns() ? signBytes() + FACTOR_BYTES : codeStride() - Float.BYTES;
    }

    long linksOffset() {
        return HEADER_BYTES + (long) nodesPerFile * codeStride();
    }

    long fileBytes() {
        return linksOffset() + (long) nodesPerFile * LINK_BYTES;
    }

    /** Returns the combined size of a node's code and neighbor list. */
    int nodeBytes() {
        return codeStride() + LINK_BYTES;
    }

    private static int toLines(int bytes) {
        return (bytes + LINE_BYTES - 1) & -LINE_BYTES;
    }
}
