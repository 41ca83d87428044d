package io.grape.ingest.format;

import dev.hardwood.InputFile;
import dev.hardwood.metadata.ParsedFooter;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.apache.parquet.format.ColumnChunk;
import org.apache.parquet.format.ColumnMetaData;
import org.apache.parquet.format.DataPageHeader;
import org.apache.parquet.format.DataPageHeaderV2;
import org.apache.parquet.format.FileMetaData;
import org.apache.parquet.format.OffsetIndex;
import org.apache.parquet.format.PageHeader;
import org.apache.parquet.format.PageLocation;
import org.apache.parquet.format.RowGroup;
import org.apache.parquet.format.Util;

/**
 * Presents a Parquet file as if it were followed by offset indexes and a footer that refers to them. Thread-safe.
 *
 * <p>Hardwood reads a column chunk above 2 GiB only through an offset index. By default, Arrow writes none, and puts a
 * million rows in one group. Hardwood has no public API for page headers and footers, so this class uses Apache
 * Parquet's own Thrift structures; see parquet.thrift in the format's specification.
 */
final class IndexedInputFile implements InputFile {
    private static final int MAX_HEADER_BYTES = 64 << 10;
    private static final byte[] MAGIC = "PAR1".getBytes(StandardCharsets.US_ASCII);

    private final InputFile file;
    private final byte[] suffix;

    private IndexedInputFile(InputFile file, byte[] suffix) {
        this.file = file;
        this.suffix = suffix;
    }

    /** Returns an equivalent file in which every column chunk above {@code maxChunkBytes} has an offset index. */
    static InputFile of(InputFile file, long maxChunkBytes) throws IOException {
        file.open();
        // Hardwood reads the footer first, so that it reports any damage.
        boolean needsIndex = ParsedFooter.readFrom(file).metaData().rowGroups().stream()
                .flatMap(group -> group.columns().stream())
                .anyMatch(chunk ->
                        chunk.offsetIndexOffset() == null && chunk.metaData().totalCompressedSize() > maxChunkBytes);
        if (!needsIndex) {
            return file;
        }
        FileMetaData footer = readFooter(file);
        ByteArrayOutputStream suffix = new ByteArrayOutputStream();
        for (RowGroup group : Objects.requireNonNull(footer.getRow_groups())) {
            for (ColumnChunk chunk : Objects.requireNonNull(group.getColumns())) {
                ColumnMetaData column = Objects.requireNonNull(chunk.getMeta_data());
                if (!chunk.isSetOffset_index_offset() && column.getTotal_compressed_size() > maxChunkBytes) {
                    int start = suffix.size();
                    Util.writeOffsetIndex(new OffsetIndex(pages(file, column, group.getNum_rows())), suffix);
                    chunk.setOffset_index_offset(file.length() + start).setOffset_index_length(suffix.size() - start);
                }
            }
        }
        int footerStart = suffix.size();
        Util.writeFileMetaData(footer, suffix);
        suffix.writeBytes(ByteBuffer.allocate(Integer.BYTES)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putInt(suffix.size() - footerStart)
                .array());
        suffix.writeBytes(MAGIC);
        return new IndexedInputFile(file, suffix.toByteArray());
    }

    private static FileMetaData readFooter(InputFile file) throws IOException {
        long end = file.length() - MAGIC.length - Integer.BYTES;
        int length = file.readRange(end, Integer.BYTES)
                .order(ByteOrder.LITTLE_ENDIAN)
                .getInt();
        return Util.readFileMetaData(streamOf(file.readRange(end - length, length)));
    }

    /** Locates the data pages. The first rows of a list column are placeholders, which only a filter would use. */
    private static List<PageLocation> pages(InputFile file, ColumnMetaData chunk, long rows) throws IOException {
        List<PageLocation> pages = new ArrayList<>();
        // Some writers give an offset of 0 for a dictionary that does not exist.
        long start =
                chunk.getDictionary_page_offset() > 0 ? chunk.getDictionary_page_offset() : chunk.getData_page_offset();
        long end = start + chunk.getTotal_compressed_size();
        long values = 0;
        for (long offset = start; offset < end; ) {
            int readBytes = (int) Math.min(MAX_HEADER_BYTES, end - offset);
            ByteArrayInputStream input = streamOf(file.readRange(offset, readBytes));
            PageHeader header = Util.readPageHeader(input);
            int length = Math.addExact(readBytes - input.available(), header.getCompressed_page_size());
            int pageValues = valueCount(header);
            if (pageValues > 0) {
                pages.add(new PageLocation(offset, length, chunk.getNum_values() == rows ? values : pages.size()));
            }
            values += pageValues;
            offset += length;
        }
        return pages;
    }

    /** Returns 0 for a page that is not a data page. */
    private static int valueCount(PageHeader header) {
        DataPageHeader version1 = header.getData_page_header();
        if (version1 != null) {
            return version1.getNum_values();
        }
        DataPageHeaderV2 version2 = header.getData_page_header_v2();
        return version2 == null ? 0 : version2.getNum_values();
    }

    private static ByteArrayInputStream streamOf(ByteBuffer buffer) {
        byte[] bytes = new byte[buffer.remaining()];
        buffer.get(bytes);
        return new ByteArrayInputStream(bytes);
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
