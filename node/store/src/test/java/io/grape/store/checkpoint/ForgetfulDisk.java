package io.grape.store.checkpoint;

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
final class ForgetfulDisk implements CheckpointFiles {
    private static final int PAGE_BYTES = 4096;

    /** A file or directory, independent of its name. */
    private static final class Node {
        private byte @Nullable [] forced;
        private Map<String, Node> names = new LinkedHashMap<>();
    }

    private final CheckpointFiles platform = new PlatformCheckpointFiles();
    private final Path root;
    private final Map<Path, Node> live = new TreeMap<>();
    private int forces;

    ForgetfulDisk(Path root) {
        this.root = root;
    }

    /** Returns the number of store syncs. */
    synchronized int storesForced() {
        return forces;
    }

    private Node node(Path path) {
        return live.computeIfAbsent(path, any -> new Node());
    }

    @Override
    public synchronized List<Path> list(Path directory, String suffix) throws IOException {
        return platform.list(directory, suffix);
    }

    @Override
    public synchronized byte[] read(Path file) throws IOException {
        return platform.read(file);
    }

    @Override
    public synchronized void write(Path file, byte[] bytes) throws IOException {
        platform.write(file, bytes);
        node(file);
    }

    @Override
    public synchronized void makeDirectories(Path directory) throws IOException {
        Files.createDirectories(directory);
        for (Path at = directory; !at.equals(root); at = at.getParent()) {
            node(at.getParent()).names.put(at.getFileName().toString(), node(at));
        }
    }

    @Override
    public synchronized void writeAt(Path file, ByteBuffer bytes, long position) throws IOException {
        platform.writeAt(file, bytes, position);
        node(file);
    }

    @Override
    public synchronized void forceStore(StoreImage image) {
        try {
            for (int file = 0; file < image.fileCount(); file++) {
                force(image.directory().resolve(image.fileName(file)));
            }
            forceDirectory(image.directory());
            forces++;
        } catch (IOException ex) {
            throw new UncheckedIOException(ex);
        }
    }

    @Override
    public synchronized void force(Path file) throws IOException {
        node(file).forced = Files.readAllBytes(file);
    }

    @Override
    public synchronized void rename(Path from, Path to) throws IOException {
        platform.rename(from, to);
        Map<Path, Node> moved = new HashMap<>();
        live.keySet().removeIf(path -> path.startsWith(to));
        live.entrySet().removeIf(entry -> {
            if (!entry.getKey().startsWith(from)) {
                return false;
            }
            Path rest = from.relativize(entry.getKey());
            moved.put(rest.toString().isEmpty() ? to : to.resolve(rest), entry.getValue());
            return true;
        });
        live.putAll(moved);
    }

    @Override
    public synchronized void forceDirectory(Path directory) throws IOException {
        Map<String, Node> names = new LinkedHashMap<>();
        for (Path child : children(directory)) {
            names.put(child.getFileName().toString(), node(child));
        }
        node(directory).names = names;
    }

    @Override
    public synchronized void delete(Path path) throws IOException {
        platform.delete(path);
        live.keySet().removeIf(known -> known.startsWith(path));
    }

    /** Treats everything under a path as already synced. */
    synchronized void adopt(Path path) throws IOException {
        if (Files.isDirectory(path)) {
            for (Path child : children(path)) {
                adopt(child);
            }
            forceDirectory(path);
        } else {
            force(path);
        }
    }

    private static List<Path> children(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> all = Files.list(directory)) {
            return all.sorted().toList();
        }
    }

    /** Writes to {@code target} what would survive of the given subdirectories if power were lost now. */
    synchronized void powerCut(Random random, Path target, String... directories) throws IOException {
        for (String name : directories) {
            survive(node(root.resolve(name)), root.resolve(name), target.resolve(name), random);
        }
    }

    private void survive(Node directory, @Nullable Path now, Path target, Random random) throws IOException {
        Files.createDirectories(target);
        Map<String, Path> present = new TreeMap<>();
        for (Path child : now == null ? List.<Path>of() : children(now)) {
            present.put(child.getFileName().toString(), child);
        }
        boolean idMap = random.nextBoolean();
        Map<String, Node> names = new TreeMap<>(directory.names);
        for (Map.Entry<String, Path> child : present.entrySet()) {
            if (child.getKey().startsWith("ids")) {
                names.remove(child.getKey());
                if (idMap) {
                    copy(child.getValue(), target.resolve(child.getKey()));
                }
                continue;
            }
            Node node = node(child.getValue());
            Node durable = names.get(child.getKey());
            if (durable != node && random.nextBoolean()) {
                // The new entry survives, so a renamed file loses its old name.
                names.values().removeIf(other -> other == node);
                names.put(child.getKey(), node);
            }
        }
        for (Map.Entry<String, Node> name : names.entrySet()) {
            Node node = name.getValue();
            Path lies = pathOf(node);
            if (lies == null && random.nextBoolean()) {
                // The deletion reached the disk.
                continue;
            }
            Path to = target.resolve(name.getKey());
            if (!node.names.isEmpty() || (lies != null && Files.isDirectory(lies))) {
                survive(node, lies, to, random);
            } else {
                Files.write(to, bytes(node, lies, random));
            }
        }
    }

    private @Nullable Path pathOf(Node node) {
        for (Map.Entry<Path, Node> entry : live.entrySet()) {
            if (entry.getValue() == node) {
                return entry.getKey();
            }
        }
        return null;
    }

    private static byte[] bytes(Node node, @Nullable Path now, Random random) throws IOException {
        byte[] forced = node.forced == null ? new byte[0] : node.forced;
        byte[] written = now == null || !Files.exists(now) ? forced : Files.readAllBytes(now);
        boolean longer = random.nextBoolean();
        byte[] left = Arrays.copyOf(forced, longer ? Math.max(forced.length, written.length) : forced.length);
        for (int at = 0; at < Math.min(left.length, written.length); at += PAGE_BYTES) {
            if (random.nextBoolean()) {
                System.arraycopy(
                        written, at, left, at, Math.min(PAGE_BYTES, Math.min(left.length, written.length) - at));
            }
        }
        return left;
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
