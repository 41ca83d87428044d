package io.grape.chaos;

import java.io.IOException;
import java.time.Duration;
import java.util.OptionalLong;

/**
 * Operations on single points through one node's gateway. They throw {@link IOException} if the outcome is unknown, and
 * {@link IllegalStateException} for an error that no fault justifies.
 */
interface GatewayApi extends AutoCloseable {
    Duration TIMEOUT = Duration.ofSeconds(3);

    void upsert(long key, int value) throws IOException;

    void delete(long key) throws IOException;

    /** Returns the point's value, or empty if the point does not exist. */
    OptionalLong read(long key) throws IOException;

    /** Returns false if the node reports that it has answered no read on the receiving thread. */
    default boolean hasReadLocally() {
        return true;
    }

    @Override
    void close();
}
