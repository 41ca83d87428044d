package io.grape.model.query;

import io.grape.model.Checks;
import io.grape.model.Datetimes;
import io.grape.model.GeoPoint;
import io.grape.model.ModelException;
import io.grape.model.PayloadPath;
import io.grape.model.filter.Filter;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A term of a score formula, evaluated in double precision.
 *
 * {@snippet :
 * Expression boosted = score().plus(condition(field("lang").eq("en")).times(0.2));
 * }
 */
public sealed interface Expression {
    /** Returns a constant. */
    static Expression constant(double value) {
        return new Constant(value);
    }
    /** Returns the point's score in the first prefetch. */
    static Expression score() {
        return score(0);
    }
    /** Returns the point's score in the given prefetch, counted from 0. */
    static Expression score(int prefetch) {
        return new Score(prefetch);
    }
    /** Returns the number at a payload path, or the score named {@code $score} or {@code $score[i]}. */
    static Expression variable(String name) {
        if (name.matches("\\$score\\[\\d{1,9}]")) {
            return score(Integer.parseInt(name.substring("$score[".length(), name.length() - 1)));
        }
        return name.equals("$score") ? score() : new Value(PayloadPath.parse(name));
    }
    /** Returns 1 for a point that matches, otherwise 0. */
    static Expression condition(Filter filter) {
        return new Condition(filter);
    }
    /** Returns the distance in metres from {@code origin} to the location at {@code path}. */
    static Expression geoDistance(GeoPoint origin, String path) {
        return new GeoDistance(origin, PayloadPath.parse(path));
    }
    /** Returns a constant datetime, in seconds since the epoch. */
    static Expression datetime(Instant instant) {
        Datetimes.check(instant);
        return constant(Datetimes.toMicros(instant) / 1e6);
    }
    /** Returns the datetime at {@code path}, in seconds since the epoch. */
    static Expression datetimeAt(String path) {
        return new DatetimeValue(PayloadPath.parse(path));
    }
    /** Adds {@code other}. */
    default Expression plus(Expression other) {
        return new Sum(List.of(this, other));
    }
    /** Multiplies by {@code other}. */
    default Expression times(Expression other) {
        return new Product(List.of(this, other));
    }
    /** Multiplies by {@code factor}. */
    default Expression times(double factor) {
        return times(constant(factor));
    }
    /** Divides by {@code divisor}. Division by zero fails the query. */
    default Expression dividedBy(Expression divisor) {
        return new Divide(this, divisor, null);
    }
    /** Returns the larger of this term and {@code other}. */
    default Expression max(Expression other) {
        return new Extremum(true, List.of(this, other));
    }

    /** Returns the smaller of this term and {@code other}. */
    default Expression min(Expression other) {
        return new Extremum(false, List.of(this, other));
    }

    /** Applies a function of one argument. */
    default Expression apply(Operator operator) {
        return new Unary(operator, this);
    }
    /** Returns 1 where this term equals {@code target}, falling to 0.5 at a distance of {@code scale}. */
    default Expression decay(Curve curve, Expression target, double scale) {
        return new Decay(curve, this, target, scale, 0.5);
    }
    /** Returns the terms directly below this one. */
    default List<Expression> operands() {
        return switch (this) {
            case Sum sum -> sum.terms();
            case Product product -> product.factors();
            case Extremum extremum -> extremum.terms();
            case Unary unary -> List.of(unary.operand());
            case Power power -> List.of(power.base(), power.exponent());
            case Divide divide -> List.of(divide.left(), divide.right());
            case Decay decay -> List.of(decay.x(), decay.target());
            default -> List.of();
        };
    }

    /** A finite number. */
    record Constant(double value) implements Expression {
        public Constant {
            Checks.finite("formula constant", value);
        }
    }
    /** The score in one prefetch. If the point is absent there, the formula's default applies, and then 0. */
    record Score(int prefetch) implements Expression {
        public Score {
            Checks.range("prefetch index", prefetch, 0, QueryRequest.MAX_STAGES);
        }

        @Override
        public String toString() {
            return "$score[" + prefetch + "]";
        }
    }
    /** A number in the payload. If it is missing and the formula has no default, the query fails. */
    record Value(PayloadPath path) implements Expression {
        @Override
        public String toString() {
            return path.toString();
        }
    }
    /** A datetime in the payload, in seconds since the epoch. */
    record DatetimeValue(PayloadPath path) implements Expression {}
    /** The distance to the closest location at a path, in metres. */
    record GeoDistance(GeoPoint origin, PayloadPath to) implements Expression {}
    /** 1 if the filter matches, otherwise 0. */
    record Condition(Filter filter) implements Expression {}
    /** A sum; 0 if empty. */
    record Sum(List<Expression> terms) implements Expression {
        public Sum {
            terms = List.copyOf(terms);
        }
    }
    /** A product; 1 if empty. */
    record Product(List<Expression> factors) implements Expression {
        public Product {
            factors = List.copyOf(factors);
        }
    }
    /** The largest or the smallest of at least one term, all of which are evaluated. */
    record Extremum(boolean isMax, List<Expression> terms) implements Expression {
        public Extremum {
            terms = List.copyOf(terms);
            if (terms.isEmpty()) {
                throw ModelException.badRequest((isMax ? "max" : "min") + " has no operands; give at least one");
            }
        }
    }

    /** A function of one argument. */
    enum Operator {
        NEG,
        ABS,
        SQRT,
        EXP,
        LN,
        LOG10,
        ACOSH
    }
    /** A function applied to a term. */
    record Unary(Operator operator, Expression operand) implements Expression {}
    /** A power. */
    record Power(Expression base, Expression exponent) implements Expression {}
    /** A quotient, which is {@code byZeroDefault}, if present, when the divisor is zero. */
    record Divide(
            Expression left, Expression right, @Nullable Double byZeroDefault) implements Expression {
        public Divide {
            Checks.finite("by_zero_default", byZeroDefault);
        }
    }
    /** The shape of a decay: linear, exponential or Gaussian. */
    enum Curve {
        LIN,
        EXP,
        GAUSS
    }
    /** 1 where {@code x} equals {@code target}, falling to {@code midpoint} at a distance of {@code scale}. */
    record Decay(Curve curve, Expression x, Expression target, double scale, double midpoint) implements Expression {
        public Decay {
            boolean validMidpoint = curve == Curve.LIN ? midpoint >= 0 && midpoint <= 1 : midpoint > 0 && midpoint < 1;
            if (!validMidpoint || scale <= 0 || !Double.isFinite(scale)) {
                throw ModelException.badRequest("decay has scale " + scale + " and midpoint " + midpoint
                        + ", but needs a positive scale and a midpoint between 0 and 1");
            }
        }
    }
}
