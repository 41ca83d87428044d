package io.grape.cli;

import io.grape.model.query.PayloadSelector;
import io.grape.model.query.VectorSelector;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The options that choose the payload fields and vectors to print. */
final class ProjectionOptions {
    @Spec(Spec.Target.MIXEE)
    @SuppressWarnings("NullAway.Init") // injected by picocli
    private CommandSpec command;

    @Option(names = "--fields", split = ",", paramLabel = "PATH", description = "Print only these payload fields")
    private String[] fields = {};

    @Option(names = "--exclude-fields", split = ",", paramLabel = "PATH", description = "Omit these payload fields")
    private String[] excludedFields = {};

    @Option(names = "--no-payload", description = "Omit payloads")
    private boolean noPayload;

    @Option(names = "--vectors", description = "Include all vectors in the output")
    private boolean allVectors;

    @Option(
            names = "--vector-names",
            split = ",",
            paramLabel = "NAME",
            description = "Include these vectors in the output")
    private String[] vectorNames = {};

    /** Returns the format that prints the chosen parts. */
    PointFormat format() {
        OptionRules.of(command)
                .excludes("--no-payload", "--fields", "--exclude-fields")
                .excludes("--fields", "--exclude-fields")
                .excludes("--vectors", "--vector-names");
        return new PointFormat(payload(), allVectors ? VectorSelector.ALL : VectorSelector.of(vectorNames));
    }

    private PayloadSelector payload() {
        if (fields.length > 0) {
            return ArgumentException.parsing("--fields", () -> PayloadSelector.include(fields));
        }
        if (excludedFields.length > 0) {
            return ArgumentException.parsing("--exclude-fields", () -> PayloadSelector.exclude(excludedFields));
        }
        return noPayload ? PayloadSelector.NONE : PayloadSelector.ALL;
    }
}
