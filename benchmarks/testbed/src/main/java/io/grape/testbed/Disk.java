package io.grape.testbed;

import java.io.Closeable;
import java.io.IOException;

/** The storage behind one node's data directory, with injectable faults. Not thread-safe. */
sealed interface Disk extends Closeable permits SharedDisk, LoopDeviceDisk {
    /** Exhausts the free space until {@link #heal}. */
    void fill() throws IOException;

    /** Discards unsynced data, if the implementation supports it. The node must be stopped. */
    void cutPower() throws IOException;

    /** Replaces the disk with an empty directory until {@link #heal}. The node must be stopped. */
    void eject() throws IOException;

    /** Returns whether the disk is currently ejected. */
    boolean isEjected();

    /** Restores the disk and its free space. If the disk is ejected, the node must be stopped. */
    void heal() throws IOException;
}
