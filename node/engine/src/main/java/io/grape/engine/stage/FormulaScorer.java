package io.grape.engine.stage;

import io.grape.engine.filter.CompiledFilter;
import io.grape.engine.filter.FieldValues;
import io.grape.engine.filter.ValueKeys;
import io.grape.model.Checks;
import io.grape.model.Datetimes;
import io.grape.model.GeoPoint;
import io.grape.model.ModelException;
import io.grape.model.PayloadPath;
import io.grape.model.Payloads;
import io.grape.model.PointId;
import io.grape.model.filter.Filter;
import io.grape.model.json.QueryCodec;
import io.grape.model.json.Trees;
import io.grape.model.query.Expression;
import io.grape.model.query.Query;
import io.grape.model.schema.IndexType;
import io.grape.model.schema.PayloadIndex;
import io.grape.vectors.model.Row;
import java.util.Arrays;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.IntToDoubleFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Evaluates a score formula for a row. Uses {@link StrictMath}, so that every node computes the same score. */
final class FormulaScorer implements IntToDoubleFunction {
    private static final int MAX_TERM_CHARS = 200;

    private final StageContext context;
    private final Query.Formula formula;
    private final List<Map<PointId, Float>> prefetched;
    private final IdentityHashMap<Filter, CompiledFilter> conditions = new IdentityHashMap<>();
    private final Function<Filter, CompiledFilter> compiler;
    private final Row stored = new Row();
    private int row;
    private @Nullable ObjectNode payload;

    FormulaScorer(StageContext context, Query.Formula formula, List<Map<PointId, Float>> prefetched) {
        this.context = context;
        this.formula = formula;
        this.prefetched = prefetched;
        compiler = context.searcher().compiler();
    }

    @Override
    public double applyAsDouble(int scoredRow) {
        row = scoredRow;
        payload = null;
        return requireFinite((float) evaluate(formula.expression()), formula.expression());
    }

    private double evaluate(Expression term) {
        context.meter().charge(StageContext.ROW_COST);
        double value = switch (term) {
            case Expression.Constant constant -> constant.value();
            case Expression.Score score -> score(score);
            case Expression.Value(PayloadPath path) ->
                number(path, valueAt(path, JsonNode::isNumber, IndexType.INTEGER, IndexType.FLOAT));
            case Expression.DatetimeValue(PayloadPath path) -> epochSeconds(path);
            case Expression.GeoDistance(GeoPoint origin, PayloadPath path) -> closestMeters(origin, path);
            case Expression.Condition(Filter filter) -> matches(filter) ? 1 : 0;
            case Expression.Sum sum ->
                sum.terms().stream().mapToDouble(this::evaluate).sum();
            case Expression.Product product -> product(product);
            case Expression.Extremum extremum ->
                extremum.terms().stream()
                        .mapToDouble(this::evaluate)
                        .reduce(extremum.isMax() ? Math::max : Math::min)
                        .orElseThrow();
            case Expression.Unary unary -> apply(unary.operator(), evaluate(unary.operand()));
            case Expression.Power power -> StrictMath.pow(evaluate(power.base()), evaluate(power.exponent()));
            case Expression.Divide divide -> quotient(divide);
            case Expression.Decay decay -> decay(decay);
        };
        return requireFinite(value, term);
    }

    private boolean matches(Filter filter) {
        // Sharing the payload keeps each condition from holding its own copy.
        return context.matches(conditions.computeIfAbsent(filter, compiler), row, this::payload);
    }

    private double score(Expression.Score term) {
        Float score = term.prefetch() < prefetched.size()
                ? prefetched.get(term.prefetch()).get(context.idOf(row))
                : null;
        if (score != null) {
            return score;
        }
        JsonNode fallback = formula.defaults().get(term.toString());
        return fallback == null ? 0 : number(term, fallback);
    }

    /** Stops at a zero, so that a condition can guard a factor that would fail. */
    private double product(Expression.Product term) {
        double product = 1;
        for (int i = 0; i < term.factors().size() && product != 0; i++) {
            product *= evaluate(term.factors().get(i));
        }
        return product;
    }

    private double quotient(Expression.Divide term) {
        double dividend = evaluate(term.left());
        if (dividend == 0) {
            return 0;
        }
        double divisor = evaluate(term.right());
        return divisor == 0 && term.byZeroDefault() != null ? term.byZeroDefault() : dividend / divisor;
    }

    private static double apply(Expression.Operator operator, double x) {
        return switch (operator) {
            case NEG -> -x;
            case ABS -> Math.abs(x);
            case SQRT -> StrictMath.sqrt(x);
            case EXP -> StrictMath.exp(x);
            case LN -> StrictMath.log(x);
            case LOG10 -> StrictMath.log10(x);
            // This form does not overflow, and is NaN below 1.
            case ACOSH -> 2 * StrictMath.log(StrictMath.sqrt((x + 1) / 2) + StrictMath.sqrt((x - 1) / 2));
        };
    }

    private double decay(Expression.Decay term) {
        double distance = Math.abs(evaluate(term.x()) - evaluate(term.target())) / term.scale();
        return switch (term.curve()) {
            case LIN -> Math.max(0, 1 - (1 - term.midpoint()) * distance);
            case EXP -> StrictMath.pow(term.midpoint(), distance);
            case GAUSS -> StrictMath.pow(term.midpoint(), distance * distance);
        };
    }

    private double number(Object variable, JsonNode value) {
        return require(value.isNumber() ? value.numberValue() : null, variable, "one number")
                .doubleValue();
    }

    private double epochSeconds(PayloadPath path) {
        JsonNode value = valueAt(path, date -> ValueKeys.micros(date) != null, IndexType.DATETIME);
        return Datetimes.toMicros(require(
                        value.isString() ? Datetimes.tryParse(value.stringValue()) : null, path, "one datetime"))
                / 1e6;
    }

    private ObjectNode payload() {
        if (payload == null) {
            byte[] json = context.view().read(row, Row.PAYLOAD, stored).payload();
            context.meter().charge((long) StageContext.JSON_BYTE_COST * json.length);
            payload = Payloads.parse(json);
        }
        return payload;
    }

    private double closestMeters(GeoPoint origin, PayloadPath path) {
        return valuesAt(path, value -> GeoPoint.from(value) != null, IndexType.GEO).stream()
                .mapToDouble(value -> origin.distanceMeters(require(GeoPoint.from(value), path, "a location")))
                .min()
                .orElseThrow();
    }

    private JsonNode valueAt(PayloadPath path, Predicate<JsonNode> isValid, IndexType... types) {
        List<JsonNode> values = valuesAt(path, isValid, types);
        return require(values.size() == 1 ? values.getFirst() : null, path, "a single value");
    }

    /** Returns the values or else the default. If the field has an index of one of the types, invalid values count as absent. */
    private List<JsonNode> valuesAt(PayloadPath path, Predicate<JsonNode> isValid, IndexType... types) {
        PayloadIndex index = context.schema().indexes().get(path);
        boolean isIndexed = index != null && Arrays.asList(types).contains(index.type());
        List<JsonNode> values = FieldValues.flatten(path.values(payload())).stream()
                .filter(value -> isIndexed ? isValid.test(value) : !value.isNull())
                .toList();
        if (!values.isEmpty()) {
            return values;
        }
        JsonNode fallback = formula.defaults().get(path.toString());
        if (fallback == null) {
            throw ModelException.badRequest("point " + context.describe(row) + " has no value for formula variable "
                    + Checks.quote(path.toString()) + "; add one to the formula's defaults");
        }
        return fallback.isArray() && !fallback.isEmpty()
                ? fallback.valueStream().toList()
                : List.of(fallback);
    }

    private <T> T require(@Nullable T value, Object variable, String expected) {
        if (value == null) {
            throw ModelException.badRequest("formula variable " + Checks.quote(variable.toString()) + " is not "
                    + expected + " for point " + context.describe(row)
                    + "; correct the payload or the default, or exclude the point with a filter");
        }
        return value;
    }

    private double requireFinite(double value, Expression term) {
        if (!Double.isFinite(value)) {
            String json = Trees.toJson(QueryCodec.encodeExpression(term));
            String shown = json.length() > MAX_TERM_CHARS ? json.substring(0, MAX_TERM_CHARS) + "..." : json;
            throw ModelException.badRequest("the formula produced a non-finite number: " + shown + " is " + value
                    + " for point " + context.describe(row)
                    + "; check its operands, or set by_zero_default on a division");
        }
        return value;
    }
}
