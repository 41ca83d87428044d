package io.grape.model.schema;

import io.grape.model.Datetimes;
import io.grape.model.GeoPoint;

/** The type of value that a payload index covers. Values of other types are not indexed. */
public enum IndexType {
    /** Whole strings. */
    KEYWORD,
    /** Signed 64-bit integers. */
    INTEGER,
    /** Numbers, as doubles. */
    FLOAT,
    /** Booleans. */
    BOOL,
    /** Strings that {@link Datetimes} parses. */
    DATETIME,
    /** Strings that are UUIDs. */
    UUID,
    /** Locations; see {@link GeoPoint}. */
    GEO,
    /** The tokens of strings. */
    TEXT
}
