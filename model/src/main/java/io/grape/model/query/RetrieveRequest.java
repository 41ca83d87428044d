package io.grape.model.query;

import io.grape.model.PointId;
import java.util.LinkedHashSet;
import java.util.List;

/**
 * Reads points by id, in request order. Unknown and repeated ids are dropped.
 *
 * @param ids the ids
 * @param withPayload payload fields to return
 * @param withVectors vectors to return
 */
public record RetrieveRequest(List<PointId> ids, PayloadSelector withPayload, VectorSelector withVectors) {
    public RetrieveRequest {
        ids = List.copyOf(new LinkedHashSet<>(ids));
    }
    /** Reads payloads without vectors. */
    public static RetrieveRequest of(long... ids) {
        return of(PointId.list(ids));
    }
    /** Reads payloads without vectors. */
    public static RetrieveRequest of(List<PointId> ids) {
        return new RetrieveRequest(ids, PayloadSelector.ALL, VectorSelector.NONE);
    }
    /** Returns a copy that returns the selected payload fields. */
    public RetrieveRequest withPayload(PayloadSelector withPayload) {
        return new RetrieveRequest(ids, withPayload, withVectors);
    }

    /** Returns a copy that returns the selected vectors. */
    public RetrieveRequest withVectors(VectorSelector withVectors) {
        return new RetrieveRequest(ids, withPayload, withVectors);
    }
}
