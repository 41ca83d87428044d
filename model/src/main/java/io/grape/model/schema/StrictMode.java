package io.grape.model.schema;

import io.grape.codecs.ErrorDetails;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.Checks;
import io.grape.model.ModelException;
import io.grape.model.Payloads;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Restrictions on the requests to one collection. A setting that is absent restricts nothing. Thread-safe.
 *
 * {@snippet :
 * StrictMode.enabled(true).limit(Limit.MAX_QUERY_LIMIT, 100).allow(Permission.SEARCH_ALLOW_EXACT, false);
 * }
 *
 * @param config the settings in the form of Qdrant's {@code strict_mode_config}; must not be modified
 */
public record StrictMode(ObjectNode config) {
    /** The setting that limits the indices of a sparse vector. */
    public static final String MAX_LENGTH = "max_length";

    /** The setting of {@link #requireTenantFilter}. */
    public static final String REQUIRE_TENANT_FILTER = "require_tenant_filter";

    /** The member of {@link CollectionSchema#options} that holds the settings. */
    public static final String OPTION = "strict_mode_config";
    /** The value of a limit that is not set. */
    public static final long UNLIMITED = Long.MAX_VALUE;

    /** An inclusive maximum. */
    public enum Limit {
        /** Results of a read or prefetch, not counting the offset. */
        MAX_QUERY_LIMIT(1),
        /** Seconds in the {@code timeout} of a REST or gRPC request. */
        MAX_TIMEOUT(1),
        /** Search breadth that a query specifies. */
        SEARCH_MAX_HNSW_EF(0),
        /** Queries per batch. */
        SEARCH_MAX_BATCHSIZE(0),
        /** Points per upsert or vector update. */
        UPSERT_MAX_BATCHSIZE(0),
        /** Conditions per filter, not counting the logical ones. */
        FILTER_MAX_CONDITIONS(0),
        /** Values or ids that one condition lists. */
        CONDITION_MAX_SIZE(0),
        /** Stored points at which upserts and vector updates stop. */
        MAX_POINTS_COUNT(1),
        /** Bytes of stored vectors at which upserts and vector updates stop. */
        MAX_COLLECTION_VECTOR_SIZE_BYTES(0),
        /** Bytes of stored payloads at which all writes that add data stop. */
        MAX_COLLECTION_PAYLOAD_SIZE_BYTES(0),
        /** Percentage of the machine's memory, used by the leader's process, at which all writes that add data stop. */
        MAX_RESIDENT_MEMORY_PERCENT(1),
        /** Payload indexes, not counting the automatic ones. */
        MAX_PAYLOAD_INDEX_COUNT(0),
        /** Tokens per minute that reads may use in each replica. */
        READ_RATE_LIMIT(1),
        /** Points per minute that each group may write. */
        WRITE_RATE_LIMIT(1);

        private final String member = name().toLowerCase(Locale.ROOT);
        private final int min;

        Limit(int min) {
            this.min = min;
        }

        /** Returns the name in JSON. */
        public String member() {
            return member;
        }
    }

    /** A kind of request that can be forbidden. */
    public enum Permission {
        /** Reads that filter, group or score by a field without a suitable index. */
        UNINDEXED_FILTERING_RETRIEVE,
        /** Writes that select points by a field without a suitable index. */
        UNINDEXED_FILTERING_UPDATE,
        /** Reads that ask for an exact result. */
        SEARCH_ALLOW_EXACT;

        private final String member = name().toLowerCase(Locale.ROOT);

        /** Returns the name in JSON. */
        public String member() {
            return member;
        }
    }

    /** Returns settings that only turn strict mode on or off. */
    public static StrictMode enabled(boolean isEnabled) {
        return new StrictMode(Payloads.empty().put("enabled", isEnabled));
    }

    /** Returns the strict mode of a schema, or null, without allocating, unless it is enabled. */
    public static @Nullable StrictMode of(CollectionSchema schema) {
        return schema.options().get(OPTION) instanceof ObjectNode settings && flag(settings.path("enabled"), false)
                ? new StrictMode(settings)
                : null;
    }

    /**
     * Returns the name hash that a request carries. Under strict mode it includes the schema's version, so a node rejects
     * a request that the client checked against outdated settings as it rejects an outdated name.
     *
     * @param nameHash a result of {@link Names#hash}, or 0 for any name
     */
    public static long requestHash(long nameHash, CollectionSchema schema) {
        return of(schema) == null ? nameHash : nameHash ^ schema.version();
    }

    /** Returns a copy with a limit; throws {@link ModelException} if the value is too small. */
    public StrictMode limit(Limit limit, long max) {
        Checks.range(OPTION + "." + limit.member(), max, limit.min, UNLIMITED);
        return new StrictMode(config.deepCopy().put(limit.member(), max));
    }

    /** Returns the value of a limit, or {@link #UNLIMITED}. */
    public long limit(Limit limit) {
        return orUnlimited(config.path(limit.member()));
    }

    /** Returns a copy that allows or forbids a kind of request. */
    public StrictMode allow(Permission permission, boolean isAllowed) {
        return new StrictMode(config.deepCopy().put(permission.member(), isAllowed));
    }

    /** Returns whether a kind of request is allowed. */
    public boolean allows(Permission permission) {
        return flag(config.path(permission.member()), true);
    }

    /** Returns a copy under which each read by filter must match a field whose index has {@code is_tenant}, if there is one. */
    public StrictMode requireTenantFilter(boolean isRequired) {
        return new StrictMode(config.deepCopy().put(REQUIRE_TENANT_FILTER, isRequired));
    }

    /** Returns the setting of {@link #requireTenantFilter}. */
    public boolean requiresTenantFilter() {
        return flag(config.path(REQUIRE_TENANT_FILTER), false);
    }

    /** Returns the maximum number of rows of a written multi-vector, or {@link #UNLIMITED}. */
    public long maxRows(String vector) {
        return orUnlimited(config.path("multivector_config").path(vector).path("max_vectors"));
    }

    /** Returns the maximum number of indices of a written sparse vector, or {@link #UNLIMITED}. */
    public long maxIndices(String vector) {
        return orUnlimited(config.path("sparse_config").path(vector).path(MAX_LENGTH));
    }

    /** Returns the settings as collection options, for {@link CollectionSchema#options} or a schema change. */
    public ObjectNode toOptions() {
        return Payloads.empty().set(OPTION, config);
    }

    /** Throws {@code STRICT_MODE_VIOLATION} if a value exceeds its limit. Otherwise it does not allocate. */
    public void check(Limit limit, String subject, long value) {
        if (value > limit(limit)) {
            throw exceeded(limit.member(), limit(limit), subject, value);
        }
    }

    /** Returns the error for a value above the maximum that a setting gives. */
    public static ModelException exceeded(String setting, Number max, String subject, Number value) {
        ErrorDetails details = ErrorDetails.about(setting);
        return violation(
                max instanceof Double ? details : details.withValues(max.longValue(), value.longValue()),
                "Limit exceeded: " + subject + " is " + value + ", but the collection's strict mode allows " + max
                        + "; lower it, or raise " + setting);
    }

    /** Returns a {@code STRICT_MODE_VIOLATION}, whose subject is the setting that forbids the request. */
    public static ModelException violation(ErrorDetails details, String message) {
        return new ModelException(ErrorCode.STRICT_MODE_VIOLATION, details, message);
    }

    private static long orUnlimited(JsonNode value) {
        return value.isNumber() ? value.longValue() : UNLIMITED;
    }

    private static boolean flag(JsonNode value, boolean fallback) {
        return value.isBoolean() ? value.booleanValue() : fallback;
    }
}
