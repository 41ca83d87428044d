package io.grape.platform.testing;

import java.lang.reflect.Method;
import java.lang.reflect.Parameter;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.ArgumentsProvider;
import org.junit.jupiter.params.support.ParameterDeclarations;

/** Generates the arguments of a {@link SeededTest} and includes them in its failure message. */
final class SeededArguments implements ArgumentsProvider, TestExecutionExceptionHandler {
    private static final String SEED_PROPERTY = "grape.test.seed";
    private static final long SEED = Long.getLong(SEED_PROPERTY, 1);

    @Override
    public Stream<Arguments> provideArguments(ParameterDeclarations declarations, ExtensionContext context) {
        Method method = context.getRequiredTestMethod();
        SplittableRandom random = new SplittableRandom(SEED);
        return IntStream.range(
                        0,
                        TestScale.scaled(method.getAnnotation(SeededTest.class).cases()))
                .mapToObj(caseIndex -> generate(method.getParameters(), caseIndex, random));
    }

    @Override
    public void handleTestExecutionException(ExtensionContext context, Throwable failure) {
        throw new AssertionError(
                "Failed with %s (-D%s=%d): %s".formatted(context.getDisplayName(), SEED_PROPERTY, SEED, failure),
                failure);
    }

    private static Arguments generate(Parameter[] parameters, int caseIndex, SplittableRandom random) {
        long ranges = Stream.of(parameters)
                .filter(parameter -> parameter.isAnnotationPresent(Range.class))
                .count();
        // In a boundary case, each bit of the case index selects the minimum or maximum of one range.
        boolean boundaryCase = caseIndex < 1L << ranges;
        int bits = caseIndex;
        Object[] values = new Object[parameters.length];
        for (int i = 0; i < values.length; i++) {
            Range range = parameters[i].getAnnotation(Range.class);
            if (range == null) {
                values[i] = randomValue(parameters[i].getType(), random);
            } else if (boundaryCase) {
                values[i] = (bits & 1) == 0 ? range.min() : range.max();
                bits >>= 1;
            } else {
                values[i] = randomInt(range, random);
            }
        }
        return Arguments.of(values);
    }

    /** Draws a quarter of the values from the lowest 16, which a uniform draw from a wide range would rarely hit. */
    private static int randomInt(Range range, SplittableRandom random) {
        int size = range.max() - range.min() + 1;
        return range.min() + random.nextInt(random.nextInt(4) == 0 ? Math.min(size, 16) : size);
    }

    private static Object randomValue(Class<?> type, SplittableRandom random) {
        if (type == long.class) {
            return random.nextLong();
        }
        if (type == boolean.class) {
            return random.nextBoolean();
        }
        if (type.isEnum()) {
            Object[] constants = type.getEnumConstants();
            return constants[random.nextInt(constants.length)];
        }
        throw new IllegalArgumentException(
                "unsupported parameter type " + type + "; use long, boolean, an enum or an int with @Range");
    }
}
