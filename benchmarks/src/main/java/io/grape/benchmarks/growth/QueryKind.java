package io.grape.benchmarks.growth;

import java.util.List;

/**
 * The measured REST requests. A body is JSON with single quotes, in which {@link QueryWorkload} replaces each
 * {@code $name} with a new value.
 */
enum QueryKind {
    NEAREST("nearest", near("$vector", "")),
    NEAREST_INDEXED("nearest, indexed filter", near("$vector", ", " + match("tenant", "$tenant"))),
    NEAREST_UNINDEXED("nearest, unindexed filter", near("$vector", ", " + match("user", "$user"))),
    NEAREST_RANGE(
            "nearest, changing range",
            near("$vector", ", 'filter': {'must': [{'key': 'time', 'range': {'gt': $id}}]}")),
    BM25("BM25", "'query': $words, 'using': 'words', 'with_payload': true"),
    HYBRID(
            "hybrid",
            "'query': {'fusion': 'rrf'}, 'prefetch': [{'query': $vector, 'using': 'dense', 'limit': 50},"
                    + " {'query': $words, 'using': 'words', 'limit': 50}]"),
    RECOMMEND(
            "recommend, best_score",
            near("{'recommend': {'positive': [$id, $id], 'negative': [$id], 'strategy': 'best_score'}}", "")),
    DISCOVER("discover", near("{'discover': {'target': $id, 'context': [{'positive': $id, 'negative': $id}]}}", "")),
    GROUPS_INDEXED("groups, indexed", "/points/query/groups", groups("document")),
    GROUPS_UNINDEXED("groups, unindexed", "/points/query/groups", groups("source")),
    SAMPLE("random sample", "'query': {'sample': 'random'}"),
    ORDER_BY("order by, distinct values", "'query': {'order_by': {'key': 'time', 'direction': 'desc'}}"),
    ORDER_BY_TIES("order by, five values", "'query': {'order_by': {'key': 'stars', 'direction': 'desc'}}"),
    FACET_MANY("facet, many values", "/facet", "'key': 'document'"),
    FACET_FEW("facet, five values", "/facet", "'key': 'stars'"),
    SCROLL("scroll", "/points/scroll", "'offset': $id"),
    SET_PAYLOAD("set payload by id", "/points/payload", "'payload': {'seen': true}, 'points': [$id]"),
    DELETE_INDEXED("delete, indexed", "/points/delete", match("document", "$lastDocument")),
    DELETE_UNINDEXED("delete, unindexed", "/points/delete", match("source", "$lastDocument")),
    MULTI_VECTOR("multi-vector", "'query': $tokens, 'using': 'tokens'");

    /** The requests that use a field without an explicit index. */
    static final List<QueryKind> UNINDEXED = List.of(NEAREST_UNINDEXED, GROUPS_UNINDEXED, DELETE_UNINDEXED);

    final String label;
    final String route;
    final String body;

    QueryKind(String label, String members) {
        this(label, "/points/query", members);
    }

    QueryKind(String label, String route, String members) {
        this.label = label;
        this.route = route;
        this.body = "{" + members + "}";
    }

    boolean isDelete() {
        return this == DELETE_INDEXED || this == DELETE_UNINDEXED;
    }

    private static String near(String query, String more) {
        return "'query': " + query + ", 'using': 'dense', 'with_payload': true" + more;
    }

    private static String groups(String field) {
        return near("$vector", ", 'limit': 10, 'group_size': 2, 'group_by': '" + field + "'");
    }

    private static String match(String field, String value) {
        return "'filter': {'must': [{'key': '" + field + "', 'match': {'value': " + value + "}}]}";
    }
}
