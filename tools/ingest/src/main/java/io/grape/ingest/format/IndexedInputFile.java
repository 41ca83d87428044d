package io.grape.ingest.format;

import dev.hardwood.InputFile;
import dev.hardwood.internal.metadata.PageHeader;
import dev.hardwood.internal.thrift.FileMetaDataWriter;
import dev.hardwood.internal.thrift.OffsetIndexWriter;
import dev.hardwood.internal.thrift.PageHeaderReader;
import dev.hardwood.internal.thrift.ThriftCompactReader;
import dev.hardwood.internal.thrift.ThriftCompactWriter;
import dev.hardwood.metadata.ColumnChunk;
import dev.hardwood.metadata.FileMetaData;
import dev.hardwood.metadata.OffsetIndex;
import dev.hardwood.metadata.PageLocation;
import dev.hardwood.metadata.ParsedFooter;
import dev.hardwood.metadata.RowGroup;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * Presents a Parquet file as if it were followed by offset indexes and a footer that refers to them. Thread-safe.
 *
 * <p>Hardwood reads a column chunk above 2 GiB only through an offset index. By default, Arrow writes none, and puts a
 * million rows in one group. The library has no public API for page headers and footers.
 */
final class IndexedInputFile implements InputFile {
    private static final int MAX_HEADER_BYTES = 64 << 10;

    private final InputFile file;
    private final byte[] suffix;

    private IndexedInputFile(InputFile file, byte[] suffix) {
        this.file = file;
        this.suffix = suffix;
    }

    /** Returns an equivalent file in which every column chunk above {@code maxChunkBytes} has an offset index. */
    static InputFile of(InputFile file, long maxChunkBytes) throws IOException {
        FileMetaData original = ParsedFooter.readFrom(file).metaData();
        ByteArrayOutputStream suffix = new ByteArrayOutputStream();
        List<RowGroup> groups = new ArrayList<>();
        for (RowGroup group : original.rowGroups()) {
            List<ColumnChunk> chunks = new ArrayList<>();
            for (ColumnChunk chunk : group.columns()) {
                if (chunk.offsetIndexOffset() != null || chunk.metaData().totalCompressedSize() <= maxChunkBytes) {
                    chunks.add(chunk);
                } else {
                    ThriftCompactWriter index = new ThriftCompactWriter();
                    OffsetIndexWriter.write(index, new OffsetIndex(pages(file, chunk, group.numRows()), null));
                    chunks.add(new ColumnChunk(
                            chunk.metaData(),
                            file.length() + suffix.size(),
                            index.size(),
                            null,
                            null,
                            chunk.filePath()));
                    suffix.writeBytes(index.toByteArray());
                }
            }
            groups.add(new RowGroup(chunks, group.totalByteSize(), group.numRows()));
        }
        if (suffix.size() == 0) {
            return file;
        }
        ThriftCompactWriter footer = new ThriftCompactWriter();
        FileMetaDataWriter.write(
                footer,
                new FileMetaData(
                        original.version(),
                        original.schema(),
                        original.numRows(),
                        groups,
                        original.keyValueMetadata(),
                        original.createdBy(),
                        original.columnOrders()));
        suffix.writeBytes(footer.toByteArray());
        suffix.writeBytes(ByteBuffer.allocate(Integer.BYTES)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putInt(footer.size())
                .array());
        suffix.writeBytes("PAR1".getBytes(StandardCharsets.US_ASCII));
        return new IndexedInputFile(file, suffix.toByteArray());
    }

    /** Locates the data pages. The first rows of a list column are placeholders, which only a filter would use. */
    private static List<PageLocation> pages(InputFile file, ColumnChunk chunk, long rows) throws IOException {
        List<PageLocation> pages = new ArrayList<>();
        long end = chunk.chunkStartOffset() + chunk.metaData().totalCompressedSize();
        long values = 0;
        for (long offset = chunk.chunkStartOffset(); offset < end; ) {
            var reader =
                    new ThriftCompactReader(file.readRange(offset, (int) Math.min(MAX_HEADER_BYTES, end - offset)));
            PageHeader header = PageHeaderReader.read(reader);
            int length = Math.addExact(reader.getBytesRead(), header.compressedPageSize());
            int pageValues = header.dataPageHeader() != null
                    ? header.dataPageHeader().numValues()
                    : header.dataPageHeaderV2() != null
                            ? header.dataPageHeaderV2().numValues()
                            : 0;
            if (pageValues > 0) {
                pages.add(
                        new PageLocation(offset, length, chunk.metaData().numValues() == rows ? values : pages.size()));
            }
            values += pageValues;
            offset += length;
        }
        return pages;
    }

    @Override
    public void open() throws IOException {
        file.open();
    }

    @Override
    public ByteBuffer readRange(long offset, int count) throws IOException {
        int stored = Math.clamp(file.length() - offset, 0, count);
        if (stored == count) {
            return file.readRange(offset, count);
        }
        return ByteBuffer.allocate(count)
                .put(file.readRange(file.length() - stored, stored))
                .put(suffix, (int) (offset + stored - file.length()), count - stored)
                .flip();
    }

    @Override
    public long length() throws IOException {
        return file.length() + suffix.length;
    }

    @Override
    public String name() {
        return file.name();
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
