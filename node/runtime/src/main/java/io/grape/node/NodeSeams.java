package io.grape.node;

import io.grape.platform.file.FileOps;
import io.grape.platform.file.PlatformFiles;
import io.grape.transport.fault.LinkFaults;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.SystemNanoClock;

/**
 * Where tests put themselves between a node and the world. Given by the program that embeds the node, never by configuration.
 *
 * @param links what goes wrong between this node and its peers
 * @param files the journal's file system, for a member of a cluster
 * @param clock monotonic, of consensus, sessions and checkpoints
 */
public record NodeSeams(LinkFaults links, FileOps files, NanoClock clock) {
    /** The world as it is. */
    public static final NodeSeams NONE = new NodeSeams(LinkFaults.NONE, new PlatformFiles(), SystemNanoClock.INSTANCE);
}
