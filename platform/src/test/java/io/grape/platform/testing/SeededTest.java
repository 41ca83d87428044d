package io.grape.platform.testing;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ArgumentsSource;

/**
 * A parameterized test with reproducible pseudo-random arguments.
 *
 * <p>Supported parameter types are {@code long} (a seed for the test's own generator), {@code int} with {@link Range},
 * {@code boolean} and enums. The first cases cover every combination of range bounds. Each run uses the same cases
 * unless {@code -Dgrape.test.seed=N} selects others. A failure reports that seed and the arguments.
 */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@ParameterizedTest(name = "{argumentsWithNames}")
@ArgumentsSource(SeededArguments.class)
@ExtendWith(SeededArguments.class)
public @interface SeededTest {
    /** The number of cases to run, which {@link TestScale} multiplies. */
    int cases();
}
