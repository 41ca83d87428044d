package io.grape.common;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.attribute.PosixFilePermission.GROUP_READ;
import static java.nio.file.attribute.PosixFilePermission.OTHERS_READ;
import static java.nio.file.attribute.PosixFilePermission.OTHERS_WRITE;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Closes files to other users without relying on the umask, which a library must not change. On a file system without POSIX
 * permissions, files keep its defaults. Thread-safe.
 */
public final class PrivateFiles {
    /** The mode of a private directory. */
    public static final String DIRECTORY = "rwx------";

    /** The mode of a private file. */
    public static final String FILE = "rw-------";

    /** The mode of a file that holds no secret. */
    private static final String PUBLIC_FILE = "rw-r--r--";

    private static final int STICKY_BIT = 0x200;

    private PrivateFiles() {}

    /** Returns the attributes that create {@code path} with at most the given mode, so that it is never open. */
    public static FileAttribute<?>[] mode(Path path, String mode) {
        return hasModes(path)
                ? new FileAttribute<?>[] {PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(mode))}
                : new FileAttribute<?>[0];
    }

    /** Creates a private directory and its missing parents. One that exists stays as it is. */
    public static Path createDirectories(Path directory) throws IOException {
        return Files.createDirectories(directory, mode(directory, DIRECTORY));
    }

    /**
     * Removes the permissions of the group and of others, if the path exists. A directory that is meant to be shared, such as
     * {@code /tmp}, stays as it is.
     *
     * @param warnings receives a message if the path stays open, for example because it belongs to another user
     */
    public static void restrict(Path path, Consumer<String> warnings) {
        if (!hasModes(path) || !Files.exists(path)) {
            return;
        }
        try {
            Set<PosixFilePermission> permissions = Files.getPosixFilePermissions(path);
            boolean isShared = ((int) Files.getAttribute(path, "unix:mode") & STICKY_BIT) != 0;
            if (permissions.retainAll(PosixFilePermissions.fromString(DIRECTORY)) && !isShared) {
                Files.setPosixFilePermissions(path, permissions);
            }
            // Some file systems ignore the change.
            if (!Files.getPosixFilePermissions(path).equals(permissions)) {
                warnings.accept(describeOpen(path));
            }
        } catch (IOException notOwned) {
            warnings.accept(describeOpen(path));
        }
    }

    /** Warns if every user may read or write a path that the operator manages, and may share with a group. */
    public static void report(Path path, Consumer<String> warnings) {
        try {
            Set<PosixFilePermission> permissions = hasModes(path) ? Files.getPosixFilePermissions(path) : Set.of();
            if (permissions.contains(OTHERS_READ) || permissions.contains(OTHERS_WRITE)) {
                warnings.accept(describeOpen(path));
            }
        } catch (IOException unreadable) {
            // Whoever uses the path reports that.
        }
    }

    private static String describeOpen(Path path) {
        return path.toAbsolutePath() + " is open to other users; give it to the user that runs Grape, and run"
                + " 'chmod go-rwx' on it, or choose another path";
    }

    /**
     * Atomically creates or replaces a private file. A link is replaced, not followed. Whoever was meant to read the old file can
     * read the new one: it keeps the owner, and a group that was the only other reader. A file of root that everybody could read
     * stays so, because a service may have had no other right to it.
     *
     * @throws IOException also if this user may not give the file to that owner; the old file then stays
     */
    public static Path replace(Path file, String text) throws IOException {
        Path target = file.toAbsolutePath();
        Path temporary = Files.createTempFile(target.resolveSibling(""), ".grape", ".tmp", mode(file, FILE));
        try {
            Files.writeString(temporary, text, StandardOpenOption.WRITE, StandardOpenOption.SYNC, NOFOLLOW_LINKS);
            if (Files.isRegularFile(target, NOFOLLOW_LINKS) && hasModes(file)) {
                copyReaders(Files.readAttributes(target, PosixFileAttributes.class), temporary);
            }
            return Files.move(temporary, target, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(temporary);
        }
    }

    /** Atomically creates or replaces a file that every user may read, whatever the umask. */
    public static Path publish(Path file, String text) throws IOException {
        Path written = replace(file, text);
        if (hasModes(written)) {
            Files.getFileAttributeView(written, PosixFileAttributeView.class, NOFOLLOW_LINKS)
                    .setPermissions(PosixFilePermissions.fromString(PUBLIC_FILE));
        }
        return written;
    }

    private static void copyReaders(PosixFileAttributes old, Path file) throws IOException {
        PosixFileAttributeView view = Files.getFileAttributeView(file, PosixFileAttributeView.class, NOFOLLOW_LINKS);
        boolean isForGroup =
                old.permissions().contains(GROUP_READ) && !old.permissions().contains(OTHERS_READ);
        if (old.permissions().contains(OTHERS_READ) && old.owner().getName().equals("root")) {
            view.setPermissions(PosixFilePermissions.fromString(PUBLIC_FILE));
        } else if (isForGroup || !view.getOwner().equals(old.owner())) {
            view.setGroup(old.group());
            view.setPermissions(PosixFilePermissions.fromString(isForGroup ? "rw-r-----" : FILE));
            view.setOwner(old.owner());
        }
    }

    private static boolean hasModes(Path path) {
        return path.getFileSystem().supportedFileAttributeViews().contains("unix");
    }
}
