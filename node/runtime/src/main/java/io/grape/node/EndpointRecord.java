package io.grape.node;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.grape.platform.Checksums;
import io.grape.platform.file.DurableFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The endpoint at which a data directory was last used, stored in {@code node.endpoint} as one {@code key=value} per line:
 * node, endpoint, moves, superseded, and crc, the CRC32C of the preceding lines.
 *
 * @param nodeId the node to which the directory belongs
 * @param endpoint its advertised {@code host:port}
 * @param moves how often the node has been moved
 * @param isSuperseded whether the node has moved to {@code endpoint} with another copy of this directory
 */
record EndpointRecord(int nodeId, String endpoint, int moves, boolean isSuperseded) {
    static final String FILE = "node.endpoint";

    private static final Logger LOG = LoggerFactory.getLogger(EndpointRecord.class);
    private static final Pattern FORMAT =
            Pattern.compile("(node=(\\d+)\nendpoint=(.+)\nmoves=(\\d+)\nsuperseded=(true|false)\n)crc=\\d+\n");

    /** Reads the record. A corrupt one counts as missing, because the other members can confirm the endpoint. */
    static Optional<EndpointRecord> read(Path dataDirectory) {
        Path file = dataDirectory.resolve(FILE);
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        try {
            Matcher fields = FORMAT.matcher(new String(Files.readAllBytes(file), UTF_8));
            if (!fields.matches() || !fields.group().equals(Checksums.withCrcLine(fields.group(1), UTF_8))) {
                LOG.error("Endpoint file corrupt, recording the endpoint again. Check the disk: file={}", file);
                return Optional.empty();
            }
            return Optional.of(new EndpointRecord(
                    Integer.parseInt(fields.group(2)),
                    fields.group(3),
                    Integer.parseInt(fields.group(4)),
                    Boolean.parseBoolean(fields.group(5))));
        } catch (IOException ex) {
            throw DataDirectory.cannotOpen(dataDirectory, ex);
        }
    }

    /** Durably replaces the record. */
    void write(Path dataDirectory) {
        String text = "node=" + nodeId + "\nendpoint=" + endpoint + "\nmoves=" + moves + "\nsuperseded=" + isSuperseded
                + "\n";
        try {
            DurableFile.replace(dataDirectory, FILE, UTF_8.encode(Checksums.withCrcLine(text, UTF_8)));
        } catch (IOException ex) {
            throw DataDirectory.cannotOpen(dataDirectory, ex);
        }
    }
}
