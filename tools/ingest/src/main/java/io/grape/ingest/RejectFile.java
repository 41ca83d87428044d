package io.grape.ingest;

import io.grape.codecs.PrivateFiles;
import io.grape.ingest.format.InputRow;
import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonEncoding;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;

/**
 * Records rejected rows as JSON Lines with the fields row, line, id (if known), code, reason and file. It is created
 * on the first rejection. Not thread-safe.
 */
final class RejectFile implements Closeable {
    private final JsonFactory json = new JsonFactory();
    private final Path path;
    private long count;
    private long length;
    private @Nullable OutputStream out;

    /** Truncates an existing file to its checkpointed length, because rows after the checkpoint are processed again. */
    RejectFile(Path path, long count, long length) throws IOException {
        this.path = path;
        this.count = count;
        this.length = length;
        if (Files.exists(path)) {
            try (FileChannel channel = FileChannel.open(path, StandardOpenOption.WRITE)) {
                channel.truncate(length);
            }
        }
    }

    void add(InputRow row) throws IOException {
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        try (JsonGenerator object = json.createGenerator(ObjectWriteContext.empty(), line, JsonEncoding.UTF8)) {
            object.writeStartObject();
            object.writeNumberProperty("row", row.number());
            if (row.line() > 0) {
                object.writeNumberProperty("line", row.line());
            }
            if (row.hasId()) {
                object.writeStringProperty("id", row.id().toString());
            }
            object.writeStringProperty("code", row.code().name());
            object.writeStringProperty("reason", row.reason());
            if (!row.file().toString().isEmpty()) {
                object.writeStringProperty("file", row.file().toString());
            }
            object.writeEndObject();
        }
        line.write('\n');
        OutputStream target = out;
        if (target == null) {
            target = new BufferedOutputStream(Channels.newOutputStream(FileChannel.open(
                    path,
                    Set.of(StandardOpenOption.CREATE, StandardOpenOption.APPEND),
                    PrivateFiles.mode(path, PrivateFiles.FILE))));
            out = target;
        }
        line.writeTo(target);
        length += line.size();
        count++;
    }

    /** Flushes buffered records to the OS. Must be called before saving a checkpoint that covers them. */
    void flush() throws IOException {
        if (out != null) {
            out.flush();
        }
    }

    long count() {
        return count;
    }

    /** Returns the file length in bytes, including buffered records. */
    long length() {
        return length;
    }

    @Override
    public void close() throws IOException {
        if (out != null) {
            out.close();
        }
    }
}
