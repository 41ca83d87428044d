package io.grape.engine.index;

import org.apache.lucene.util.BytesRef;

/** A property of a row's values in one field. A row with a single value of the indexed type has no flags. */
enum Flag {
    /** No value has the indexed type. */
    MISSING,
    /** The field is absent, null or an empty array. */
    EMPTY,
    /** The index is nested, and the field is empty in some object of the array. */
    EMPTY_IN_OBJECT,
    /** Some value is null. */
    NULL,
    /** Some value or array element is null. */
    CONTAINS_NULL,
    /** The number of non-null values and array elements is not one. */
    NOT_SINGLE,
    /** Some UUID is not spelled like its term, so prefix conditions must read the payload. */
    RESPELLED,
    /** The text has too many tokens for one document, so they are in further ones; see {@link DocumentBuilder}. */
    SPLIT,
    /** The text has too many tokens for its {@link PhraseField}. */
    NO_POSITIONS,
    /** The index cannot represent some value, so conditions on this field must read the payload. */
    RECHECK;

    /** The Lucene field that holds all flags. */
    static final String FIELD = "flags";

    BytesRef term(String fieldName) {
        return new BytesRef(fieldName + ":" + name());
    }
}
