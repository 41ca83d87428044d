package io.grape.vectors;

import io.grape.vectors.model.Column;
import io.grape.vectors.model.DamagedPointException;
import io.grape.vectors.model.Row;
import io.grape.vectors.segment.RecordTable;
import io.grape.vectors.segment.StoreFiles;
import io.grape.vectors.tokens.TokenIndex;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.agrona.CloseHelper;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the {@link TokenIndex} of a multi-vector column up to date with the store's new rows and revisions.
 *
 * <p>An index is trained on the tokens that exist when it is created, which may be none. Once it has grown far beyond them, a new one
 * is built. Searches use the old one until that has caught up.
 */
public final class TokenIndexer implements ColumnIndexer {
    /** Encoding a row of a few dozen tokens takes a fraction of a graph insertion, and a step begins a snapshot. */
    private static final int TOKENS_PER_ROW_OF_LIMIT = 256;

    private static final int RETRAINING_GROWTH = 8;
    private static final int MIN_RETRAINING_TOKENS = 10_000;
    private static final int SAMPLED_ROWS = 4_096;
    private static final int SAMPLED_FLOATS = 1 << 22;
    private static final float[][] NO_TOKENS = {};

    private final PointStore store;
    private final Column column;
    private final MappedView view;
    private final Row scratch = new Row();

    /** The index that is written, and whether the store has taken it over. */
    private @Nullable TokenIndex index;

    private boolean isServed;
    private long retrainingTokens;
    private volatile TokenIndex.Coverage served = TokenIndex.Coverage.NONE;
    private final AtomicLong progress = new AtomicLong();

    /** Creates the only indexer of a column that {@linkplain TokenIndex#suits suits} the index. */
    public TokenIndexer(PointStore store, Column column) {
        this.store = store;
        this.column = column;
        this.view = new MappedView(store);
    }

    @Override
    public int buildWork(int limit) {
        view.begin();
        try {
            if (index == null || (isServed && served.tokens() > retrainingTokens)) {
                index = train();
                isServed = false;
            }
            int steps = extend(index, (long) limit * TOKENS_PER_ROW_OF_LIMIT);
            if (!isServed && index.coverage().rows() >= served.rows()) {
                store.serveTokenIndex(column.id(), index);
                isServed = true;
            }
            served = isServed ? index.coverage() : served;
            progress.addAndGet(steps);
            return steps;
        } finally {
            view.end();
        }
    }

    /** Handles revisions, and then new rows. Returns their number. */
    private int extend(TokenIndex target, long tokenBudget) {
        RecordTable revisions = store.rows().files().revisions();
        int revisionCount = revisions.countUpTo(StoreFiles.SEQUENCE, view.sequence());
        int row = target.coverage().rows();
        // Rows that get their first codes now need no earlier revision.
        int revision = row == 0 ? revisionCount : target.coverage().revisions();
        int steps = 0;
        for (long work = 0; work < tokenBudget && (revision < revisionCount || row < view.rowCount()); steps++) {
            if (revision < revisionCount) {
                int revised = (int) RecordTable.field(revisions.verify(revision++), StoreFiles.ROW);
                // Most revisions change only the payload.
                work += 1
                        + (revised < row && target.version(revised) != version(revised) ? encode(target, revised) : 0);
            } else {
                work += 1 + encode(target, row++);
            }
        }
        if (steps > 0) {
            target.publish(row, revision);
        }
        return steps;
    }

    /** A search of an older snapshot reads the rows whose version is later, including those that are deleted by now. */
    private long version(int row) {
        return view.isLive(row) ? store.rows().blobSequence(row, view.sequence()) : view.sequence();
    }

    /** Returns the number of tokens. */
    private int encode(TokenIndex target, int row) {
        float[][] tokens = read(row);
        if (tokens == null) {
            target.put(row, TokenIndex.UNKNOWN_VERSION, NO_TOKENS);
            return 0;
        }
        target.put(row, version(row), tokens);
        return tokens.length;
    }

    /** Returns null for a damaged value. Searches then read it themselves, and so report it. */
    private float @Nullable [][] read(int row) {
        try {
            return view.isLive(row) && view.read(row, column.id(), scratch).has(column.id())
                    ? scratch.multi(column)
                    : NO_TOKENS;
        } catch (DamagedPointException _) {
            return null;
        }
    }

    /** Samples rows that are spread over the store, and all positions within them. */
    private TokenIndex train() {
        int rows = Math.clamp(view.rowCount(), 1, SAMPLED_ROWS);
        int perRow = Math.max(1, SAMPLED_FLOATS / Math.max(column.dimension(), 128) / rows);
        List<float[]> sample = new ArrayList<>();
        long seenTokens = 0;
        for (long i = 0; i < rows; i++) {
            float[][] tokens = read((int) (i * view.rowCount() / rows));
            if (tokens != null) {
                int count = Math.min(perRow, tokens.length);
                for (long j = 0; j < count; j++) {
                    sample.add(tokens[(int) ((i + j * tokens.length / count) % tokens.length)]);
                }
                seenTokens += tokens.length;
            }
        }
        long storedTokens = Math.max(served.tokens(), seenTokens * view.rowCount() / rows);
        retrainingTokens = RETRAINING_GROWTH * storedTokens + MIN_RETRAINING_TOKENS;
        return new TokenIndex(column, sample.isEmpty() ? List.of(new float[column.dimension()]) : sample);
    }

    @Override
    public long backlog() {
        TokenIndex.Coverage coverage = served;
        long revisions = (long) store.rows().files().revisions().count() - coverage.revisions();
        return Math.max(0, store.rowCount() - coverage.rows()) + Math.clamp(revisions, 0, coverage.rows());
    }

    @Override
    public long indexedRows() {
        return served.rows();
    }

    @Override
    public long progress() {
        return progress.get();
    }

    @Override
    public void close() {
        view.close();
        CloseHelper.close(isServed ? null : index);
        index = null;
    }
}
