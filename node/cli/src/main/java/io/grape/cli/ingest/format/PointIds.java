package io.grape.cli.ingest.format;

import io.grape.codecs.sbe.ErrorCode;
import java.util.UUID;

/** Parses textual point ids: unsigned 64-bit integers or UUIDs. */
final class PointIds {
    private static final int UUID_LENGTH = 36;

    private PointIds() {}

    static void parse(String text, InputRow row) {
        String id = text.strip();
        try {
            if (id.length() == UUID_LENGTH) {
                UUID uuid = UUID.fromString(id);
                if (uuid.toString().equalsIgnoreCase(id)) {
                    row.setId(uuid.getMostSignificantBits(), uuid.getLeastSignificantBits());
                    return;
                }
            } else if (!id.startsWith("+")) {
                row.setId(0, Long.parseUnsignedLong(id));
                return;
            }
        } catch (IllegalArgumentException ex) {
            // The row is rejected below.
        }
        row.reject(
                ErrorCode.MALFORMED_MESSAGE,
                "invalid id '" + abbreviate(id) + "': expected an unsigned 64-bit integer or a UUID");
    }

    /** Truncates text for use in an error message. */
    static String abbreviate(String text) {
        return text.length() <= 40 ? text : text.substring(0, 40) + "...";
    }
}
