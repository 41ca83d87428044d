package io.grape.model.stage;

import io.grape.model.Vector;
import io.grape.model.VectorInput;
import io.grape.model.key.ShardKeySelector;
import io.grape.model.query.Expression;
import io.grape.model.query.Query;
import io.grape.model.query.QueryRequest;
import io.grape.model.rules.FilterRules;
import io.grape.model.rules.ValueRules;

/**
 * Runs the {@linkplain io.grape.model.rules rules} on the values in a read, before the client sends it. A node runs them as it
 * decodes the read. The requests themselves never enter the log, so their constructors check the rest. Thread-safe.
 */
public final class StageRules {
    private StageRules() {}

    /** Throws {@link io.grape.model.ModelException} if a value in the stage is invalid. */
    public static void check(Stage stage) {
        ShardKeySelector keys = stage.shardKey();
        if (keys != null) {
            ValueRules.check(keys);
        }
        switch (stage) {
            case Stage.Points points -> {
                checkQuery(points.request());
                if (points.groupBy() != null) {
                    ValueRules.check(points.groupBy());
                }
            }
            case Stage.Count count -> FilterRules.check(count.filter());
            case Stage.Facet facet -> {
                ValueRules.check(facet.request().key());
                FilterRules.check(facet.request().filter());
            }
            case Stage.IndexedPoints indexed -> ValueRules.check(indexed.key());
            case Stage.Keys listing -> {}
        }
    }

    private static void checkQuery(QueryRequest request) {
        request.prefetch().forEach(StageRules::checkQuery);
        for (VectorInput input : request.query().inputs()) {
            if (input instanceof Vector vector) {
                ValueRules.checkIsEmbedded(vector);
                ValueRules.check(vector);
            }
        }
        if (request.query() instanceof Query.Formula formula) {
            checkExpression(formula.expression());
        } else if (request.query() instanceof Query.OrderBy order) {
            ValueRules.check(order.key());
        }
        FilterRules.check(request.filter());
        if (request.idfCorpus() != null) {
            FilterRules.check(request.idfCorpus());
        }
        request.withPayload().paths().forEach(ValueRules::check);
    }

    private static void checkExpression(Expression expression) {
        switch (expression) {
            case Expression.Condition condition -> FilterRules.check(condition.filter());
            case Expression.Value value -> ValueRules.check(value.path());
            case Expression.DatetimeValue value -> ValueRules.check(value.path());
            case Expression.GeoDistance distance -> {
                ValueRules.check(distance.origin());
                ValueRules.check(distance.to());
            }
            default -> expression.operands().forEach(StageRules::checkExpression);
        }
    }
}
