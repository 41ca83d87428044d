package io.grape.model.strict;

import io.grape.codecs.ErrorDetails;
import io.grape.model.PayloadPath;
import io.grape.model.filter.Filter;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.StrictMode;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/**
 * The rule {@code require_tenant_filter}. Immutable.
 *
 * @param fields the fields of which a filter must match one; empty if the rule does not apply
 */
record RequiredTenant(List<PayloadPath> fields) {
    static RequiredTenant of(CollectionSchema schema, StrictMode mode) {
        return new RequiredTenant(
                !mode.requiresTenantFilter()
                        ? List.of()
                        : schema.indexes().entrySet().stream()
                                .filter(index -> index.getValue()
                                        .options()
                                        .path("is_tenant")
                                        .asBoolean(false))
                                .map(Map.Entry::getKey)
                                .toList());
    }

    /** Checks a decoded filter, without allocating. */
    void check(Filter filter) {
        if (!fields.isEmpty() && !selectsTenants(filter)) {
            throw violation();
        }
    }

    /** Checks that a request, or each one of a batch, has its match directly in {@code must}, which decoding hides. */
    void checkSyntax(JsonNode body) {
        if (body.has("searches")) {
            body.get("searches").forEach(this::checkSyntax);
        } else if (!fields.isEmpty() && body.has("filter")) {
            JsonNode must = body.path("filter").path("must");
            if (!matchesTenant(must) && must.valueStream().noneMatch(this::matchesTenant)) {
                throw violation();
            }
        }
    }

    private boolean matchesTenant(JsonNode condition) {
        return condition.hasNonNull("match")
                && condition.path("key").isString()
                && fields.contains(PayloadPath.parse(condition.get("key").asString()));
    }

    private boolean selectsTenants(Filter filter) {
        if (filter instanceof Filter.And and) {
            for (int i = 0; i < and.filters().size(); i++) {
                if (selectsTenants(and.filters().get(i))) {
                    return true;
                }
            }
        }
        return (filter instanceof Filter.Match || filter instanceof Filter.MatchAny)
                && fields.contains(((Filter.OnField) filter).path());
    }

    private RuntimeException violation() {
        return StrictMode.violation(
                ErrorDetails.about(StrictMode.REQUIRE_TENANT_FILTER),
                "the collection's strict mode requires a tenant filter; add a match of a value, or of any of several, on one of "
                        + fields + " to the filter's top-level must, or disable require_tenant_filter");
    }
}
