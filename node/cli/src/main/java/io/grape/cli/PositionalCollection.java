package io.grape.cli;

import java.util.Map;
import java.util.Stack;
import picocli.CommandLine.IParameterPreprocessor;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Accepts the first positional argument in place of {@code --collection}, as scripts for release 0.4.0 give it. */
final class PositionalCollection implements IParameterPreprocessor {
    static final String OPTION = "--collection";

    /** @param arguments the remaining arguments, of which the next is on top */
    @Override
    @SuppressWarnings("JdkObsolete") // picocli's signature
    public boolean preprocess(Stack<String> arguments, CommandSpec command, ArgSpec unused, Map<String, Object> info) {
        int first = -1;
        boolean areOptionsOver = false;
        for (int i = arguments.size() - 1; i >= 0; i--) {
            String argument = arguments.get(i);
            if (areOptionsOver || !argument.startsWith("-")) {
                first = Math.max(first, i);
            } else if (argument.startsWith("-c") || argument.matches(OPTION + "(=.*)?")) {
                return false;
            } else {
                areOptionsOver = argument.equals("--");
                OptionSpec option = command.optionsMap().get(argument);
                i -= option == null ? 0 : option.arity().min();
            }
        }
        if (first >= 0) {
            // After "--", a name may look like an option.
            command.parser().allowOptionsAsOptionParameters(areOptionsOver);
            arguments.push(OPTION + "=" + arguments.remove(first));
        }
        return false;
    }
}
