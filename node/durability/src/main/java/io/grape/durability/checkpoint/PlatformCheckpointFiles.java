package io.grape.durability.checkpoint;

import io.grape.platform.file.Directories;
import io.grape.platform.file.DurableFile;
import io.grape.vectors.segment.DiskReads;
import io.grape.vectors.segment.StoreImage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;

/** Implements {@link CheckpointFiles} on the real file system. */
public final class PlatformCheckpointFiles implements CheckpointFiles {
    @Override
    public List<Path> list(Path directory, String suffix) throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        return Directories.list(directory, name -> name.endsWith(suffix));
    }

    @Override
    public byte[] read(Path file) throws IOException {
        return DiskReads.readAllBytes(file);
    }

    @Override
    public void write(Path file, byte[] bytes) throws IOException {
        Files.write(file, bytes);
    }

    @Override
    public void createDirectories(Path directory) throws IOException {
        DurableFile.createDirectories(directory);
    }

    @Override
    public void writeAt(Path file, ByteBuffer bytes, long position) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            long filePosition = position;
            while (bytes.hasRemaining()) {
                filePosition += channel.write(bytes, filePosition);
            }
        }
    }

    @Override
    public void syncStore(StoreImage image) {
        image.sync();
    }

    @Override
    public void sync(Path file) throws IOException {
        DurableFile.sync(file);
    }

    @Override
    public void rename(Path from, Path to) throws IOException {
        Files.move(from, to, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    }

    @Override
    public void syncDirectory(Path directory) throws IOException {
        DurableFile.syncDirectory(directory);
    }

    @Override
    public void delete(Path path) throws IOException {
        Directories.deleteTree(path);
    }
}
