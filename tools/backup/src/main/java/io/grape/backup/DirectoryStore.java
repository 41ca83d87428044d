package io.grape.backup;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.common.PrivateFiles;
import io.grape.platform.file.DurableFile;
import io.grape.platform.file.IoErrors;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** Stores objects as files. Directories are created by the first write. */
record DirectoryStore(Path root) implements ObjectStore {
    @Override
    public void put(String key, byte[] content) {
        try {
            DurableFile.createDirectories(folderOf(key));
            DurableFile.replace(folderOf(key), root.resolve(key).getFileName().toString(), ByteBuffer.wrap(content));
        } catch (IOException ex) {
            throw failure("write", key, ex);
        }
    }

    @Override
    public void restrict(String folder) {
        PrivateFiles.restrict(root.resolve(folder), LoggerFactory.getLogger(DirectoryStore.class)::warn);
    }

    @Override
    public byte @Nullable [] get(String key) {
        try {
            return Files.readAllBytes(root.resolve(key));
        } catch (NoSuchFileException absent) {
            return null;
        } catch (IOException ex) {
            throw failure("read", key, ex);
        }
    }

    @Override
    public Map<String, Long> list(String folder) {
        Map<String, Long> sizes = new HashMap<>();
        try (Stream<Path> files = Files.list(root.resolve(folder))) {
            // Unlike Files.size, File.length tolerates a file that is renamed or deleted meanwhile.
            files.forEach(file ->
                    sizes.put(folder + "/" + file.getFileName(), file.toFile().length()));
            return sizes;
        } catch (NoSuchFileException absent) {
            return sizes;
        } catch (IOException ex) {
            throw failure("list", folder, ex);
        }
    }

    @Override
    public void delete(String key) {
        try {
            if (Files.deleteIfExists(root.resolve(key))) {
                DurableFile.syncDirectory(folderOf(key));
            }
        } catch (IOException ex) {
            throw failure("delete", key, ex);
        }
    }

    private Path folderOf(String key) {
        return Objects.requireNonNull(root.resolve(key).getParent());
    }

    private GrapeException failure(String action, String key, IOException cause) {
        return new GrapeException(
                ErrorCode.IO_FAILURE,
                "cannot " + action + " " + root.resolve(key) + ": " + IoErrors.reason(cause)
                        + "; check the path, its permissions and the free space",
                cause);
    }
}
