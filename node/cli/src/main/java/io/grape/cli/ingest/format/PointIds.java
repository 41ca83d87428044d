package io.grape.cli.ingest.format;

import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.ModelException;
import io.grape.model.PointId;

/** Parses textual point ids: unsigned 64-bit integers or UUIDs. */
final class PointIds {
    private PointIds() {}

    static void parse(String text, InputRow row) {
        String id = text.strip();
        try {
            if (!id.startsWith("+")) {
                PointId parsed = PointId.parse(id);
                row.setId(parsed.high(), parsed.low());
                return;
            }
        } catch (ModelException ex) {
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
