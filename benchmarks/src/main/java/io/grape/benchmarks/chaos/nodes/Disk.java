package io.grape.benchmarks.chaos.nodes;

import java.io.Closeable;
import java.io.IOException;

/** What lies under the data directory of one node. One thread. */
sealed interface Disk extends Closeable permits SharedDisk, SmallFileSystem {
    /** Leaves no room, until {@link #heal}. */
    void fill() throws IOException;

    /** Loses what was not forced, as far as this kind of disk can. The node's process is gone. */
    void cutPower() throws IOException;

    /** Leaves an empty directory in its place, until {@link #heal}. The node's process is gone. */
    void takeOut() throws IOException;

    /** Returns whether it was taken out. */
    boolean isOut();

    /** It is in its place again, and has room. If it was out, the node's process is gone. */
    void heal() throws IOException;
}
