package io.grape.engine.index;

import java.io.IOException;
import org.apache.lucene.index.FreqAndNormBuffer;
import org.apache.lucene.index.Impacts;
import org.apache.lucene.index.ImpactsEnum;
import org.apache.lucene.store.IndexInput;
import org.apache.lucene.util.BitUtil;
import org.apache.lucene.util.BytesRef;
import org.jspecify.annotations.Nullable;

/** Reads one posting list of {@link SparsePostingsFormat}. Not thread-safe. */
final class SparsePostings extends ImpactsEnum {
    static final int BLOCK_SIZE = 128;

    private static final int POSTING_BYTES = Character.BYTES + Integer.BYTES;

    /** The offsets within a block's entry in {@link #table}. */
    private static final int LAST_DOC = 0;

    private static final int MAX_FREQUENCY = 1;
    private static final int END = 2;
    private static final int ENTRY_INTS = 3;

    /** Level n of the impacts covers 2^n blocks, so the last one covers a window of {@link MaxScoreSearch} in any list. */
    private static final int LEVELS = 7;

    private final IndexInput file;
    private final int length;
    private final boolean hasLevels;
    private final int[] table;
    private final long postingsStart;
    private final byte[] block;
    private final BlockImpacts impacts = new BlockImpacts();

    /** The table entry, the last document and the size of {@link #block}. */
    private int entry;

    private int lastDoc = -1;
    private int blockBytes;

    /** The current posting in {@link #block}, and its document. */
    private int offset;

    private int doc = -1;

    SparsePostings(IndexInput file, int length, boolean hasLevels) throws IOException {
        this.file = file;
        this.length = length;
        this.hasLevels = hasLevels;
        this.table = new int[file.readVInt() * ENTRY_INTS];
        file.readInts(table, 0, table.length);
        this.postingsStart = file.getFilePointer();
        this.block = new byte[Math.min(length, BLOCK_SIZE) * POSTING_BYTES];
    }

    @Nullable
    DenseLevels levels() {
        long start = postingsStart + (long) length * POSTING_BYTES;
        return hasLevels ? new DenseLevels(file.clone(), start, maxFrequency(0, table.length)) : null;
    }

    private int maxFrequency(int fromEntry, int toEntry) {
        int frequency = 0;
        for (int i = fromEntry; i < toEntry; i += ENTRY_INTS) {
            frequency = Math.max(frequency, table[i + MAX_FREQUENCY]);
        }
        return frequency;
    }

    /**
     * Adds the products of a weight and the magnitudes from the current document on, up to the end of a window.
     *
     * @return the number of postings
     */
    int addProducts(double weight, ScoreWindow window) throws IOException {
        int start = window.start();
        int end = window.end();
        int count = 0;
        while (doc < end) {
            int limit = lastDoc < end ? blockBytes : find(end);
            int lastSlot = lastDoc - start;
            for (int i = offset; i < limit; i += POSTING_BYTES) {
                window.add(lastSlot - distance(i), weight * SparseField.magnitude(frequency(i)));
            }
            count += (limit - offset) / POSTING_BYTES;
            offset = limit - POSTING_BYTES;
            nextDoc();
        }
        return count;
    }

    @Override
    public int nextDoc() throws IOException {
        offset += POSTING_BYTES;
        if (offset >= blockBytes) {
            return advance(lastDoc + 1);
        }
        doc = lastDoc - distance(offset);
        return doc;
    }

    @Override
    public int advance(int target) throws IOException {
        if (target > lastDoc) {
            entry = findEntry(entry, target);
            if (table[entry + LAST_DOC] < target) {
                doc = NO_MORE_DOCS;
                return doc;
            }
            int first = entry == 0 ? 0 : table[entry - ENTRY_INTS + END];
            lastDoc = table[entry + LAST_DOC];
            blockBytes = (table[entry + END] - first) * POSTING_BYTES;
            offset = 0;
            file.seek(postingsStart + (long) first * POSTING_BYTES);
            file.readBytes(block, 0, blockBytes);
        }
        offset = find(target);
        doc = lastDoc - distance(offset);
        return doc;
    }

    /** Returns the entry of the first block that reaches a document, or else of the last block. */
    private int findEntry(int from, int target) {
        int found = from;
        while (found + ENTRY_INTS < table.length && table[found + LAST_DOC] < target) {
            found += ENTRY_INTS;
        }
        return found;
    }

    /** Returns the offset of the first posting that reaches a document of this block. */
    private int find(int target) {
        int maxDistance = lastDoc - target;
        int found = offset;
        int stride = 8 * POSTING_BYTES;
        while (found + stride < blockBytes && distance(found + stride) > maxDistance) {
            found += stride;
        }
        while (distance(found) > maxDistance) {
            found += POSTING_BYTES;
        }
        return found;
    }

    private int distance(int posting) {
        return Short.toUnsignedInt((short) BitUtil.VH_LE_SHORT.get(block, posting));
    }

    private int frequency(int posting) {
        return (int) BitUtil.VH_LE_INT.get(block, posting + Character.BYTES);
    }

    @Override
    public int freq() {
        return frequency(offset);
    }

    @Override
    public int docID() {
        return doc;
    }

    @Override
    public long cost() {
        return length;
    }

    @Override
    public void advanceShallow(int target) {
        impacts.first = findEntry(Math.max(impacts.first, entry), target);
    }

    @Override
    public Impacts getImpacts() {
        return impacts;
    }

    @Override
    public int nextPosition() {
        return -1;
    }

    @Override
    public int startOffset() {
        return -1;
    }

    @Override
    public int endOffset() {
        return -1;
    }

    @Override
    public @Nullable BytesRef getPayload() {
        return null;
    }

    /** The largest frequencies in runs of blocks that begin at the target of {@link #advanceShallow}. */
    private final class BlockImpacts extends Impacts {
        private final FreqAndNormBuffer maximum = new FreqAndNormBuffer();
        private int first;

        @Override
        public int numLevels() {
            return LEVELS;
        }

        @Override
        public int getDocIdUpTo(int level) {
            return end(level) == table.length ? NO_MORE_DOCS : table[end(level) - ENTRY_INTS + LAST_DOC];
        }

        @Override
        public FreqAndNormBuffer getImpacts(int level) {
            maximum.size = 0;
            maximum.add(maxFrequency(first, end(level)), 1);
            return maximum;
        }

        private int end(int level) {
            return Math.min(table.length, first + (ENTRY_INTS << level));
        }
    }
}
