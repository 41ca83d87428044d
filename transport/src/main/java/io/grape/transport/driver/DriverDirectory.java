package io.grape.transport.driver;

import io.aeron.CncFileDescriptor;
import io.aeron.CommonContext;
import io.aeron.exceptions.AeronException;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.MappedByteBuffer;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.agrona.BufferUtil;
import org.agrona.IoUtil;
import org.agrona.concurrent.UnsafeBuffer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Selects the directory for an embedded media driver and removes stale directories left by killed processes.
 *
 * <p>Shared memory is used if it has enough space, otherwise the temporary directory. Names have these forms:
 *
 * <pre>
 * grape-node-(user)-(node id)-(endpoint)-(process id)
 * grape-client-(user)-(instance id)-(process id)
 * </pre>
 *
 * <p>A directory is stale if its process has exited and its driver heartbeat has expired. A directory for a starting
 * node's own endpoint is stale immediately, because only one process can bind that endpoint.
 */
final class DriverDirectory {
    private static final Logger LOG = LoggerFactory.getLogger(DriverDirectory.class);
    private static final String CLIENT_PREFIX = "grape-client-";
    private static final String NODE_PREFIX = "grape-node-";
    private static final Duration CLOCK_TOLERANCE = Duration.ofMillis(100);
    private static final long DRIVER_TIMEOUT_MS = 5_000;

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
        if (cnc.length() > CncFileDescriptor.META_DATA_LENGTH) {
            checkNotRunning(directory, cnc);
        }
    }

    private static void checkNotRunning(Path directory, File cnc) {
        MappedByteBuffer mapped = IoUtil.mapExistingFile(cnc, CncFileDescriptor.CNC_FILE);
        try {
            UnsafeBuffer metaData = CncFileDescriptor.createMetaDataBuffer(mapped);
            long processId = CncFileDescriptor.pid(metaData);
            if (isDriverProcess(processId, Instant.ofEpochMilli(CncFileDescriptor.startTimestampMs(metaData)))) {
                throw new GrapeException(
                        ErrorCode.INVALID_CONFIGURATION,
                        "aeronDirectory: process " + processId + " is already running a media driver in " + directory
                                + "; connect to it as an external driver or specify another directory");
            }
        } finally {
            BufferUtil.free(mapped);
        }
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
        return nodePrefix(user, nodeId, endpoint) + processId;
    }

    private static String nodePrefix(String user, int nodeId, String endpoint) {
        return NODE_PREFIX + sanitize(user) + "-" + nodeId + "-" + sanitize(endpoint) + "-";
    }

    /**
     * Returns the directory name for a client's driver.
     *
     * @param instanceId distinguishes clients in the same process
     */
    static String clientName(String user, long instanceId, long processId) {
        return CLIENT_PREFIX + sanitize(user) + "-" + Long.toHexString(instanceId) + "-" + processId;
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
        return remove(parent, CLIENT_PREFIX + sanitize(user) + "-", DriverDirectory::isStale)
                + remove(parent, NODE_PREFIX + sanitize(user) + "-", DriverDirectory::isStale);
    }

    /**
     * Removes the directories of a node's earlier processes without waiting for their heartbeats to expire. The
     * caller must have verified that {@code endpoint} is free.
     *
     * @return the number of directories removed
     */
    static int removeForNode(Path parent, String user, int nodeId, String endpoint) {
        return remove(parent, nodePrefix(user, nodeId, endpoint), directory -> true);
    }

    private static int remove(Path parent, String prefix, Predicate<Path> condition) {
        int removed = 0;
        try (DirectoryStream<Path> directories = Files.newDirectoryStream(parent, prefix + "*")) {
            for (Path directory : directories) {
                if (condition.test(directory)) {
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
        return isStale(directory, line -> LOG.trace("{}", line));
    }

    /** @param logger receives diagnostic messages from Aeron's liveness check */
    static boolean isStale(Path directory, Consumer<String> logger) {
        String name = directory.getFileName().toString();
        long processId;
        try {
            processId = Long.parseLong(name.substring(name.lastIndexOf('-') + 1));
        } catch (NumberFormatException e) {
            LOG.debug("Skipping directory without a process id suffix: {}", directory, e);
            return false;
        }
        if (isAlive(processId)) {
            return false;
        }
        // The directory may belong to a container in another PID namespace, so also check the driver heartbeat.
        File file = directory.toFile();
        try {
            return !CommonContext.isDriverActive(file, DRIVER_TIMEOUT_MS, logger);
        } catch (AeronException e) {
            LOG.debug("Directory belongs to a driver that never finished starting: {}", directory, e);
            return true;
        } catch (IllegalStateException e) {
            LOG.debug("Directory is being removed by another process: {}", directory, e);
            return false;
        }
    }
}
