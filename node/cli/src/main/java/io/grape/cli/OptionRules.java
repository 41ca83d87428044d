package io.grape.cli;

import java.util.Objects;
import java.util.function.DoublePredicate;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;

/**
 * Rejects options that are out of range or cannot take effect. Rules apply only to options given on the command line,
 * never to defaults. A violation throws {@link ParameterException}, which is reported as a usage error.
 */
public final class OptionRules {
    private final CommandSpec command;

    private OptionRules(CommandSpec command) {
        this.command = command;
    }

    /** Returns the rules for a command whose arguments have been parsed. */
    public static OptionRules of(CommandSpec command) {
        return new OptionRules(command);
    }

    /** Rejects each of {@code others} if {@code option} is given. */
    public OptionRules excludes(String option, String... others) {
        return noEffectIf(isGiven(option), "with " + option, others);
    }

    /** Rejects {@code option} unless {@code required} is also given. */
    public OptionRules requires(String option, String required) {
        if (isGiven(option) && !isGiven(required)) {
            throw error(option + " has no effect without " + required + "; add " + required + " or remove " + option);
        }
        return this;
    }

    /**
     * Rejects each of {@code options} if a condition holds.
     *
     * @param circumstance completes the sentence "--option has no effect ..."
     */
    public OptionRules noEffectIf(boolean condition, String circumstance, String... options) {
        for (String option : options) {
            if (isGiven(option) && condition) {
                throw error(option + " has no effect " + circumstance + "; remove " + option);
            }
        }
        return this;
    }

    /** Requires numeric options to be greater than 0. */
    public OptionRules positive(String... options) {
        return inRange(value -> value > 0, "greater than 0", options);
    }

    /** Requires numeric options to be at least 0. */
    public OptionRules notNegative(String... options) {
        return inRange(value -> value >= 0, "at least 0", options);
    }

    private OptionRules inRange(DoublePredicate isValid, String expectation, String... options) {
        for (String option : options) {
            if (isGiven(option)) {
                Number value = find(option).getValue();
                if (!isValid.test(value.doubleValue())) {
                    throw error(option + " must be " + expectation + ", but is " + value);
                }
            }
        }
        return this;
    }

    private boolean isGiven(String option) {
        return command.commandLine().getParseResult().hasMatchedOption(find(option));
    }

    private OptionSpec find(String option) {
        return Objects.requireNonNull(command.findOption(option), option);
    }

    private ParameterException error(String message) {
        return new ParameterException(command.commandLine(), message);
    }
}
