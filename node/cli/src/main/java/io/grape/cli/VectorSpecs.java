package io.grape.cli;

import io.grape.model.Vector;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.Datatype;
import io.grape.model.schema.Metric;
import io.grape.model.schema.VectorColumn;
import io.grape.model.schema.VectorSpec;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.TypeConversionException;

/** The command line's syntax for vector definitions. */
final class VectorSpecs {
    static final String SYNTAX = "DIMENSION:METRIC[:float16|:uint8][:multi], sparse or bm25";

    private static final Pattern DENSE =
            Pattern.compile("(\\d{1,9}):(\\w+)(?::(float32|float16|uint8|turbo(?:4|8|16)))?(:multi)?");

    private VectorSpecs() {}

    static VectorSpec parse(String text) {
        if (text.equals("sparse") || text.equals("bm25")) {
            return VectorSpec.sparse().idf(text.equals("bm25"));
        }
        Matcher parts = DENSE.matcher(text);
        if (!parts.matches()) {
            throw new TypeConversionException("expected " + SYNTAX + ", but got '" + text + "'");
        }
        int dimension = Integer.parseInt(parts.group(1));
        Metric metric = new MetricConverter().convert(parts.group(2));
        VectorSpec spec =
                parts.group(4) == null ? VectorSpec.dense(dimension, metric) : VectorSpec.multi(dimension, metric);
        return parts.group(3) == null
                ? spec
                : spec.datatype(Datatype.valueOf(parts.group(3).toUpperCase(Locale.ROOT)));
    }

    static String format(VectorSpec spec) {
        String dense = (spec.dimension() + ":" + spec.metric() + ":" + spec.datatype()).toLowerCase(Locale.ROOT);
        return switch (spec.kind()) {
            case DENSE -> dense;
            case MULTI -> dense + ":multi";
            case SPARSE -> spec.idf() ? "bm25" : "sparse";
        };
    }

    /** Returns the vector that a search uses unless it names one: the unnamed one, or else the only dense one. */
    static String usualDense(CollectionSchema schema) {
        List<String> dense = schema.columns().stream()
                .filter(column -> column.spec().kind() == VectorSpec.Kind.DENSE)
                .map(VectorColumn::name)
                .toList();
        return dense.size() == 1 && schema.findColumn(Vector.DEFAULT_NAME) == null
                ? dense.getFirst()
                : Vector.DEFAULT_NAME;
    }
}
