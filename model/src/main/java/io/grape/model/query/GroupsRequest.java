package io.grape.model.query;

import io.grape.model.Checks;
import io.grape.model.ModelException;
import io.grape.model.PayloadPath;
import org.jspecify.annotations.Nullable;

/**
 * A query whose hits are grouped by a payload field; obtained from {@link QueryRequest#groupBy}.
 *
 * @param query the query; its limit is the number of groups, and it has no offset
 * @param groupBy path of the key, a string or integer; an array puts the point in several groups
 * @param groupSize maximum number of hits per group
 * @param lookup where to find the point whose id equals a group's key, or null
 */
public record GroupsRequest(
        QueryRequest query,
        PayloadPath groupBy,
        int groupSize,
        @Nullable Lookup lookup) {
    /** Default number of hits per group. */
    public static final int DEFAULT_GROUP_SIZE = 3;

    public GroupsRequest {
        Checks.range("group_size", groupSize, 1, Integer.MAX_VALUE);
        if (query.offset() != 0) {
            throw ModelException.badRequest("a grouped query cannot have an offset; raise its limit instead");
        }
    }
    /** Returns a copy with the given maximum number of hits per group. */
    public GroupsRequest groupSize(int groupSize) {
        return new GroupsRequest(query, groupBy, groupSize, lookup);
    }

    /** Returns a copy that attaches a point of another collection to each group. */
    public GroupsRequest lookup(@Nullable Lookup lookup) {
        return new GroupsRequest(query, groupBy, groupSize, lookup);
    }

    /** The collection in which group keys are point ids, and the parts of those points to return. */
    public record Lookup(String collection, PayloadSelector withPayload, VectorSelector withVectors) {
        /** Looks up payloads in the collection with the given name or alias. */
        public static Lookup in(String collection) {
            return new Lookup(collection, PayloadSelector.ALL, VectorSelector.NONE);
        }
    }
}
