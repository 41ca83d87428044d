package io.grape.model.schema;

import io.grape.model.Datetimes;
import io.grape.model.GeoPoint;

/** The type of value that a payload index covers. Values of other types are not indexed. */
public enum IndexType {
    /** Whole strings. */
    KEYWORD,
    /** Whole numbers from -2^63 to 2^64-1, including those written as floats. */
    INTEGER,
    /** All numbers. Integers are not rounded. */
    FLOAT,
    /** Booleans. */
    BOOL,
    /** Strings that {@link Datetimes} parses. */
    DATETIME,
    /** Strings that are UUIDs. All spellings of one UUID are equal in a field with this index. */
    UUID,
    /** Locations; see {@link GeoPoint}. */
    GEO,
    /** The tokens of strings. */
    TEXT
}
