package io.grape.ingest;

import io.grape.common.PrivateFiles;
import io.grape.ingest.format.InputRow;
import io.grape.model.json.Trees;
import java.io.BufferedOutputStream;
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
import tools.jackson.databind.node.ObjectNode;

/**
 * Records rejected rows as JSON Lines with the fields row, line, id (if known), code, reason and file. It is created
 * on the first rejection. Not thread-safe.
 */
final class RejectFile implements Closeable {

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
        ObjectNode json = Trees.object().put("row", row.number());
        if (row.line() > 0) {
            json.put("line", row.line());
        }
        if (row.hasId()) {
            json.put("id", row.id().toString());
        }
        json.put("code", row.code().name()).put("reason", row.reason());
        if (!row.file().toString().isEmpty()) {
            json.put("file", row.file().toString());
        }
        byte[] line = Trees.toJsonBytes(json);
        OutputStream target = out;
        if (target == null) {
            target = new BufferedOutputStream(Channels.newOutputStream(FileChannel.open(
                    path,
                    Set.of(StandardOpenOption.CREATE, StandardOpenOption.APPEND),
                    PrivateFiles.mode(path, PrivateFiles.FILE))));
            out = target;
        }
        target.write(line);
        target.write('\n');
        length += line.length + 1;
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
