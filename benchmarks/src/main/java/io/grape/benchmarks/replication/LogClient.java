package io.grape.benchmarks.replication;

import java.util.concurrent.CompletableFuture;

/** A client of a replicated log. One thread appends and polls. */
interface LogClient extends AutoCloseable {
    /** Sets the size of subsequent entries. Must be called with no entries in flight. */
    void setEntryBytes(int bytes);

    /** Sends an entry, blocking under back-pressure. The result completes when the entry has committed. */
    CompletableFuture<?> append(long number);

    /** Delivers pending completions and returns their number, unless the client does so on its own thread. */
    default int poll() {
        return 0;
    }

    @Override
    void close();
}
