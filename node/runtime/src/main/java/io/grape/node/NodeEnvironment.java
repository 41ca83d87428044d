package io.grape.node;

import io.grape.codecs.FeatureVersion;
import io.grape.platform.file.FileOps;
import io.grape.platform.file.PlatformFiles;
import io.grape.transport.LinkFaults;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.SystemEpochClock;
import org.agrona.concurrent.SystemNanoClock;

/**
 * The external dependencies that tests replace to inject faults. They can be set only in code, never through
 * configuration.
 *
 * @param linkFaults network faults between this node and its peers
 * @param files the journal's file operations; used only if the node has peers
 * @param clock monotonic clock for consensus, sessions and checkpoints
 * @param wallClock the time since the epoch, for expiry and retention
 * @param featureVersion the highest feature version to support; a higher one imitates a later release
 * @param loadListener runs when the journals are recovered, before the stores and graphs are loaded
 */
public record NodeEnvironment(
        LinkFaults linkFaults,
        FileOps files,
        NanoClock clock,
        EpochClock wallClock,
        int featureVersion,
        Runnable loadListener) {
    /** The real file system and clock, with no injected faults. */
    public static final NodeEnvironment DEFAULT =
            new NodeEnvironment(LinkFaults.NONE, new PlatformFiles(), SystemNanoClock.INSTANCE);

    /** Creates an environment that supports every feature version of this build. */
    public NodeEnvironment(LinkFaults linkFaults, FileOps files, NanoClock clock) {
        this(linkFaults, files, clock, SystemEpochClock.INSTANCE, FeatureVersion.LATEST, () -> {});
    }

    /** Returns a copy with another {@link #loadListener}. */
    public NodeEnvironment withLoadListener(Runnable listener) {
        return new NodeEnvironment(linkFaults, files, clock, wallClock, featureVersion, listener);
    }
}
