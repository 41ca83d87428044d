package io.grape.transport;

import io.aeron.Aeron;
import io.aeron.Counter;
import io.aeron.exceptions.AeronException;
import io.grape.platform.HotPath;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An asynchronously registered Aeron counter. Values are discarded until the media driver completes the registration.
 * Not thread-safe.
 */
final class DriverCounter implements LongConsumer {
    private static final Logger LOG = LoggerFactory.getLogger(DriverCounter.class);

    private final Aeron aeron;
    private final long registrationId;
    private @Nullable Counter counter;
    private boolean registrationFailed;

    DriverCounter(Aeron aeron, long registrationId) {
        this.aeron = aeron;
        this.registrationId = registrationId;
    }

    @Override
    @HotPath
    public void accept(long value) {
        Counter current = counter;
        if (current == null) {
            current = pollRegistration();
        }
        if (current != null && !current.isClosed()) {
            current.setRelease(value);
        }
    }

    private @Nullable Counter pollRegistration() {
        if (registrationFailed || aeron.isClosed()) {
            return null;
        }
        try {
            counter = aeron.getCounter(registrationId);
        } catch (AeronException e) {
            registrationFailed = true;
            LOG.warn("Failed to add Aeron counter: registrationId={} error={}", registrationId, e.getMessage());
        }
        return counter;
    }
}
