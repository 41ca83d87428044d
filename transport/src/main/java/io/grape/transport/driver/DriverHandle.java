package io.grape.transport.driver;

import io.aeron.Aeron;
import io.aeron.CncFileDescriptor;
import io.aeron.Image;
import io.aeron.Publication;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.aeron.driver.status.SystemCounterDescriptor;
import io.aeron.exceptions.AeronException;
import io.grape.common.FaultException;
import io.grape.common.PrivateFiles;
import io.grape.platform.HotPath;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.agrona.CloseHelper;
import org.agrona.ErrorHandler;
import org.agrona.IoUtil;
import org.agrona.concurrent.AgentInvoker;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.SystemEpochClock;
import org.agrona.concurrent.SystemNanoClock;
import org.agrona.concurrent.ringbuffer.RingBuffer;
import org.agrona.concurrent.status.CountersReader;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Owns an Aeron client and, unless the driver is external, the embedded media driver it connects to.
 *
 * <p>An embedded driver shares the lifetime of the process, so clients in that process never time it out. It detects
 * dead clients with a {@link ClientLivenessMonitor}. Both therefore survive suspensions and wall-clock jumps.
 *
 * <p>Methods other than {@link #doWork} may be called from any thread.
 */
public final class DriverHandle implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DriverHandle.class);
    private static final Path SHARED_MEMORY = Path.of("/dev/shm");
    private static final Path TEMP_DIR = Path.of(System.getProperty("java.io.tmpdir", "/tmp"));
    private static final List<Path> PARENT_DIRS = List.of(SHARED_MEMORY, TEMP_DIR);
    private static final Path RMEM_MAX = Path.of("/proc/sys/net/core/rmem_max");
    private static final Path WMEM_MAX = Path.of("/proc/sys/net/core/wmem_max");
    /** Maximum number of duty cycles spent draining an invoker-mode driver on close. */
    private static final int MAX_DRAIN_CYCLES = 1_000;

    /**
     * Maximum driver duty cycles per {@link #doWork} call. Each sends one datagram per stream.
     */
    private static final int MAX_BURST_CYCLES = 128;

    private static final int MAX_BURST_BYTES = 256 * 1024;

    private static final long EXTERNAL_TIMEOUT_MS = TimeUnit.SECONDS.toMillis(5);

    /** This process's drivers, by directory. A pause stops them together with their local clients. */
    private static final Map<Path, DriverHandle> EMBEDDED = new ConcurrentHashMap<>();

    /** Holds 16,384 counters. A connection uses about ten. */
    private static final int COUNTERS_BYTES = 2 << 20;

    private static final int MAX_SYSCTL_LENGTH = 64;
    private static final int MAX_WINDOW_LENGTH = 1024 * 1024;

    /** Holds the receiver window plus the kernel's per-packet overhead. */
    private static final int SOCKET_BUFFER_LENGTH = 2 * MAX_WINDOW_LENGTH;

    private final @Nullable MediaDriver driver;
    private final @Nullable DriverLock lock;
    private final @Nullable AgentInvoker invoker;
    private final Aeron aeron;
    private final Path directory;
    private final WakeableIdleStrategy idle;
    private final @Nullable DriverSelector selector;
    private final @Nullable DriverEndpoints endpoints;
    private final ResolverIdleController resolver;
    private final RingBuffer toDriverBuffer;
    private final Hooks hooks;
    private final BufferSpace space;
    private final LocalConnections localConnections;

    /** The owner of the driver if this handle belongs to a local client, otherwise null. */
    private @Nullable DriverHandle host;

    private volatile WakeableIdleStrategy pollerIdle;

    /** The extensions of the driver and its client. Refusal handlers are keyed by the publication's registration id. */
    private record Hooks(
            PortUnreachableTracker portTracker,
            SharedPorts ports,
            Map<Long, Consumer<Refusal>> refusalHandlers,
            Clocks clocks) {
        Hooks(boolean isEmbedded, Clocks clocks) {
            this(
                    new PortUnreachableTracker(),
                    new SharedPorts(new StreamGate(isEmbedded)),
                    new ConcurrentHashMap<>(),
                    clocks);
        }
    }

    /** The clocks of the driver and its client. */
    record Clocks(NanoClock monotonic, EpochClock wall) {
        static final Clocks SYSTEM = new Clocks(SystemNanoClock.INSTANCE, SystemEpochClock.INSTANCE);
    }

    /** The idle strategies of the driver's threads, and the endpoints whose sockets end a wait on the selector. */
    private record IdleStrategies(
            WakeableIdleStrategy idle,
            @Nullable DriverSelector selector,
            @Nullable DriverEndpoints endpoints,
            ResolverIdleController resolver) {
        static IdleStrategies of(DriverConfig config, @Nullable DriverSelector selector) {
            WakeableIdleStrategy idle =
                    new WakeableIdleStrategy(config.idleMode(), WakeableIdleStrategy.POLLING_PARK_NS, selector);
            DriverEndpoints endpoints = selector == null ? null : new DriverEndpoints(selector);
            return new IdleStrategies(
                    idle, selector, endpoints, new ResolverIdleController(config.threadingMode(), idle));
        }
    }

    private DriverHandle(
            @Nullable MediaDriver driver,
            @Nullable DriverLock lock,
            Aeron aeron,
            Path directory,
            IdleStrategies idleStrategies,
            Hooks hooks) {
        this.driver = driver;
        this.lock = lock;
        this.hooks = hooks;
        this.pollerIdle = idleStrategies.idle();
        // An embedded driver's receiver outlives the client's mapping of the counters.
        CountersReader counters =
                driver == null ? aeron.countersReader() : driver.context().countersManager();
        this.space = new BufferSpace(
                directory.toFile().getTotalSpace(),
                directory.toFile()::getUsableSpace,
                () -> counters.getCounterValue(SystemCounterDescriptor.BYTES_CURRENTLY_MAPPED.id()));
        this.localConnections = new LocalConnections(this, counters);
        this.selector = idleStrategies.selector();
        this.endpoints = idleStrategies.endpoints();
        this.resolver = idleStrategies.resolver();
        this.toDriverBuffer = aeron.context().toDriverBuffer();
        this.invoker = driver == null ? null : driver.sharedAgentInvoker();
        this.aeron = aeron;
        this.directory = directory;
        this.idle = idleStrategies.idle();
        if (driver != null) {
            idle.addWakeAction(localConnections::wakeReceivers);
            EMBEDDED.put(directory, this);
        }
    }

    /**
     * Launches or connects to the media driver for a node. The caller must close the handle.
     *
     * @param endpoint the node's {@code host:port}, which becomes part of the name of the directory
     */
    public static DriverHandle forNode(DriverConfig config, int nodeId, String endpoint) {
        return open(config, DriverDirectory.nodeName(user(), nodeId, endpoint, processId()), Clocks.SYSTEM);
    }

    /**
     * Launches or connects to the media driver for a client. The caller must close the handle.
     *
     * @param instanceId distinguishes clients in the same process
     */
    public static DriverHandle forClient(DriverConfig config, long instanceId) {
        DriverHandle host = config.external() ? EMBEDDED.get(requireDirectory(config)) : null;
        if (host != null) {
            return host.openLocalClient(config);
        }
        return open(config, DriverDirectory.clientName(user(), instanceId, processId()), Clocks.SYSTEM);
    }

    /** Connects a client in this process. Its polling thread runs its conductor, in {@link #doWork}. */
    private DriverHandle openLocalClient(DriverConfig config) {
        Hooks clientHooks = new Hooks(false, hooks.clocks());
        Aeron.Context context = new Aeron.Context().useConductorAgentInvoker(true);
        Aeron connected = connect(context, directory, ClientLivenessMonitor.NO_TIMEOUT_MS, clientHooks);
        var client = new DriverHandle(null, null, connected, directory, IdleStrategies.of(config, null), clientHooks);
        client.host = this;
        return client;
    }

    private static String user() {
        return System.getProperty("user.name", "user");
    }

    private static long processId() {
        return ProcessHandle.current().pid();
    }

    private static void removeStaleDirectories() {
        for (Path parent : PARENT_DIRS) {
            int removed = Files.isDirectory(parent) ? DriverDirectory.removeStale(parent, user()) : 0;
            if (removed > 0) {
                LOG.info("Removed stale driver directories: count={} parent={}", removed, parent);
            }
        }
    }

    static DriverHandle open(DriverConfig config, String name, Clocks clocks) {
        if (config.external()) {
            Path directory = requireDirectory(config);
            if (!Files.isDirectory(directory)) {
                throw driverUnavailable(directory, "directory does not exist", null);
            }
            PrivateFiles.report(directory, LOG::warn);
            Hooks hooks = new Hooks(false, clocks);
            long timeoutMs =
                    EMBEDDED.containsKey(directory) ? ClientLivenessMonitor.NO_TIMEOUT_MS : EXTERNAL_TIMEOUT_MS;
            // No thread uses these idle strategies with an external driver, so waking them is a no-op.
            return new DriverHandle(
                    null,
                    null,
                    connect(new Aeron.Context(), directory, timeoutMs, hooks),
                    directory,
                    IdleStrategies.of(config, null),
                    hooks);
        }
        removeStaleDirectories();
        Path directory = config.directory();
        if (directory == null) {
            directory = DriverDirectory.choose(SHARED_MEMORY, TEMP_DIR, name, config.requiredSpaceBytes());
        } else {
            DriverDirectory.checkSafeToDelete(directory);
        }
        return openEmbedded(config, directory, clocks);
    }

    private static DriverHandle openEmbedded(DriverConfig config, Path directory, Clocks clocks) {
        // Dedicated sender and receiver threads use their own idle strategies instead of a selector.
        DriverSelector selector =
                config.threadingMode() == DriverThreadingMode.DEDICATED ? null : DriverSelector.open();
        MediaDriver driver = null;
        DriverLock lock = null;
        try {
            IdleStrategies idleStrategies = IdleStrategies.of(config, selector);
            Hooks hooks = new Hooks(true, clocks);
            driver = launch(config, directory, idleStrategies, hooks);
            lock = lock(directory);
            AgentInvoker invoker = driver.sharedAgentInvoker();
            Aeron.Context context = new Aeron.Context();
            if (invoker != null) {
                // The client runs the driver while it awaits a response.
                context.useConductorAgentInvoker(true)
                        .driverAgentInvoker(idleStrategies.resolver().wrapInvoker(invoker, errorHandler()));
            }
            return new DriverHandle(
                    driver,
                    lock,
                    connect(context, directory, ClientLivenessMonitor.NO_TIMEOUT_MS, hooks),
                    directory,
                    idleStrategies,
                    hooks);
        } catch (RuntimeException e) {
            CloseHelper.quietCloseAll(driver, selector, lock);
            IoUtil.delete(directory.toFile(), true);
            throw e;
        }
    }

    private static DriverLock lock(Path directory) {
        try {
            return DriverLock.acquire(directory);
        } catch (IOException e) {
            throw FaultException.io(
                    "cannot lock " + directory + ": " + e + ". Choose an Aeron directory that supports file locks.", e);
        }
    }

    private static Path requireDirectory(DriverConfig config) {
        Path directory = config.directory();
        if (directory == null) {
            throw new IllegalStateException("external driver has no directory configured");
        }
        return directory;
    }

    private static MediaDriver launch(DriverConfig config, Path directory, IdleStrategies idleStrategies, Hooks hooks) {
        DriverEndpoints endpoints = idleStrategies.endpoints();
        MediaDriver.Context context = configureBuffers(new MediaDriver.Context())
                .dirDeleteOnStart(true)
                .dirDeleteOnShutdown(true)
                .warnIfDirectoryExists(false)
                // Pre-touching a new client's 3,000 pages would stall all other streams for about 30 ms.
                .termBufferSparseFile(true)
                // Aeron's defaults take 47 MiB, which is most of a container's shared memory.
                .counterValuesBufferLength(COUNTERS_BYTES)
                // BufferSpace reports a shortage.
                .lowStorageWarningThreshold(0)
                .threadingMode(threadingMode(config.threadingMode()))
                .sharedIdleStrategy(
                        endpoints == null ? idleStrategies.idle() : endpoints.withBatchFlush(idleStrategies.idle()))
                .conductorIdleStrategy(IdleMode.BACKOFF.newStrategy())
                .asyncExecutorIdleStrategy(idleStrategies.resolver().idle())
                .senderIdleStrategy(config.idleMode().newStrategy())
                .receiverIdleStrategy(idleStrategies.idle())
                .errorHandler(errorHandler());
        context.nanoClock(hooks.clocks().monotonic()).epochClock(hooks.clocks().wall());
        ClientLivenessMonitor.install(context);
        PacedRetransmitFlowControl.install(context);
        if (endpoints == null) {
            hooks.portTracker().install(context);
            context.receiveChannelEndpointSupplier((channel, dispatcher, status, driver) ->
                    new ListeningEndpoint(hooks.ports(), channel, dispatcher, status, driver));
            SharedPorts.install(
                    context, (channel, status, driver) -> new ResponseEndpoint(hooks.ports(), channel, status, driver));
        } else {
            endpoints.install(context, hooks.portTracker(), hooks.ports());
        }
        MediaDriver driver = null;
        try {
            Path files = DriverDirectory.create(directory);
            driver = MediaDriver.launch(context.aeronDirectoryName(files.toString()));
            Files.createLink(directory.resolve(CncFileDescriptor.CNC_FILE), files.resolve(CncFileDescriptor.CNC_FILE));
            return driver;
        } catch (IOException | RuntimeException e) {
            CloseHelper.quietClose(driver);
            throw FaultException.io(
                    "failed to start the media driver in " + directory + ": " + e.getMessage()
                            + ". Check that the directory is writable and has free space.",
                    e);
        }
    }

    /**
     * Sets the socket buffer lengths, capped by the operating system's limits, and a receiver window that fits them.
     */
    public static MediaDriver.Context configureBuffers(MediaDriver.Context context) {
        int receiveLength = socketBufferLength(RMEM_MAX, SOCKET_BUFFER_LENGTH);
        return context.socketRcvbufLength(receiveLength)
                .socketSndbufLength(socketBufferLength(WMEM_MAX, SOCKET_BUFFER_LENGTH))
                .initialWindowLength(Math.min(MAX_WINDOW_LENGTH, receiveLength / 2));
    }

    private static ThreadingMode threadingMode(DriverThreadingMode mode) {
        return switch (mode) {
            case POLLER -> ThreadingMode.INVOKER;
            case SHARED -> ThreadingMode.SHARED;
            case DEDICATED -> ThreadingMode.DEDICATED;
        };
    }

    private static Aeron connect(Aeron.Context context, Path directory, long driverTimeoutMs, Hooks hooks) {
        context.aeronDirectoryName(directory.toString()).errorHandler(errorHandler());
        context.driverTimeoutMs(driverTimeoutMs)
                .nanoClock(hooks.clocks().monotonic())
                .epochClock(hooks.clocks().wall());
        context.publicationErrorFrameHandler(frame -> {
            Consumer<Refusal> handler = hooks.refusalHandlers().remove(frame.registrationId());
            if (handler != null) {
                handler.accept(Refusal.of(frame.errorMessage()));
            }
        });
        try {
            return Aeron.connect(context);
        } catch (AeronException e) {
            throw driverUnavailable(directory, e.getMessage(), e);
        }
    }

    private static FaultException driverUnavailable(
            Path directory, @Nullable String reason, @Nullable Throwable cause) {
        return FaultException.io(
                "cannot connect to a media driver in " + directory + ": " + reason
                        + ". Start the driver, or omit the directory to use an embedded one.",
                cause);
    }

    private static ErrorHandler errorHandler() {
        return new ThrottledErrorHandler(LOG, System::nanoTime);
    }

    /**
     * Returns the requested socket buffer length, capped by the kernel's limit if that can be read.
     *
     * @param limitFile sysctl file containing the limit
     * @param requestedLength requested length in bytes
     */
    static int socketBufferLength(Path limitFile, int requestedLength) {
        if (!Files.isReadable(limitFile)) {
            return requestedLength;
        }
        try (InputStream in = Files.newInputStream(limitFile)) {
            // Use a single read: a sysctl file returns its value only to the first read.
            byte[] text = new byte[MAX_SYSCTL_LENGTH];
            int length = Math.max(0, in.read(text));
            long limit = Long.parseLong(new String(text, 0, length, StandardCharsets.US_ASCII).trim());
            if (limit >= requestedLength) {
                return requestedLength;
            }
            LOG.warn(
                    "net.core.{} is {} bytes, below the requested {}; bursts may cause packet loss. "
                            + "Raise it with: sysctl -w net.core.{}={}",
                    limitFile.getFileName(),
                    limit,
                    requestedLength,
                    limitFile.getFileName(),
                    requestedLength);
            return (int) limit;
        } catch (IOException | NumberFormatException e) {
            LOG.warn("Cannot read {}: {}", limitFile, e.toString());
            return requestedLength;
        }
    }

    /** Returns the Aeron client, which is owned by this handle. */
    public Aeron aeron() {
        return aeron;
    }

    /**
     * Returns the idle strategy for the single thread that polls this process's subscriptions. The poller and an
     * embedded driver wake each other after doing work. In invoker mode they share one strategy, which blocks on the
     * driver's sockets.
     *
     * @param mode the poller's idle mode; ignored in invoker mode
     */
    public WakeableIdleStrategy pollerIdle(IdleMode mode) {
        if (invoker != null) {
            return idle;
        }
        WakeableIdleStrategy poller = new WakeableIdleStrategy(
                mode,
                isEmbedded() || isLocalClient()
                        ? WakeableIdleStrategy.SIGNALLED_PARK_NS
                        : WakeableIdleStrategy.POLLING_PARK_NS);
        poller.addWakeTarget(idle);
        idle.addWakeTarget(poller);
        pollerIdle = poller;
        return poller;
    }

    /** Wakes the thread that uses {@link #pollerIdle}. */
    public void wakePoller() {
        pollerIdle.wake();
    }

    /** Returns whether this handle uses a driver that another handle in this process owns. */
    public boolean isLocalClient() {
        return host != null;
    }

    /** Returns the connections of this driver's local clients. */
    public LocalConnections localConnections() {
        return localConnections;
    }

    /** Registers a connection for wakeups, or returns null unless this is a local client. */
    public LocalConnections.@Nullable Entry addLocalConnection(Publication requests, Image replies) {
        return host == null ? null : host.localConnections.add(this, requests, replies);
    }

    /** Returns the space for term buffers. */
    public BufferSpace space() {
        return space;
    }

    /** Returns the driver's sockets, which have no effect on an external driver. */
    public SharedPorts ports() {
        return hooks.ports();
    }

    /** Sets or removes the handler for the first refusal of a publication. The client conductor calls it. */
    public void onRefusal(long registrationId, @Nullable Consumer<Refusal> handler) {
        hooks.refusalHandlers().compute(registrationId, (id, previous) -> handler);
    }

    /**
     * Returns the driver thread's idle strategy, so that publishers can wake it. Waking an external driver has no
     * effect.
     */
    public WakeableIdleStrategy idle() {
        return idle;
    }

    /**
     * Returns the counter of ICMP port unreachable errors for a publication's destination. It is always 0 for IPC and
     * with an external driver.
     */
    public LongSupplier portUnreachableCounter(Publication publication) {
        return hooks.portTracker().counterFor(publication.channelStatusId());
    }

    /** Returns the Aeron directory. */
    public Path directory() {
        return directory;
    }

    /** Returns whether the driver runs in this process. */
    public boolean isEmbedded() {
        return driver != null;
    }

    /**
     * Runs the client conductor and the driver in invoker mode, or the conductor of a local client. While the polling
     * thread is running, no other thread may call this method.
     *
     * @return the work count
     */
    @HotPath
    public int doWork() {
        AgentInvoker driverInvoker = invoker;
        if (driverInvoker == null) {
            return host == null ? 0 : runLocalConductor(host);
        }
        int workCount = aeron.conductorAgentInvoker().invoke();
        workCount += endpoints == null ? driverInvoker.invoke() : invokeBurst(driverInvoker, endpoints);
        // After a timeout, the client conductor closes the client and unmaps the command buffer.
        if (!aeron.isClosed()) {
            resolver.onCommandsRead(toDriverBuffer.consumerPosition());
        }
        return workCount;
    }

    @HotPath
    private int runLocalConductor(DriverHandle owner) {
        if (!aeron.isClosed() && toDriverBuffer.size() > 0) {
            owner.idle.wake();
        }
        return aeron.conductorAgentInvoker().invoke();
    }

    /**
     * Invokes the driver repeatedly to drain a burst. A batch of log entries spans many datagrams, and receiving only
     * a few per poll would cause many small journal writes and syncs.
     */
    @HotPath
    private static int invokeBurst(AgentInvoker driver, DriverEndpoints endpoints) {
        long limit = endpoints.receivedBytes() + MAX_BURST_BYTES;
        int workCount = 0;
        for (int cycle = 0; cycle < MAX_BURST_CYCLES; cycle++) {
            long bytesBefore = endpoints.receivedBytes();
            workCount += driver.invoke();
            boolean hasPendingBatch = endpoints.onDutyCycleEnd();
            if (endpoints.receivedBytes() >= limit || (endpoints.receivedBytes() == bytesBefore && !hasPendingBatch)) {
                break;
            }
        }
        return workCount;
    }

    /** Drains pending work in invoker mode, then closes the client and any embedded driver. Idempotent. */
    @Override
    public void close() {
        boolean ownsDirectory = EMBEDDED.remove(directory, this);
        resolver.disableDeepIdle();
        for (int cycle = 0; cycle < MAX_DRAIN_CYCLES && !aeron.isClosed() && doWork() > 0; cycle++) {
            Thread.onSpinWait();
        }
        // A closed client must not keep its node reachable.
        host = null;
        AutoCloseable files = ownsDirectory ? () -> IoUtil.delete(directory.toFile(), true) : null;
        CloseHelper.closeAll(aeron, driver, files, selector, lock);
    }
}
