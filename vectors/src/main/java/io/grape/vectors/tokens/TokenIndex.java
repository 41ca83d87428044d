package io.grape.vectors.tokens;

import static io.grape.platform.AddressSpace.ALL;

import io.grape.vectors.kernel.TokenScan;
import io.grape.vectors.model.Column;
import io.grape.vectors.model.Metric;
import io.grape.vectors.segment.NativeArray;
import java.lang.foreign.Arena;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.VarHandle;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The codes of the tokens of a store's leading rows, in native memory. They are derived from the rows each time that the store opens.
 *
 * <p>A row's value can change. Its new tokens are then appended, and the old ones remain until the store is compacted. One thread
 * writes, and any thread that has {@linkplain #retain retained} the index may read the {@linkplain #coverage covered} rows.
 */
public final class TokenIndex implements AutoCloseable {
    /** The version of a row that has no codes for its value, so that searches must read that. */
    public static final long UNKNOWN_VERSION = Long.MAX_VALUE;

    /** Shorter tokens are about as fast to score as their codes. */
    private static final int MIN_DIMENSION = 17;

    /** The centroids and the tables of longer tokens would take too much memory. */
    private static final int MAX_DIMENSION = 4_096;

    /** Leaves room below the limit of a {@link NativeArray} for skipping to its next chunk. */
    private static final int MAX_TOKENS = 1 << 30;

    private static final VarHandle LONG = ValueLayout.JAVA_LONG.varHandle();

    private final Arena arena = Arena.ofShared();
    private final TokenSpace space;
    private final TokenCentroids centroids;
    private final NativeArray codes;
    private final NativeArray centroidNumbers = new NativeArray(arena, Character.BYTES);

    /** For each row, its first token and number of tokens, and then its version. */
    private final NativeArray rows = new NativeArray(arena, 2 * Long.BYTES);

    private final AtomicInteger references = new AtomicInteger(1);
    private final boolean hasCentroids;
    private int tokenCount;
    private volatile Coverage coverage = Coverage.NONE;

    /**
     * What the index reflects.
     *
     * @param rows number of leading rows
     * @param revisions number of the store's leading revisions
     * @param tokens number of tokens, including replaced ones
     */
    public record Coverage(int rows, int revisions, int tokens) {
        /** The coverage of an empty index. */
        public static final Coverage NONE = new Coverage(0, 0, 0);
    }

    /** Creates an empty index for tokens that resemble a sample, which must have at least one. */
    public TokenIndex(Column column, List<float[]> sample) {
        this.space = new TokenSpace(column, sample);
        this.centroids =
                new TokenCentroids(space, sample.stream().map(space::transform).toList(), arena);
        this.hasCentroids = sample.size() >= TokenCentroids.COUNT;
        this.codes = new NativeArray(arena, TokenScan.tokenBytes(space.dimension()));
    }

    /** Returns whether a column can have this index. Binary codes cannot estimate Manhattan distances. */
    public static boolean suits(Column column) {
        return column.kind() == Column.Kind.MULTI
                && column.metric() != Metric.MANHATTAN
                && column.dimension() >= MIN_DIMENSION
                && column.dimension() <= MAX_DIMENSION;
    }

    /** Sets the tokens of a row, and the sequence number at which it got them. */
    public void put(int row, long version, float[][] tokens) {
        int first = NativeArray.nextRun(tokenCount, tokens.length);
        rows.ensureCapacity(row + 1);
        boolean fits = first + tokens.length < MAX_TOKENS;
        if (fits && tokens.length > 0) {
            tokenCount = first + tokens.length;
            codes.ensureCapacity(tokenCount);
            centroidNumbers.ensureCapacity(tokenCount);
            for (int i = 0; i < tokens.length; i++) {
                float[] vector = space.transform(tokens[i]);
                TokenScan.writeToken(codes.address(first + i), vector, space.offset(vector));
                ALL.set(ValueLayout.JAVA_CHAR, centroidNumbers.address(first + i), (char) centroids.nearest(vector));
            }
        }
        LONG.setRelease(ALL, rows.address(row) + Long.BYTES, fits ? version : UNKNOWN_VERSION);
        LONG.setRelease(ALL, rows.address(row), fits ? (long) first << Integer.SIZE | tokens.length : 0L);
    }

    /** Declares that the rows and revisions up to the given numbers have been {@linkplain #put put}. */
    public void publish(int rowCount, int revisionCount) {
        coverage = new Coverage(rowCount, revisionCount, tokenCount);
    }

    public Coverage coverage() {
        return coverage;
    }

    /** Returns where a covered row's tokens are, for a {@link TokenScorer}. Its {@link #version} must be read afterwards. */
    public long span(int row) {
        return (long) LONG.getAcquire(ALL, rows.address(row));
    }

    /** Returns the number of tokens in a span. */
    public static int tokenCount(long span) {
        return (int) span;
    }

    /** Returns the sequence number since which a covered row has had the tokens of its {@link #span}, or a later one. */
    public long version(int row) {
        return (long) LONG.getAcquire(ALL, rows.address(row) + Long.BYTES);
    }

    long codeAddress(long span) {
        return codes.address((int) (span >>> Integer.SIZE));
    }

    long centroidsAddress(long span) {
        return centroidNumbers.address((int) (span >>> Integer.SIZE));
    }

    TokenSpace space() {
        return space;
    }

    TokenCentroids centroids() {
        return centroids;
    }

    /** Returns whether the sample was large enough for {@link TokenScorer#byCentroids}. */
    public boolean hasCentroids() {
        return hasCentroids;
    }

    /** Keeps the index open until another call of {@link #close}. Returns false if it is closed already. */
    public boolean retain() {
        return references.getAndUpdate(count -> count == 0 ? 0 : count + 1) > 0;
    }

    /** Frees the memory, once the owner and each caller of {@link #retain} have called this. */
    @Override
    public void close() {
        if (references.decrementAndGet() == 0) {
            arena.close();
        }
    }
}
