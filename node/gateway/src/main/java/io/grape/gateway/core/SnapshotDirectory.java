package io.grape.gateway.core;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import com.google.common.base.Splitter;
import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import io.grape.common.security.Principal;
import io.grape.model.Checks;
import io.grape.model.schema.Names;
import io.grape.platform.file.Directories;
import io.grape.platform.file.DurableFile;
import java.io.File;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The snapshot files of one node, as {@code COLLECTION/NAME}, each with its SHA-256 in {@code NAME.checksum}. Every
 * path is built from names without separators, and no symbolic link below the directory is followed. Thread-safe.
 */
record SnapshotDirectory(Path configured, Path root, long minFreeBytes) {
    private static final String SUFFIX = ".snapshot";
    private static final String CHECKSUM_SUFFIX = ".checksum";
    private static final int CHECKSUM_CHARS = 64;
    private static final int BUFFER_BYTES = 256 << 10;

    /** No collection has this folder. */
    private static final String TEMPORARY = ".tmp";

    private static final Pattern FILE_NAME = Pattern.compile("[\\w~][\\w~. ()+-]{0,220}\\.snapshot");
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuu-MM-dd-HH-mm-ss", Locale.ROOT).withZone(ZoneOffset.UTC);

    /**
     * The address of a file.
     *
     * @param collection its collection, or null if it is directly in the directory
     * @param name its name
     */
    record Location(@Nullable String collection, String name) {}

    /** Creates the directory if necessary, and deletes the incomplete files of an earlier process. */
    static SnapshotDirectory open(Path path, long minFreeBytes) throws IOException {
        DurableFile.createDirectories(path);
        var directory = new SnapshotDirectory(path.toAbsolutePath().normalize(), path.toRealPath(), minFreeBytes);
        for (Path leftover : Directories.list(directory.createFolder(TEMPORARY))) {
            Files.deleteIfExists(leftover);
        }
        return directory;
    }

    /** Parses a URL without accessing any file; throws with 403 unless it is inside the directory. */
    Location locate(String url) {
        String advice = "; upload the file, or use " + configured.toUri() + "COLLECTION/NAME";
        URI uri;
        try {
            uri = new URI(url.replace(" ", "%20")).normalize();
        } catch (URISyntaxException ex) {
            throw new ApiException(400, "Bad request: the location is not a URL" + advice);
        }
        if ("http".equalsIgnoreCase(uri.getScheme()) || "https".equalsIgnoreCase(uri.getScheme())) {
            throw new ApiException(403, "Forbidden: Grape does not fetch snapshots from remote URLs" + advice);
        }
        String path = uri.getPath();
        boolean isLocal = uri.getAuthority() == null || "localhost".equals(uri.getAuthority());
        if (!"file".equalsIgnoreCase(uri.getScheme()) || path == null || !isLocal) {
            throw new ApiException(400, "Bad request: the location must start with file:///" + advice);
        }
        for (Path base : List.of(configured, root)) {
            String prefix = base + "/";
            if (path.startsWith(prefix)) {
                List<String> names = Splitter.on('/').splitToList(path.substring(prefix.length()));
                if (names.size() <= 2 && !names.contains("..")) {
                    return new Location(names.size() == 2 ? names.getFirst() : null, names.getLast());
                }
            }
        }
        throw new ApiException(403, "Forbidden: the location must be inside the snapshot directory" + advice);
    }

    /** Returns a snapshot's file, or null if there is none; throws with 403 if it is behind a symbolic link. */
    @Nullable
    Path find(Location location) throws IOException {
        if (!FILE_NAME.matcher(location.name()).matches()) {
            return null;
        }
        String collection = location.collection();
        Path folder = collection == null ? root : requireDirect(root.resolve(Names.snapshotFolder(collection)));
        Path file = requireDirect(folder.resolve(location.name()));
        return Files.isRegularFile(file, NOFOLLOW_LINKS) ? file : null;
    }

    /** Lists a collection's snapshots by name. */
    synchronized List<SnapshotInfo> list(String collection) throws IOException {
        Path folder = root.resolve(Names.snapshotFolder(collection));
        if (!Files.isDirectory(folder)) {
            return List.of();
        }
        List<SnapshotInfo> snapshots = new ArrayList<>();
        for (Path file : Directories.list(requireDirect(folder))) {
            if (FILE_NAME.matcher(nameOf(file)).matches() && Files.isRegularFile(file, NOFOLLOW_LINKS)) {
                snapshots.add(describe(file));
            }
        }
        return snapshots;
    }

    /** Creates an empty file that is neither listed nor found. */
    Path createTemporary() throws IOException {
        return Files.createTempFile(createFolder(TEMPORARY), "", "");
    }

    /** Truncates a temporary file. Writes fail with 507 instead of taking the space that the node or other scopes need. */
    OutputStream openForWriting(Path temporary, Principal caller) throws IOException {
        FileStore disk = Files.getFileStore(root);
        long storedBytes = caller.isScoped() ? sizeOf(root.toFile()) : 0;
        return new FilterOutputStream(Files.newOutputStream(temporary)) {
            private long heldBytes = storedBytes;

            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                heldBytes += caller.isScoped() ? length : 0;
                long keptBytes = minFreeBytes + heldBytes / Principal.STORAGE_SHARE_DIVISOR;
                if (disk.getUsableSpace() - length < keptBytes) {
                    throw new ApiException(
                            507,
                            "Insufficient storage: the snapshot would leave less than " + (keptBytes >> 20)
                                    + " MiB free; delete snapshots, or use 'grape backup' on another machine");
                }
                out.write(bytes, offset, length);
            }
        };
    }

    private static long sizeOf(File file) {
        File[] children = Files.isSymbolicLink(file.toPath()) ? null : file.listFiles();
        return children == null
                ? file.length()
                : Stream.of(children).mapToLong(SnapshotDirectory::sizeOf).sum();
    }

    /** Durably turns a temporary file into a snapshot. It never replaces one. */
    SnapshotInfo publish(Path temporary, String collection, int nodeId, Instant now) throws IOException {
        String checksum;
        try (FileChannel file = FileChannel.open(temporary, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            file.force(true);
            checksum = sha256(file);
        }
        Path folder = createFolder(Names.snapshotFolder(collection));
        synchronized (this) {
            Path file = Stream.iterate(now, time -> time.plusSeconds(1))
                    .map(time -> folder.resolve(nameOf(folder) + "-" + nodeId + "-" + TIME.format(time) + SUFFIX))
                    .filter(candidate -> !Files.exists(candidate, NOFOLLOW_LINKS))
                    .findFirst()
                    .orElseThrow();
            Files.deleteIfExists(checksumOf(file));
            Files.writeString(checksumOf(file), checksum, StandardOpenOption.CREATE_NEW, StandardOpenOption.SYNC);
            Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
            DurableFile.syncDirectory(folder);
            return describe(file);
        }
    }

    /** Deletes a file that {@link #find} returned. Downloads and recoveries that have opened it continue. */
    synchronized void delete(Path file) throws IOException {
        Files.deleteIfExists(file);
        Files.deleteIfExists(checksumOf(file));
        DurableFile.syncDirectory(file.resolveSibling(""));
    }

    /** Returns the SHA-256 of a newly opened file in hexadecimal. */
    static String sha256(FileChannel file) throws IOException {
        Hasher hasher = Hashing.sha256().newHasher();
        ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
        while (file.read(buffer.clear()) >= 0) {
            hasher.putBytes(buffer.flip());
        }
        return hasher.hash().toString();
    }

    private Path createFolder(String name) throws IOException {
        Path folder = requireDirect(root.resolve(name));
        DurableFile.createDirectories(folder);
        return folder;
    }

    /** The real path also differs if the file system ignores case, and the folder is that of another collection. */
    private static Path requireDirect(Path path) throws IOException {
        if (Files.isSymbolicLink(path)
                || (Files.isDirectory(path) && !path.toRealPath().equals(path))) {
            throw new ApiException(
                    403,
                    "Forbidden: " + Checks.quote(nameOf(path)) + " in the snapshot directory leads to another path;"
                            + " replace the link with a copy");
        }
        return path;
    }

    private static SnapshotInfo describe(Path file) throws IOException {
        Path checksum = checksumOf(file);
        boolean hasChecksum = Files.isRegularFile(checksum, NOFOLLOW_LINKS) && Files.size(checksum) == CHECKSUM_CHARS;
        return new SnapshotInfo(
                nameOf(file),
                Files.size(file),
                Files.getLastModifiedTime(file).toInstant(),
                hasChecksum ? Files.readString(checksum, StandardCharsets.ISO_8859_1) : null);
    }

    private static Path checksumOf(Path file) {
        return file.resolveSibling(nameOf(file) + CHECKSUM_SUFFIX);
    }

    private static String nameOf(Path path) {
        return String.valueOf(path.getFileName());
    }
}
