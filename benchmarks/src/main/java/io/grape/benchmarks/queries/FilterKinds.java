package io.grape.benchmarks.queries;

import static io.grape.benchmarks.queries.Body.field;
import static io.grape.benchmarks.queries.Body.filter;
import static io.grape.benchmarks.queries.Body.keyword;
import static io.grape.benchmarks.queries.Body.match;

import java.util.List;

/** A nearest search of the {@link DocumentWorkload} under each kind of condition. */
final class FilterKinds {
    static final Body OWNER = keyword("owner", "$owner");
    static final Body CATEGORY = keyword("category", "$category");
    static final Body WORD = match("text", "text", "text", "$word");
    static final Body PHRASE = match("text", "phrase", "phrase", "$phrase");
    static final Body PRICE = field("price", Body.of("range: {lt: $price}"));

    private static final Body TAG = keyword("tags", "$tag");
    private static final Body PUBLIC = match("public", "value", "boolean", "true");
    private static final String RING =
            "{points: [{lat: 44, lon: 4}, {lat: 45, lon: 14}, {lat: 52, lon: 9}, {lat: 44, lon: 4}]}";

    static final List<RequestKind> ALL = List.of(
            where("an owner of 25 points", OWNER),
            where("keyword, 1 %", CATEGORY),
            where("keyword in an array", TAG),
            where("unindexed keyword", keyword("source", "$source")),
            where("any", field("tags", new Body("match: {any: $tags}", "match: {keywords: {strings: $tags}}"))),
            where(
                    "except",
                    field("tags", new Body("match: {except: $tags}", "match: {except_keywords: {strings: $tags}}"))),
            where("prefix", match("path", "prefix", "prefix", "$prefix")),
            where("UUID", keyword("ref", "$ref")),
            where("integer", match("year", "value", "integer", "$year")),
            where("bool", PUBLIC),
            where("float range", PRICE),
            where(
                    "datetime range",
                    field("published", new Body("range: {gte: $date}", "datetime_range: {gte: $date}"))),
            where("two words", match("text", "text", "text", "$phrase")),
            where("any word", match("text", "text_any", "text_any", "$phrase")),
            where("phrase", PHRASE),
            where("geo radius", field("place", Body.of("geo_radius: {center: $place, radius: 150000}"))),
            where(
                    "geo box",
                    field("place", Body.of("geo_bounding_box: {top_left: $place, bottom_right: {lat: 42, lon: 16}}"))),
            where("geo polygon", field("place", Body.of("geo_polygon: {exterior: " + RING + "}"))),
            where("values count", field("tags", Body.of("values_count: {gte: 3}"))),
            where("is empty", Body.of("is_empty: {key: 'tags'}")),
            where("is null", Body.of("is_null: {key: 'note'}")),
            where(
                    "nested",
                    Body.of("key: 'offers'")
                            .and(filter(keyword("size", "$size"), field("stock", Body.of("range: {gt: 7}"))))
                            .as("nested")),
            where("1,000 ids", new Body("has_id: $ids1000", "has_id: {has_id: $ids1000}")),
            where("has vector", new Body("has_vector: 'tokens'", "has_vector: {has_vector: 'tokens'}")),
            where("slice", Body.of("slice: {total: 16, index: 3}")),
            where("three conditions", PUBLIC, PRICE, TAG),
            nearest("must not", Body.list("must_not", CATEGORY, TAG).as("filter")),
            nearest("should", Body.list("should", CATEGORY, TAG, OWNER).as("filter")),
            nearest(
                    "min should",
                    Body.list("conditions", PUBLIC, PRICE, TAG)
                            .and("min_count: 2")
                            .as("min_should")
                            .as("filter")));

    private FilterKinds() {}

    private static RequestKind where(String label, Body... conditions) {
        return nearest(label, filter(conditions));
    }

    private static RequestKind nearest(String label, Body filter) {
        return RequestKind.of("filter: " + label, Endpoint.QUERY, Body.near(10).and(filter));
    }
}
