package io.grape.durability.recovery;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.durability.checkpoint.CheckpointDirectory;
import io.grape.platform.Checksums;
import io.grape.platform.file.DurableFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Identifies the cluster that a data directory belongs to. A recovery forks the history of a cluster, so it assigns a
 * new id, and nodes with different ids do not replicate to each other.
 *
 * @param clusterId cluster id, or 0 if the cluster was not created by a recovery
 * @param voters initial voters of the recovered groups; empty unless this directory was recovered
 * @param groups ids of the recovered groups; empty unless this directory was recovered
 */
public record ClusterIdentity(long clusterId, List<Integer> voters, List<Integer> groups) {
    private static final String FILE = "cluster.identity";
    private static final Pattern FORMAT =
            Pattern.compile("(cluster=([0-9a-f]{16})\nvoters=([0-9,]*)\ngroups=([0-9,]*)\n)crc=[0-9]+\n");

    /** Returns the identity of a directory that was not recovered. */
    public static ClusterIdentity of(long clusterId) {
        return new ClusterIdentity(clusterId, List.of(), List.of());
    }

    /**
     * Reads the identity of a data directory. The cluster id is 0 if there is no identity file.
     *
     * @throws GrapeException with {@code DATA_CORRUPT} or {@code IO_FAILURE}
     */
    public static ClusterIdentity read(Path dataDirectory) {
        Path file = dataDirectory.resolve(FILE);
        if (!Files.exists(file)) {
            return of(0);
        }
        try {
            Matcher fields = FORMAT.matcher(Files.readString(file, ISO_8859_1));
            if (!fields.matches() || !fields.group().equals(Checksums.withCrcLine(fields.group(1), ISO_8859_1))) {
                throw new GrapeException(
                        ErrorCode.DATA_CORRUPT,
                        file + " is corrupt; move the directory aside and rebuild the node from its peers or a backup");
            }
            return new ClusterIdentity(
                    Long.parseUnsignedLong(fields.group(2), 16), parse(fields.group(3)), parse(fields.group(4)));
        } catch (IOException ex) {
            throw CheckpointDirectory.ioFailure("cannot read " + file, ex);
        }
    }

    /** Durably writes this identity to a data directory. */
    public void write(Path dataDirectory) {
        String text = "cluster=" + hexId() + "\nvoters=" + join(voters) + "\ngroups=" + join(groups) + "\n";
        try {
            DurableFile.replace(dataDirectory, FILE, ISO_8859_1.encode(Checksums.withCrcLine(text, ISO_8859_1)));
        } catch (IOException ex) {
            throw CheckpointDirectory.ioFailure("cannot write " + dataDirectory.resolve(FILE), ex);
        }
    }

    /** Returns the cluster id as 16 hexadecimal digits. */
    public String hexId() {
        return "%016x".formatted(clusterId);
    }

    /**
     * Returns the members that must confirm a node's storage before it votes in a group. The configured members do not
     * apply to a recovered cluster, whose groups never start from an empty log.
     */
    public List<Integer> initialVoters(int groupId, List<Integer> configured) {
        if (clusterId == 0) {
            return configured;
        }
        return groups.contains(groupId) ? voters : List.of();
    }

    /**
     * Checks that a node may start on this directory.
     *
     * @throws GrapeException with {@code INVALID_CONFIGURATION}
     */
    public void validate(int nodeId) {
        if (!voters.isEmpty() && !voters.contains(nodeId)) {
            throw new GrapeException(
                    ErrorCode.INVALID_CONFIGURATION,
                    "the data directory was recovered for nodes " + voters + ", but node.id is " + nodeId
                            + ". Correct node.id, or join the cluster with an empty directory");
        }
    }

    private static String join(List<Integer> ids) {
        return ids.stream().map(String::valueOf).collect(Collectors.joining(","));
    }

    private static List<Integer> parse(String ids) {
        return ids.isEmpty()
                ? List.of()
                : Arrays.stream(ids.split(",", -1)).map(Integer::valueOf).toList();
    }
}
