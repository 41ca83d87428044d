package io.grape.transport.driver;

import io.aeron.CncFileDescriptor;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.common.PrivateFiles;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.agrona.IoUtil;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Selects the directory for an embedded media driver and removes stale directories left by killed processes.
 *
 * <p>Shared memory is used if it has enough space, otherwise the temporary directory. Names have these forms:
 *
 * <pre>
 * grape-node-(user)-(node id)-(endpoint).(process id).(random number)
 * grape-client-(user)-(instance id).(process id).(random number)
 * </pre>
 *
 * <p>Containers that share the parent directory can have the same endpoint and process id, hence the random number.
 *
 * <p>A directory is stale once its {@link DriverLock} has been released.
 */
final class DriverDirectory {
    private static final Logger LOG = LoggerFactory.getLogger(DriverDirectory.class);
    private static final String CLIENT_PREFIX = "grape-client-";
    private static final String NODE_PREFIX = "grape-node-";
    private static final Duration CLOCK_TOLERANCE = Duration.ofMillis(100);

    /** Covers a driver that is paused before it takes the lock, or that Grape did not launch. */
    private static final Duration MAX_PAUSE_WITHOUT_LOCK = Duration.ofMinutes(11);

    private DriverDirectory() {}

    /**
     * Returns the directory to use, without creating it.
     *
     * @param sharedMemory preferred parent, usually {@code /dev/shm}
     * @param tempDir fallback parent if shared memory is unavailable or too small
     * @param name directory name
     * @param requiredSpaceBytes free space required
     */
    static Path choose(Path sharedMemory, Path tempDir, String name, long requiredSpaceBytes) {
        if (Files.isDirectory(sharedMemory) && Files.isWritable(sharedMemory)) {
            long usableBytes = usableSpaceBytes(sharedMemory);
            if (usableBytes >= requiredSpaceBytes) {
                return sharedMemory.resolve(name);
            }
            LOG.warn(
                    "{} has {} MiB free, but term buffers need {} MiB; falling back to {}, which is slower. "
                            + "Enlarge it (docker run --shm-size=1g, or mount -o remount,size=1g {}) "
                            + "or configure an Aeron directory.",
                    sharedMemory,
                    usableBytes >> 20,
                    requiredSpaceBytes >> 20,
                    tempDir,
                    sharedMemory);
        }
        return tempDir.resolve(name);
    }

    /**
     * Checks that a user-configured directory is safe to use, since the driver deletes its contents on startup.
     *
     * @throws GrapeException with {@code INVALID_CONFIGURATION} if it contains unrelated files or belongs to a
     *     running driver
     */
    static void checkSafeToDelete(Path directory) {
        String[] names = directory.toFile().list();
        if (names == null || names.length == 0) {
            return;
        }
        File cnc = directory.resolve(CncFileDescriptor.CNC_FILE).toFile();
        if (!cnc.exists()) {
            throw new GrapeException(
                    ErrorCode.INVALID_CONFIGURATION,
                    "aeronDirectory: " + directory + " contains unrelated files that the media driver would delete; "
                            + "specify an empty or nonexistent directory");
        }
        try {
            if (isInUse(directory, Instant.now())) {
                throw new GrapeException(
                        ErrorCode.INVALID_CONFIGURATION,
                        "aeronDirectory: process " + CncFile.read(directory).processId()
                                + ", possibly in another container, is already running a media driver in " + directory
                                + "; connect to it as an external driver, specify another directory,"
                                + " or delete this one if that process has exited");
            }
        } catch (IOException e) {
            throw new GrapeException(ErrorCode.IO_FAILURE, "aeronDirectory: cannot inspect " + directory + ": " + e, e);
        }
    }

    /**
     * Replaces a directory with an empty private one, and returns the subdirectory for Aeron. Aeron recreates its own
     * directory under the umask, and another user could open its files before a later chmod. Clients need only the link to
     * the CnC file, because the driver tells them the paths of its buffers.
     */
    static Path create(Path directory) throws IOException {
        Path real = directory.toFile().getCanonicalFile().toPath();
        IoUtil.delete(real.toFile(), true);
        PrivateFiles.createDirectories(real.resolveSibling(""));
        // Fails if another user has created it meanwhile.
        Files.createDirectory(real, PrivateFiles.mode(real, PrivateFiles.DIRECTORY));
        return real.resolve("aeron");
    }

    /** Returns whether a driver may still use a directory. */
    static boolean isInUse(Path directory, Instant now) throws IOException {
        DriverLock.State lock = DriverLock.stateOf(directory);
        if (lock != DriverLock.State.ABSENT) {
            return lock == DriverLock.State.HELD;
        }
        CncFile cnc = CncFile.read(directory);
        Instant expiry = now.minus(MAX_PAUSE_WITHOUT_LOCK);
        return isDriverProcess(cnc.processId(), cnc.started())
                || cnc.heartbeat().isAfter(expiry)
                || Files.getLastModifiedTime(directory).toInstant().isAfter(expiry);
    }

    /**
     * Returns whether the process that launched a driver is still alive.
     *
     * <p>A process that started after the driver has merely reused the process id, which is common in containers.
     */
    static boolean isDriverProcess(long processId, Instant driverStart) {
        if (!isAlive(processId)) {
            return false;
        }
        Optional<Instant> processStart =
                ProcessHandle.of(processId).flatMap(p -> p.info().startInstant());
        return processStart.isEmpty() || !processStart.get().isAfter(driverStart.plus(CLOCK_TOLERANCE));
    }

    private static boolean isAlive(long processId) {
        Optional<ProcessHandle> process = processId > 0 ? ProcessHandle.of(processId) : Optional.empty();
        return process.isPresent() && process.get().isAlive();
    }

    static long usableSpaceBytes(Path path) {
        try {
            return Files.getFileStore(path).getUsableSpace();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot determine the free space in " + path, e);
        }
    }

    /** Returns the directory name for a node's driver. */
    static String nodeName(String user, int nodeId, String endpoint, long processId) {
        return NODE_PREFIX + sanitize(user) + "-" + nodeId + "-" + sanitize(endpoint) + uniqueSuffix(processId);
    }

    /**
     * Returns the directory name for a client's driver.
     *
     * @param instanceId distinguishes clients in the same process
     */
    static String clientName(String user, long instanceId, long processId) {
        return CLIENT_PREFIX + sanitize(user) + "-" + Long.toHexString(instanceId) + uniqueSuffix(processId);
    }

    private static String uniqueSuffix(long processId) {
        return "." + processId + "." + Long.toHexString(new SecureRandom().nextLong());
    }

    private static String sanitize(String text) {
        StringBuilder name = new StringBuilder(text.length());
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            boolean isSafe = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '.';
            name.append(isSafe ? c : '_');
        }
        return name.toString();
    }

    /** Removes the user's stale driver directories under {@code parent} and returns the number removed. */
    static int removeStale(Path parent, String user) {
        String glob = "{" + CLIENT_PREFIX + "," + NODE_PREFIX + "}" + sanitize(user) + "-*[0-9a-f]";
        int removed = 0;
        try (DirectoryStream<Path> directories = Files.newDirectoryStream(parent, glob)) {
            for (Path directory : directories) {
                if (isStale(directory)) {
                    IoUtil.delete(directory.toFile(), true);
                    removed++;
                }
            }
        } catch (IOException e) {
            LOG.warn("Failed to scan for stale driver directories: parent={} error={}", parent, e.toString());
        }
        return removed;
    }

    private static boolean isStale(Path directory) {
        try {
            return Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS) && !isInUse(directory, Instant.now());
        } catch (IOException e) {
            LOG.debug("Skipping a directory that is unreadable or has just been removed: {}", directory, e);
            return false;
        }
    }
}
