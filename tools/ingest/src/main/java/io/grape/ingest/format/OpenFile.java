package io.grape.ingest.format;

import com.github.luben.zstd.ZstdInputStream;
import com.google.common.io.ByteSource;
import de.siegmar.fastcsv.reader.CsvParseException;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.jhdf.exceptions.UnsupportedHdfException;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.HexFormat;
import java.util.zip.GZIPInputStream;
import org.agrona.CloseHelper;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.exc.StreamConstraintsException;

/** A file being read. Owns the streams and library objects that its reader opens. Not thread-safe. */
final class OpenFile implements AutoCloseable {
    private static final int BUFFER_BYTES = 1 << 16;

    private final Path path;
    private final ArrayDeque<AutoCloseable> resources = new ArrayDeque<>();
    private @Nullable FileChannel channel;
    private boolean isCompressed;

    OpenFile(Path path) {
        this.path = path;
    }

    /** Returns the path, for a library that needs random access. */
    Path seekablePath() throws IOException {
        stream().close();
        if (isCompressed) {
            throw unsupported("this format needs random access; decompress the file first");
        }
        return path;
    }

    <T extends AutoCloseable> T own(T resource) {
        resources.push(resource);
        return resource;
    }

    /** Opens the content from its start, decompressing gzip and zstd. */
    InputStream stream() throws IOException {
        FileChannel opened = own(FileChannel.open(path));
        channel = opened;
        InputStream in = new BufferedInputStream(Channels.newInputStream(opened), BUFFER_BYTES);
        boolean isGzip = startsWith(in, "1f8b08");
        isCompressed = isGzip || startsWith(in, "28b52ffd");
        return isCompressed
                ? own(new BufferedInputStream(
                        isGzip ? new GZIPInputStream(in, BUFFER_BYTES) : new ZstdInputStream(in), BUFFER_BYTES))
                : in;
    }

    /** Opens the content as UTF-8, after any byte order mark. */
    InputStream text() throws IOException {
        InputStream in = stream();
        if (startsWith(in, "fffe") || startsWith(in, "feff")) {
            ByteSource bytes = new ByteSource() {
                @Override
                public InputStream openStream() {
                    return in;
                }
            };
            return bytes.asCharSource(StandardCharsets.UTF_16)
                    .asByteSource(StandardCharsets.UTF_8)
                    .openBufferedStream();
        }
        in.skipNBytes(startsWith(in, "efbbbf") ? 3 : 0);
        return in;
    }

    /** Opens the {@link #text} at an offset in bytes. */
    InputStream textAt(long offset) throws IOException {
        InputStream in = text();
        in.skipNBytes(offset);
        return in;
    }

    /** Returns a parser at the first token after an offset in the {@link #text}. */
    JsonParser jsonAt(long offset) throws IOException {
        JsonParser parser = own(JsonValues.JSON.createParser(textAt(offset)));
        parser.nextToken();
        return parser;
    }

    private static boolean startsWith(InputStream in, String hex) throws IOException {
        in.mark(hex.length());
        byte[] prefix = in.readNBytes(hex.length() / 2);
        in.reset();
        return HexFormat.of().formatHex(prefix).equals(hex);
    }

    /** Returns the length of the open stream in bytes, or -1 if it is compressed. */
    long length() throws IOException {
        return isCompressed ? -1 : Files.size(path);
    }

    /** Returns the fraction of the file that the latest stream has read. */
    double progress() throws IOException {
        return channel == null || !channel.isOpen() ? 1 : channel.position() / (double) Math.max(1, channel.size());
    }

    GrapeException corrupt(String text) {
        return new GrapeException(ErrorCode.DATA_CORRUPT, path + ": " + text);
    }

    GrapeException unsupported(String text) {
        return new GrapeException(ErrorCode.DATA_FORMAT_UNSUPPORTED, path + ": " + text);
    }

    GrapeException needsOption(String text) {
        return new GrapeException(ErrorCode.INVALID_CONFIGURATION, path + ": " + text);
    }

    /** Classifies a reader's failure. Libraries allocate from unchecked lengths, so corruption can exhaust memory. */
    GrapeException translate(String format, Throwable failure) throws FileSystemException {
        if (failure instanceof FileSystemException inaccessible) {
            throw inaccessible;
        }
        if (failure instanceof GrapeException known) {
            return known;
        }
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof CharacterCodingException) {
                return unsupported("the text is not UTF-8; save it as 'CSV UTF-8', or convert it with iconv");
            }
            if (cause instanceof CsvParseException && cause.getCause() instanceof CsvParseException reason) {
                return corrupt(cause.getMessage() + ": " + reason.getMessage() + "; check the quotes in that row");
            }
            if (cause instanceof UnsupportedHdfException) {
                return unsupported(cause.getMessage()
                        + "; write the file without h5py's libver=\"latest\" or special filters, or save it as npz");
            }
            // The reader libraries throw these for valid files that need a feature, codec or size they do not support.
            if (cause instanceof UnsupportedOperationException
                    || cause instanceof LinkageError
                    || cause instanceof StreamConstraintsException) {
                return unsupported(
                        cause.getMessage() + "; save the data as Parquet with Snappy or zstd, or as JSON Lines");
            }
        }
        return new GrapeException(
                ErrorCode.DATA_CORRUPT,
                path + ": cannot be read as " + format + ": "
                        + failure.getClass().getSimpleName() + ": " + failure.getMessage(),
                failure);
    }

    @Override
    public void close() {
        CloseHelper.quietCloseAll(resources);
    }
}
