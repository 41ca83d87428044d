package io.grape.codecs;

/** Size limits that clients and nodes agree on. Lengths include the message header. */
public final class MessageLimits {
    /** The size at which a client splits a batch. A part of this size is sent and replicated without fragmentation. */
    public static final int PART_BYTES = 256 << 10;

    /** The maximum size of one write, and therefore of a log entry: a point of 8 MiB, and its headers. */
    public static final int MAX_ENTRY_BYTES = (8 << 20) + (64 << 10);

    /** The maximum size of a request. */
    public static final int MAX_REQUEST_BYTES = 32 << 20;

    /** The maximum size of one group's reply. */
    public static final int MAX_REPLY_BYTES = 64 << 20;

    /** The maximum number of results of one search. */
    public static final int MAX_K = 1 << 14;

    /** The maximum number of points that a retrieve or scroll reads in one round trip. */
    public static final int MAX_PAGE_POINTS = 1 << 16;

    /** Replaces {@link #MAX_PAGE_POINTS} for the listing of ids and versions against which pages are checked. */
    public static final int MAX_LISTED_POINTS = 1 << 18;

    /** The least {@code retryAfterMs} with which {@code BACK_PRESSURE} means that an overloaded node has shed a read. */
    public static final int SHED_RETRY_AFTER_MS = 100;

    /** Maximum number of characters in the texts of one {@code Embed} request, and therefore in one text. */
    public static final int MAX_EMBED_CHARS = 1 << 18;

    /** Maximum number of components in the vectors of one {@code Embed} request. */
    public static final int MAX_EMBED_COMPONENTS = 1 << 18;

    /** Maximum number of texts in one {@code Embed} request. */
    public static final int MAX_EMBED_TEXTS = 128;

    private MessageLimits() {}
}
