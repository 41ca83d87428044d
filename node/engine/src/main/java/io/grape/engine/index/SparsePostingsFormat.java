package io.grape.engine.index;

import java.io.IOException;
import org.agrona.collections.IntArrayList;
import org.apache.lucene.codecs.BlockTermState;
import org.apache.lucene.codecs.CodecUtil;
import org.apache.lucene.codecs.FieldsConsumer;
import org.apache.lucene.codecs.FieldsProducer;
import org.apache.lucene.codecs.PostingsFormat;
import org.apache.lucene.codecs.PostingsReaderBase;
import org.apache.lucene.codecs.PushPostingsWriterBase;
import org.apache.lucene.codecs.lucene103.blocktree.Lucene103BlockTreeTermsReader;
import org.apache.lucene.codecs.lucene103.blocktree.Lucene103BlockTreeTermsWriter;
import org.apache.lucene.index.FieldInfo;
import org.apache.lucene.index.ImpactsEnum;
import org.apache.lucene.index.IndexFileNames;
import org.apache.lucene.index.NumericDocValues;
import org.apache.lucene.index.PostingsEnum;
import org.apache.lucene.index.SegmentReadState;
import org.apache.lucene.index.SegmentWriteState;
import org.apache.lucene.index.TermState;
import org.apache.lucene.store.DataInput;
import org.apache.lucene.store.DataOutput;
import org.apache.lucene.store.IndexInput;
import org.apache.lucene.store.IndexOutput;
import org.apache.lucene.util.BytesRef;
import org.apache.lucene.util.IOUtils;
import org.jspecify.annotations.Nullable;

/**
 * Stores the postings of a {@link SparseField} so that a search needs no decoding, under Lucene's own term dictionary. Lucene's
 * format would pack the weights into bits, which saves little, because they use all 31. Public for Lucene's service loader.
 *
 * <table>
 * <caption>A posting list (format version 2), little-endian</caption>
 * <tr><th>Bytes</th><th>Content</th></tr>
 * <tr><td>1 to 5</td><td>The number of blocks</td></tr>
 * <tr><td>12 per block</td><td>Its last document, its largest frequency, and the number of postings up to its end</td></tr>
 * <tr><td>6 per posting</td><td>The distance to the last document of its block (2 bytes), and the frequency (4)</td></tr>
 * <tr><td>1 per document of the segment</td><td>For a common term only, its {@link DenseLevels}</td></tr>
 * </table>
 */
public final class SparsePostingsFormat extends PostingsFormat {
    private static final String NAME = "GrapeSparse";
    private static final String EXTENSION = "weights";
    private static final int VERSION = 2;

    /** A third of Lucene's default, because a query looks up dozens of terms, and decodes each one's block up to that term. */
    private static final int MIN_TERMS_PER_BLOCK = 8;

    public SparsePostingsFormat() {
        super(NAME);
    }

    @Override
    public FieldsConsumer fieldsConsumer(SegmentWriteState state) throws IOException {
        String name = IndexFileNames.segmentFileName(state.segmentInfo.name, state.segmentSuffix, EXTENSION);
        IndexOutput file = state.directory.createOutput(name, state.context);
        try {
            return new Lucene103BlockTreeTermsWriter(
                    state, new Writer(file, state.segmentInfo.maxDoc()), MIN_TERMS_PER_BLOCK, 2 * MIN_TERMS_PER_BLOCK);
        } catch (IOException | RuntimeException ex) {
            IOUtils.closeWhileHandlingException(file);
            throw ex;
        }
    }

    @Override
    public FieldsProducer fieldsProducer(SegmentReadState state) throws IOException {
        String name = IndexFileNames.segmentFileName(state.segmentInfo.name, state.segmentSuffix, EXTENSION);
        IndexInput file = state.directory.openInput(name, state.context);
        try {
            return new Lucene103BlockTreeTermsReader(new Reader(file, state.segmentInfo.maxDoc()), state);
        } catch (IOException | RuntimeException ex) {
            IOUtils.closeWhileHandlingException(file);
            throw ex;
        }
    }

    /** The dictionary's entry for a term. */
    private static final class ListStart extends BlockTermState {
        private long position;

        @Override
        public void copyFrom(TermState other) {
            super.copyFrom(other);
            position = ((ListStart) other).position;
        }
    }

    private static final class Writer extends PushPostingsWriterBase {
        private final IndexOutput file;
        private final int maxDoc;
        private final IntArrayList docs = new IntArrayList();
        private final IntArrayList frequencies = new IntArrayList();
        private final IntArrayList blockEnds = new IntArrayList();
        private long encodedPosition;

        Writer(IndexOutput file, int maxDoc) {
            this.file = file;
            this.maxDoc = maxDoc;
        }

        @Override
        public void init(IndexOutput terms, SegmentWriteState state) throws IOException {
            CodecUtil.writeIndexHeader(file, NAME, VERSION, state.segmentInfo.getId(), state.segmentSuffix);
        }

        @Override
        public BlockTermState newTermState() {
            return new ListStart();
        }

        @Override
        public void startTerm(@Nullable NumericDocValues norms) {
            docs.clear();
            frequencies.clear();
            blockEnds.clear();
        }

        @Override
        public void startDoc(int doc, int frequency) {
            int blockStart = blockEnds.isEmpty() ? 0 : blockEnds.getInt(blockEnds.size() - 1);
            int blockSize = docs.size() - blockStart;
            if (blockSize == SparsePostings.BLOCK_SIZE
                    || (blockSize > 0 && doc - docs.getInt(blockStart) > Character.MAX_VALUE)) {
                blockEnds.addInt(docs.size());
            }
            docs.addInt(doc);
            frequencies.addInt(frequency);
        }

        /** Lucene calls this only for fields that are indexed with positions, which no {@link SparseField} is. */
        @Override
        public void addPosition(int position, BytesRef payload, int startOffset, int endOffset) {
            throw new UnsupportedOperationException("a sparse field has no positions");
        }

        @Override
        public void finishDoc() {}

        @Override
        public void finishTerm(BlockTermState term) throws IOException {
            ((ListStart) term).position = file.getFilePointer();
            blockEnds.addInt(docs.size());
            file.writeVInt(blockEnds.size());
            for (int block = 0, i = 0; block < blockEnds.size(); block++) {
                int maxFrequency = 0;
                for (; i < blockEnds.getInt(block); i++) {
                    maxFrequency = Math.max(maxFrequency, frequencies.getInt(i));
                }
                file.writeInt(docs.getInt(i - 1));
                file.writeInt(maxFrequency);
                file.writeInt(i);
            }
            for (int block = 0, i = 0; block < blockEnds.size(); block++) {
                for (int end = blockEnds.getInt(block); i < end; i++) {
                    file.writeShort((short) (docs.getInt(end - 1) - docs.getInt(i)));
                    file.writeInt(frequencies.getInt(i));
                }
            }
            if (DenseLevels.existFor(docs.size(), maxDoc)) {
                writeLevels();
            }
        }

        private void writeLevels() throws IOException {
            int maxFrequency = frequencies.intStream().max().orElseThrow();
            byte[] levels = new byte[DenseLevels.bytes(maxDoc)];
            for (int i = 0; i < docs.size(); i++) {
                levels[docs.getInt(i)] = DenseLevels.level(frequencies.getInt(i), maxFrequency);
            }
            file.writeBytes(levels, levels.length);
        }

        @Override
        public void encodeTerm(DataOutput terms, FieldInfo field, BlockTermState term, boolean isAbsolute)
                throws IOException {
            long position = ((ListStart) term).position;
            terms.writeVLong(isAbsolute ? position : position - encodedPosition);
            encodedPosition = position;
        }

        @Override
        public void close() throws IOException {
            try (file) {
                CodecUtil.writeFooter(file);
            }
        }
    }

    private static final class Reader extends PostingsReaderBase {
        private final IndexInput file;
        private final int maxDoc;

        Reader(IndexInput file, int maxDoc) {
            this.file = file;
            this.maxDoc = maxDoc;
        }

        @Override
        public void init(IndexInput terms, SegmentReadState state) throws IOException {
            CodecUtil.checkIndexHeader(file, NAME, VERSION, VERSION, state.segmentInfo.getId(), state.segmentSuffix);
            CodecUtil.retrieveChecksum(file);
        }

        @Override
        public BlockTermState newTermState() {
            return new ListStart();
        }

        @Override
        public void decodeTerm(DataInput terms, FieldInfo field, BlockTermState term, boolean isAbsolute)
                throws IOException {
            ListStart start = (ListStart) term;
            start.position = (isAbsolute ? 0 : start.position) + terms.readVLong();
        }

        @Override
        public PostingsEnum postings(FieldInfo field, BlockTermState term, @Nullable PostingsEnum reuse, int flags)
                throws IOException {
            return impacts(field, term, flags);
        }

        @Override
        public ImpactsEnum impacts(FieldInfo field, BlockTermState term, int flags) throws IOException {
            IndexInput list = file.clone();
            list.seek(((ListStart) term).position);
            return new SparsePostings(list, term.docFreq, DenseLevels.existFor(term.docFreq, maxDoc));
        }

        @Override
        public void checkIntegrity() throws IOException {
            CodecUtil.checksumEntireFile(file);
        }

        @Override
        public void close() throws IOException {
            file.close();
        }
    }
}
