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
    private boolean isRefused;

    DriverCounter(Aeron aeron, long registrationId) {
        this.aeron = aeron;
        this.registrationId = registrationId;
    }

    @Override
    @HotPath
    public void accept(long value) {
        Counter made = counter;
        if (made == null) {
            made = find();
        }
        if (made != null && !made.isClosed()) {
            made.setRelease(value);
        }
    }

    private @Nullable Counter find() {
        if (isRefused || aeron.isClosed()) {
            return null;
        }
        try {
            counter = aeron.getCounter(registrationId);
        } catch (AeronException refused) {
            isRefused = true;
            LOG.warn("Failed to add Aeron counter: registrationId={} error={}", registrationId, refused.getMessage());
        }
        return counter;
    }
}
