package io.grape.transport.driver;

import io.aeron.CncFileDescriptor;
import io.aeron.driver.DutyCycleTracker;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.status.DutyCycleStallTracker;
import io.aeron.driver.status.SystemCounterDescriptor;
import io.aeron.status.HeartbeatTimestamp;
import java.io.File;
import java.nio.MappedByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.agrona.BufferUtil;
import org.agrona.IoUtil;
import org.agrona.concurrent.ringbuffer.ManyToOneRingBuffer;
import org.agrona.concurrent.ringbuffer.RingBuffer;
import org.agrona.concurrent.status.CountersManager;
import org.jspecify.annotations.Nullable;

/**
 * Detects dead clients of an embedded driver without mistaking a suspension for their death.
 *
 * <p>An Aeron driver and its clients compare each other's heartbeats with the clock. When a suspended process resumes,
 * or the wall clock jumps, whichever runs first finds the other's heartbeat too old and disconnects for good. This class
 * replaces those timeouts: a client is dead if its heartbeat has not changed while the driver was running.
 *
 * <p>Confined to the driver's conductor thread. Allocates only once per check.
 */
final class ClientLivenessMonitor extends DutyCycleTracker {
    /**
     * Disables a timeout, for which Aeron has no setting. It must be less than the time since 1970, because a closing
     * client or driver announces itself with a heartbeat at that date.
     */
    static final long NO_TIMEOUT_MS = TimeUnit.DAYS.toMillis(10 * 365);

    /** The driver's running time between checks. A dead client is found within two intervals. */
    static final long CHECK_INTERVAL_NS = TimeUnit.MINUTES.toNanos(5);

    /** The most that one duty cycle adds to the running time. The rest of a longer cycle was a pause. */
    static final long MAX_CYCLE_NS = TimeUnit.SECONDS.toNanos(1);

    private final MediaDriver.Context context;
    private @Nullable DutyCycleTracker stallTracker;
    private Map<Integer, Long> heartbeatsByCounter = Map.of();
    private long checkedProducerPosition;
    private long runningNs;

    private ClientLivenessMonitor(MediaDriver.Context context) {
        this.context = context;
    }

    /** Replaces the liveness timeouts of a driver that has not been launched. */
    static void install(MediaDriver.Context context) {
        long noTimeoutNs = TimeUnit.MILLISECONDS.toNanos(NO_TIMEOUT_MS);
        context.clientLivenessTimeoutNs(noTimeoutNs)
                // Aeron requires this timeout to be longer. A dead client's publications are unblocked as they close.
                .publicationUnblockTimeoutNs(2 * noTimeoutNs)
                .conductorDutyCycleTracker(new ClientLivenessMonitor(context));
    }

    @Override
    public void reportMeasurement(long durationNs) {
        stallTracker().reportMeasurement(durationNs);
        runningNs += Math.clamp(durationNs, 0, MAX_CYCLE_NS);
        if (runningNs >= CHECK_INTERVAL_NS) {
            runningNs = 0;
            expireSilentClients();
            skipAbandonedCommand();
        }
    }

    /** Returns Aeron's default tracker, whose counters exist only once the driver has been launched. */
    private DutyCycleTracker stallTracker() {
        if (stallTracker == null) {
            stallTracker = new DutyCycleStallTracker(
                    context.systemCounters().get(SystemCounterDescriptor.CONDUCTOR_MAX_CYCLE_TIME),
                    context.systemCounters().get(SystemCounterDescriptor.CONDUCTOR_CYCLE_TIME_THRESHOLD_EXCEEDED),
                    context.conductorCycleThresholdNs());
        }
        return stallTracker;
    }

    private void expireSilentClients() {
        CountersManager counters = context.countersManager();
        Map<Integer, Long> heartbeats = new HashMap<>();
        counters.forEach((counterId, typeId, key, label) -> {
            if (typeId == HeartbeatTimestamp.HEARTBEAT_TYPE_ID) {
                heartbeats.put(counterId, counters.getCounterValue(counterId));
            }
        });
        heartbeats.forEach((counterId, heartbeatMs) -> {
            if (heartbeatMs.equals(heartbeatsByCounter.get(counterId))) {
                // Old enough for the driver to time the client out and release its resources.
                counters.setCounterValue(counterId, 0);
            }
        });
        heartbeatsByCounter = heartbeats;
    }

    /** A client that is killed while it writes a command blocks the commands of all others. */
    private void skipAbandonedCommand() {
        // The driver does not expose its own mapping of the command buffer.
        MappedByteBuffer cnc = IoUtil.mapExistingFile(
                new File(context.aeronDirectory(), CncFileDescriptor.CNC_FILE), CncFileDescriptor.CNC_FILE);
        try {
            RingBuffer commands = new ManyToOneRingBuffer(
                    CncFileDescriptor.createToDriverBuffer(cnc, CncFileDescriptor.createMetaDataBuffer(cnc)));
            if (commands.consumerPosition() < checkedProducerPosition) {
                commands.unblock();
            }
            checkedProducerPosition = commands.producerPosition();
        } finally {
            BufferUtil.free(cnc);
        }
    }
}
