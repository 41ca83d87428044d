package io.grape.transport.driver;

import io.aeron.Aeron;
import io.aeron.Publication;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.aeron.exceptions.AeronException;
import io.grape.codecs.FaultException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.platform.HotPath;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.agrona.CloseHelper;
import org.agrona.ErrorHandler;
import org.agrona.IoUtil;
import org.agrona.concurrent.AgentInvoker;
import org.agrona.concurrent.ringbuffer.RingBuffer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A running media driver, ours or another's, and this process's Aeron client of it.
 *
 * <p>Any thread. An embedded driver lives and dies with the process, so its liveness time-outs are ten minutes: a process
 * that was suspended, or whose wall clock jumped, goes on instead of losing its driver. What a guest over shared memory leaves behind when
 * it is killed stays for as long.
 */
public final class DriverHandle implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DriverHandle.class);
    private static final Path SHARED_MEMORY = Path.of("/dev/shm");
    private static final Path TEMPORARY = Path.of(System.getProperty("java.io.tmpdir", "/tmp"));
    private static final List<Path> PARENTS = List.of(SHARED_MEMORY, TEMPORARY);
    private static final Path RMEM_MAX = Path.of("/proc/sys/net/core/rmem_max");
    private static final Path WMEM_MAX = Path.of("/proc/sys/net/core/wmem_max");
    /** With work: after them it is given up that the driver of the poller comes to an end of it. */
    private static final int LAST_TURNS = 1_000;

    /** Of the driver in one of the poller's: each reads one datagram of a socket, and sends one of a stream. */
    private static final int MAX_TURNS = 128;

    private static final int MAX_BURST_BYTES = 256 * 1024;

    private static final long EMBEDDED_LIVENESS_NS = TimeUnit.MINUTES.toNanos(10);
    private static final long EMBEDDED_TIMEOUT_MS = TimeUnit.NANOSECONDS.toMillis(EMBEDDED_LIVENESS_NS);
    private static final long EMBEDDED_UNBLOCK_NS = TimeUnit.MINUTES.toNanos(15);
    private static final long EXTERNAL_TIMEOUT_MS = TimeUnit.SECONDS.toMillis(5);
    private static final int MAX_SETTING_LENGTH = 64;
    private static final int MAX_WINDOW_LENGTH = 1024 * 1024;

    private final @Nullable MediaDriver driver;
    private final @Nullable AgentInvoker invoker;
    private final Aeron aeron;
    private final Path directory;
    private final WakeableIdle idle;
    private final @Nullable SocketWait sockets;
    private final ResolverWait resolver;
    private final RingBuffer commands;
    private final ClosedPorts closedPorts;

    /** How the threads of a driver wait. */
    private record Waits(WakeableIdle idle, @Nullable SocketWait sockets, ResolverWait resolver) {
        static Waits of(DriverConfig config, @Nullable SocketWait sockets) {
            WakeableIdle idle = new WakeableIdle(config.idleMode(), WakeableIdle.ALONE_NS, sockets);
            return new Waits(idle, sockets, new ResolverWait(config.threads(), idle));
        }
    }

    private DriverHandle(
            @Nullable MediaDriver driver, Aeron aeron, Path directory, Waits waits, ClosedPorts closedPorts) {
        this.driver = driver;
        this.closedPorts = closedPorts;
        this.sockets = waits.sockets();
        this.resolver = waits.resolver();
        this.commands = aeron.context().toDriverBuffer();
        this.invoker = driver == null ? null : driver.sharedAgentInvoker();
        this.aeron = aeron;
        this.directory = directory;
        this.idle = waits.idle();
    }

    /**
     * Starts or finds the driver for a node.
     *
     * @param config   which driver
     * @param nodeId   node
     * @param endpoint host:port that the node listens on and that was found free
     * @return a handle to close
     */
    public static DriverHandle forNode(DriverConfig config, int nodeId, String endpoint) {
        String user = user();
        if (!config.external()) {
            for (Path parent : PARENTS) {
                if (Files.isDirectory(parent)) {
                    DriverDirectory.removeOwn(parent, user, nodeId, endpoint);
                }
            }
            removeLeftOvers(user);
        }
        return open(config, DriverDirectory.nodeName(user, nodeId, endpoint, processId()));
    }

    /**
     * Starts or finds the driver for a client.
     *
     * @param config which driver
     * @param unique tells the clients of one process apart
     * @return a handle to close
     */
    public static DriverHandle forClient(DriverConfig config, long unique) {
        String user = user();
        if (!config.external()) {
            removeLeftOvers(user);
        }
        return open(config, DriverDirectory.clientName(user, unique, processId()));
    }

    private static String user() {
        return System.getProperty("user.name", "user");
    }

    private static long processId() {
        return ProcessHandle.current().pid();
    }

    private static void removeLeftOvers(String user) {
        for (Path parent : PARENTS) {
            int removed = Files.isDirectory(parent) ? DriverDirectory.removeLeftOvers(parent, user) : 0;
            if (removed > 0) {
                LOG.info("removed {} driver directories that dead processes left in {}", removed, parent);
            }
        }
    }

    private static DriverHandle open(DriverConfig config, String name) {
        if (config.external()) {
            Path directory = requireDirectory(config);
            if (!Files.isDirectory(directory)) {
                throw noDriver(directory, "there is no such directory", null);
            }
            // Nobody here idles with it, so that to wake it does nothing.
            return new DriverHandle(
                    null,
                    connect(directory, EXTERNAL_TIMEOUT_MS, null),
                    directory,
                    Waits.of(config, null),
                    new ClosedPorts());
        }
        Path directory = config.directory();
        if (directory == null) {
            directory = DriverDirectory.choose(SHARED_MEMORY, TEMPORARY, name, config.requiredSpaceBytes());
        } else {
            DriverDirectory.checkNamed(directory);
        }
        return embedded(config, directory);
    }

    private static DriverHandle embedded(DriverConfig config, Path directory) {
        // Sender and receiver on threads of their own wait each in its own way.
        SocketWait sockets = config.threads() == DriverThreads.DEDICATED ? null : SocketWait.open();
        MediaDriver driver = null;
        try {
            Waits waits = Waits.of(config, sockets);
            ClosedPorts ports = new ClosedPorts();
            driver = launch(config, directory, waits, ports);
            AgentInvoker invoker = driver.sharedAgentInvoker();
            AgentInvoker awaited = invoker == null ? null : waits.resolver().awaited(invoker, errorHandler());
            return new DriverHandle(driver, connect(directory, EMBEDDED_TIMEOUT_MS, awaited), directory, waits, ports);
        } catch (RuntimeException failed) {
            CloseHelper.quietCloseAll(driver, sockets);
            throw failed;
        }
    }

    private static Path requireDirectory(DriverConfig config) {
        Path directory = config.directory();
        if (directory == null) {
            throw new IllegalStateException("an external driver without directory passed the check");
        }
        return directory;
    }

    private static MediaDriver launch(DriverConfig config, Path directory, Waits waits, ClosedPorts ports) {
        SocketWait sockets = waits.sockets();
        MediaDriver.Context context = withBuffers(new MediaDriver.Context(), config.socketBufferLength())
                .aeronDirectoryName(directory.toString())
                .dirDeleteOnStart(true)
                .dirDeleteOnShutdown(true)
                .warnIfDirectoryExists(false)
                // To touch the 3,000 pages of a client's streams when it comes would hold up everybody else for 30 ms.
                .termBufferSparseFile(true)
                .threadingMode(threadingMode(config.threads()))
                .sharedIdleStrategy(sockets == null ? waits.idle() : sockets.endingTurns(waits.idle()))
                .conductorIdleStrategy(IdleMode.BACKOFF.newStrategy())
                .asyncExecutorIdleStrategy(waits.resolver().idle())
                .senderIdleStrategy(config.idleMode().newStrategy())
                .receiverIdleStrategy(config.idleMode().newStrategy())
                .driverTimeoutMs(TimeUnit.NANOSECONDS.toMillis(EMBEDDED_LIVENESS_NS))
                .clientLivenessTimeoutNs(EMBEDDED_LIVENESS_NS)
                .publicationUnblockTimeoutNs(EMBEDDED_UNBLOCK_NS)
                .errorHandler(errorHandler());
        PacedRetransmits.installIn(context);
        if (sockets == null) {
            ports.watch(context);
        } else {
            sockets.watch(context, ports);
        }
        try {
            return MediaDriver.launch(context);
        } catch (RuntimeException failed) {
            IoUtil.delete(directory.toFile(), true);
            throw new FaultException(
                    FaultException.Severity.FAIL_NODE,
                    ErrorCode.IO_FAILURE,
                    "The media driver did not start in " + directory + ": " + failed.getMessage()
                            + ". Check that the directory can be written and has room.",
                    failed);
        }
    }

    /** Gives a driver socket buffers of so many bytes, or of what the platform grants, and a window that fits them. */
    public static MediaDriver.Context withBuffers(MediaDriver.Context context, int wishedLength) {
        int receiveLength = socketBufferLength(RMEM_MAX, wishedLength);
        return context.socketRcvbufLength(receiveLength)
                .socketSndbufLength(socketBufferLength(WMEM_MAX, wishedLength))
                .initialWindowLength(Math.min(MAX_WINDOW_LENGTH, receiveLength / 2));
    }

    private static ThreadingMode threadingMode(DriverThreads threads) {
        return switch (threads) {
            case POLLER -> ThreadingMode.INVOKER;
            case SHARED -> ThreadingMode.SHARED;
            case DEDICATED -> ThreadingMode.DEDICATED;
        };
    }

    /** @param driver to be invoked by whoever waits for it, or null for one that has threads */
    private static Aeron connect(Path directory, long driverTimeoutMs, @Nullable AgentInvoker driver) {
        Aeron.Context context =
                new Aeron.Context().aeronDirectoryName(directory.toString()).errorHandler(errorHandler());
        context.driverTimeoutMs(driverTimeoutMs);
        if (driver != null) {
            context.useConductorAgentInvoker(true).driverAgentInvoker(driver);
        }
        try {
            return Aeron.connect(context);
        } catch (AeronException absent) {
            throw noDriver(directory, absent.getMessage(), absent);
        }
    }

    private static FaultException noDriver(Path directory, @Nullable String why, @Nullable Throwable cause) {
        return new FaultException(
                FaultException.Severity.FAIL_NODE,
                ErrorCode.IO_FAILURE,
                "No media driver answers in " + directory + ": " + why
                        + ". Start it, or leave the directory out to have one inside this process.",
                cause);
    }

    private static ErrorHandler errorHandler() {
        return new DriverErrors(LOG, System::nanoTime);
    }

    /**
     * Returns the length of socket buffers that the platform grants.
     *
     * @param limitFile where the platform says its limit
     * @param wished    wished length
     * @return the smaller of both
     */
    static int socketBufferLength(Path limitFile, int wished) {
        if (!Files.isReadable(limitFile)) {
            return wished;
        }
        try (InputStream in = Files.newInputStream(limitFile)) {
            // One read: the kernel gives a setting's whole text to the first read and nothing to the next.
            byte[] text = new byte[MAX_SETTING_LENGTH];
            int length = Math.max(0, in.read(text));
            long limit = Long.parseLong(new String(text, 0, length, StandardCharsets.US_ASCII).trim());
            if (limit >= wished) {
                return wished;
            }
            LOG.warn(
                    "net.core.{} is {} bytes and {} are wished: bursts may be lost and sent again. "
                            + "Raise it with: sysctl -w net.core.{}={}",
                    limitFile.getFileName(),
                    limit,
                    wished,
                    limitFile.getFileName(),
                    wished);
            return (int) limit;
        } catch (IOException | NumberFormatException unreadable) {
            LOG.warn("Cannot read {}: {}", limitFile, unreadable.toString());
            return wished;
        }
    }

    /** Returns the Aeron client; this handle closes it. */
    public Aeron aeron() {
        return aeron;
    }

    /**
     * Returns how the one thread that polls this process's streams is to wait: an embedded driver wakes it when something came,
     * and it wakes the driver when it did something. If it does the driver's work itself, both wait in one, on the sockets.
     *
     * @param mode how it waits
     */
    public WakeableIdle pollerIdle(IdleMode mode) {
        if (invoker != null) {
            return idle;
        }
        WakeableIdle poller = new WakeableIdle(mode, isEmbedded() ? WakeableIdle.WOKEN_NS : WakeableIdle.ALONE_NS);
        poller.wakes(idle);
        idle.wakes(poller);
        return poller;
    }

    /** Returns how the driver's thread waits, for other threads that send; nobody idles with it if the driver is external. */
    public WakeableIdle idle() {
        return idle;
    }

    /**
     * Returns what tells how often the host that a publication sends to has answered that nobody listens at that port. It stays 0 with an
     * external driver, and over shared memory.
     */
    public LongSupplier refusalsOf(Publication publication) {
        return closedPorts.refusals(publication.channelStatusId());
    }

    /** Returns where the driver's files lie. */
    public Path directory() {
        return directory;
    }

    /** Returns whether the driver is inside this process. */
    public boolean isEmbedded() {
        return driver != null;
    }

    /**
     * Does a turn of the driver's work and of the client's that belongs to it, if the poller is to do it. The polling thread; before
     * it runs and after it has stopped, whoever opens and closes.
     *
     * @return work done
     */
    @HotPath
    public int doWork() {
        AgentInvoker driverWork = invoker;
        if (driverWork == null) {
            return 0;
        }
        int work = aeron.conductorAgentInvoker().invoke();
        work += sockets == null ? driverWork.invoke() : burst(driverWork, sockets);
        // A client that has timed out closes itself in its turn, and unmaps the commands.
        if (!aeron.isClosed()) {
            resolver.onCommandsRead(commands.consumerPosition());
        }
        return work;
    }

    /** A batch of entries is many datagrams on Ethernet: with few in each turn of the poller, each few would be written and forced. */
    @HotPath
    private static int burst(AgentInvoker driver, SocketWait sockets) {
        long limit = sockets.receivedBytes() + MAX_BURST_BYTES;
        int work = 0;
        for (int turn = 0; turn < MAX_TURNS; turn++) {
            long before = sockets.receivedBytes();
            work += driver.invoke();
            boolean isGathering = sockets.endTurn();
            if (sockets.receivedBytes() >= limit || (sockets.receivedBytes() == before && !isGathering)) {
                break;
            }
        }
        return work;
    }

    /** Closes the client, and the driver if it is ours, once it has sent what it was given. Idempotent. */
    @Override
    public void close() {
        resolver.endRest();
        for (int turn = 0; turn < LAST_TURNS && !aeron.isClosed() && doWork() > 0; turn++) {
            Thread.onSpinWait();
        }
        CloseHelper.closeAll(aeron, driver, sockets);
    }
}
