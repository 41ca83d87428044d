package io.grape.cli;

import io.grape.platform.file.LockFile;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.agrona.IoUtil;

/** A temporary directory that only its owner can access. If its process is killed, the next process deletes it. */
record ScratchDirectory(Path root, LockFile lock) implements Closeable {
    private static final String PREFIX = "grape-warm-up-";
    private static final String LOCK = "lock";

    /** Created after the lock, so that a directory that is not locked yet does not appear abandoned. */
    private static final String FILES = "files";

    /** Creates a directory in the first parent that is writable and has enough space. */
    static ScratchDirectory create(List<Path> parents, long requiredMib) throws IOException {
        for (Path parent : parents.stream().filter(Files::isWritable).toList()) {
            Path root = Files.createTempDirectory(parent, PREFIX);
            try (DirectoryStream<Path> siblings = Files.newDirectoryStream(parent, PREFIX + "*")) {
                siblings.forEach(sibling -> deleteIfAbandoned(sibling, root));
            }
            if (root.toFile().getUsableSpace() >> 20 >= requiredMib) {
                var directory = new ScratchDirectory(root, Objects.requireNonNull(LockFile.tryAcquire(root, LOCK)));
                Files.createDirectory(directory.files());
                return directory;
            }
            Files.delete(root);
        }
        throw new IOException(
                "none of " + parents + " is writable with " + requiredMib + " MiB free; set java.io.tmpdir");
    }

    private static void deleteIfAbandoned(Path other, Path own) {
        try {
            if (Files.getOwner(other, LinkOption.NOFOLLOW_LINKS).equals(Files.getOwner(own))
                    && Files.exists(other.resolve(FILES))) {
                LockFile released = LockFile.tryAcquire(other, LOCK);
                if (released != null) {
                    new ScratchDirectory(other, released).close();
                }
            }
        } catch (IOException _) {
            // Another process is deleting it.
        }
    }

    /** Returns the directory for the caller's files. */
    Path files() {
        return root.resolve(FILES);
    }

    @Override
    public void close() throws IOException {
        IoUtil.delete(root.toFile(), true);
        lock.close();
    }
}
