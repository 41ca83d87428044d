package io.grape.durability.replica;

import io.grape.durability.checkpoint.CheckpointFiles;
import io.grape.durability.checkpoint.PlatformCheckpointFiles;
import io.grape.vectors.segment.StoreImage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Simulates power loss by tracking which file contents and directory entries were synced. Each unsynced page or entry
 * survives at random, including pages written through a memory mapping.
 *
 * <p>Id maps are derived data that need no syncing, so a store's id map files survive or are lost together.
 */
final class PowerLossDisk implements CheckpointFiles {
    private static final int PAGE_BYTES = 4096;

    /** A file or directory, independent of its name. */
    private static final class Inode {
        private byte @Nullable [] synced;
        private Map<String, Inode> names = new LinkedHashMap<>();

        /** Whether a rename took its name, which is atomic: the name refers to one of the two files. */
        private boolean isReplaced;
    }

    private final CheckpointFiles delegate = new PlatformCheckpointFiles();
    private final Path root;
    private final Map<Path, Inode> live = new TreeMap<>();
    private int storeSyncs;

    PowerLossDisk(Path root) {
        this.root = root;
    }

    /** Returns the number of store syncs. */
    synchronized int storeSyncCount() {
        return storeSyncs;
    }

    private Inode node(Path path) {
        return live.computeIfAbsent(path, key -> new Inode());
    }

    @Override
    public synchronized List<Path> list(Path directory, String suffix) throws IOException {
        return delegate.list(directory, suffix);
    }

    @Override
    public synchronized byte[] read(Path file) throws IOException {
        return delegate.read(file);
    }

    @Override
    public synchronized void write(Path file, byte[] bytes) throws IOException {
        delegate.write(file, bytes);
        node(file);
    }

    @Override
    public synchronized void createDirectories(Path directory) throws IOException {
        Files.createDirectories(directory);
        for (Path current = directory; !current.equals(root); current = current.getParent()) {
            node(current.getParent()).names.put(current.getFileName().toString(), node(current));
        }
    }

    @Override
    public synchronized void writeAt(Path file, ByteBuffer bytes, long position) throws IOException {
        delegate.writeAt(file, bytes, position);
        node(file);
    }

    @Override
    public synchronized void syncStore(StoreImage image) {
        try {
            for (Path file : image.unsyncedFiles()) {
                sync(file);
            }
            if (image.hasUnsyncedDirectory()) {
                syncDirectory(image.directory());
            }
            storeSyncs++;
        } catch (IOException ex) {
            throw new UncheckedIOException(ex);
        }
    }

    @Override
    public synchronized void sync(Path file) throws IOException {
        node(file).synced = Files.readAllBytes(file);
    }

    @Override
    public synchronized void rename(Path from, Path to) throws IOException {
        delegate.rename(from, to);
        node(to).isReplaced = true;
        Map<Path, Inode> moved = new HashMap<>();
        live.keySet().removeIf(path -> path.startsWith(to));
        live.entrySet().removeIf(entry -> {
            if (!entry.getKey().startsWith(from)) {
                return false;
            }
            Path relative = from.relativize(entry.getKey());
            moved.put(relative.toString().isEmpty() ? to : to.resolve(relative), entry.getValue());
            return true;
        });
        live.putAll(moved);
    }

    @Override
    public synchronized void syncDirectory(Path directory) throws IOException {
        Map<String, Inode> names = new LinkedHashMap<>();
        for (Path child : children(directory)) {
            names.put(child.getFileName().toString(), node(child));
        }
        node(directory).names = names;
    }

    @Override
    public synchronized void delete(Path path) throws IOException {
        delegate.delete(path);
        live.keySet().removeIf(tracked -> tracked.startsWith(path));
    }

    /** Treats everything under a path as already synced. */
    synchronized void markDurable(Path path) throws IOException {
        if (Files.isDirectory(path)) {
            for (Path child : children(path)) {
                markDurable(child);
            }
            syncDirectory(path);
        } else {
            sync(path);
        }
    }

    private static List<Path> children(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> paths = Files.list(directory)) {
            return paths.sorted().toList();
        }
    }

    /** Writes to {@code target} what would survive of the given subdirectories if power were lost now. */
    synchronized void powerCut(Random random, Path target, String... directories) throws IOException {
        for (String name : directories) {
            writeSurvivors(node(root.resolve(name)), root.resolve(name), target.resolve(name), random);
        }
    }

    private void writeSurvivors(Inode directory, @Nullable Path currentPath, Path target, Random random)
            throws IOException {
        Files.createDirectories(target);
        Map<String, Path> present = new TreeMap<>();
        for (Path child : currentPath == null ? List.<Path>of() : children(currentPath)) {
            present.put(child.getFileName().toString(), child);
        }
        boolean keepIdMap = random.nextBoolean();
        Map<String, Inode> names = new TreeMap<>(directory.names);
        for (Map.Entry<String, Path> child : present.entrySet()) {
            if (child.getKey().startsWith("ids")) {
                names.remove(child.getKey());
                if (keepIdMap) {
                    copy(child.getValue(), target.resolve(child.getKey()));
                }
                continue;
            }
            Inode node = node(child.getValue());
            Inode durable = names.get(child.getKey());
            if (durable != node && random.nextBoolean()) {
                // The new entry survives, so a renamed file loses its old name.
                names.values().removeIf(other -> other == node);
                names.put(child.getKey(), node);
            }
        }
        for (Map.Entry<String, Inode> name : names.entrySet()) {
            Inode node = name.getValue();
            Path livePath = pathOf(node);
            if (livePath == null && !node.isReplaced && random.nextBoolean()) {
                // The deletion reached the disk.
                continue;
            }
            Path to = target.resolve(name.getKey());
            if (!node.names.isEmpty() || (livePath != null && Files.isDirectory(livePath))) {
                writeSurvivors(node, livePath, to, random);
            } else {
                Files.write(to, survivingBytes(node, livePath, random));
            }
        }
    }

    private @Nullable Path pathOf(Inode node) {
        for (Map.Entry<Path, Inode> entry : live.entrySet()) {
            if (entry.getValue() == node) {
                return entry.getKey();
            }
        }
        return null;
    }

    private static byte[] survivingBytes(Inode node, @Nullable Path currentPath, Random random) throws IOException {
        byte[] synced = node.synced == null ? new byte[0] : node.synced;
        byte[] written = currentPath == null || !Files.exists(currentPath) ? synced : Files.readAllBytes(currentPath);
        boolean keepNewLength = random.nextBoolean();
        byte[] surviving =
                Arrays.copyOf(synced, keepNewLength ? Math.max(synced.length, written.length) : synced.length);
        for (int position = 0; position < Math.min(surviving.length, written.length); position += PAGE_BYTES) {
            if (random.nextBoolean()) {
                System.arraycopy(
                        written,
                        position,
                        surviving,
                        position,
                        Math.min(PAGE_BYTES, Math.min(surviving.length, written.length) - position));
            }
        }
        return surviving;
    }

    /** Copies a file or directory recursively. */
    static void copy(Path from, Path to) throws IOException {
        if (Files.isDirectory(from)) {
            Files.createDirectories(to);
            for (Path child : children(from)) {
                copy(child, to.resolve(child.getFileName()));
            }
        } else {
            Files.copy(from, to);
        }
    }
}
