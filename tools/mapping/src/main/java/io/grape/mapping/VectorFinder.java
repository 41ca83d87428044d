package io.grape.mapping;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the vectors in a sample of rows. Content decides which columns qualify, and names only break ties. */
record VectorFinder(List<Map<String, @Nullable Object>> sample) {
    static final Pattern VECTOR_NAME = Pattern.compile("(?i)(.*[^a-z])?(vec|emb)s?|.*(vector|embedding)s?");
    private static final Pattern NUMBERED = Pattern.compile("(.*?)(\\d{1,6})");
    private static final Pattern ENCODING_SUFFIX = Pattern.compile("(?i)_?(b64|base64|bytes|blob)$");
    private static final Pattern COMPONENT_PREFIX =
            Pattern.compile("(?i)(.{0,3}|column|(comp|dim|emb|feat|vec).*)[_. ]?");
    /** Prices and telephone numbers, such as 1,200, 1.200,50 and 555 0100. */
    private static final Pattern GROUPED_DIGITS =
            Pattern.compile("[-+]?\\d+([, ]\\d+){1,4}(\\.\\d+)?|[-+]?\\d{1,3}(\\.\\d{3})+,\\d+");

    private static final int MAX_DEPTH = 4;
    private static final int MAX_INFERRED_VECTORS = 16;
    /** Shorter lists are often coordinates or scores. */
    static final int MIN_EMBEDDING_DIMENSION = 16;

    /** How strongly a column suggests a vector, in ascending order. */
    private enum Evidence {
        NONE,
        INTEGERS,
        FRACTIONS,
        STRONG
    }

    private record Candidate(VectorField field, Evidence evidence) {}

    List<VectorField> find(List<String> columns) {
        List<Candidate> candidates = new ArrayList<>();
        columns.forEach(column -> collect(List.of(column), candidates));
        List<VectorField> found = new ArrayList<>();
        candidates.stream()
                .map(Candidate::field)
                .filter(field -> field.kind() == VectorField.Kind.SPARSE)
                .forEach(found::add);
        candidates.removeIf(candidate -> found.contains(candidate.field()));
        Evidence best = candidates.stream()
                .map(Candidate::evidence)
                .max(Comparator.naturalOrder())
                .orElse(Evidence.NONE);
        List<VectorField> dense = new ArrayList<>();
        candidates.stream()
                .filter(candidate -> candidate.evidence() == best)
                .map(Candidate::field)
                .forEach(dense::add);
        if (best != Evidence.STRONG) {
            columns.forEach(column -> requireNoBrokenVector(List.of(column), found));
            List<String> numeric = columns.stream()
                    .filter(column -> isNumeric(List.of(column)))
                    .toList();
            dense.addAll(numberedColumns(numeric));
            if (dense.stream().anyMatch(field -> field.components().size() >= MIN_EMBEDDING_DIMENSION)) {
                dense.removeIf(field -> field.dimension() < MIN_EMBEDDING_DIMENSION);
            }
            if (dense.size() > 1) {
                throw new MappingException("several columns could be the vector; add one or more of "
                        + abbreviate(dense.stream().map(VectorFinder::option).toList()));
            }
            if (dense.isEmpty() && found.isEmpty()) {
                dense.add(coordinates(numeric, columns));
            }
        }
        if (dense.size() > MAX_INFERRED_VECTORS) {
            throw new MappingException(dense.size() + " columns hold vectors, but at most " + MAX_INFERRED_VECTORS
                    + " are inferred; if their names are ids, save one row for each, or else add one or more of "
                    + abbreviate(dense.stream().map(VectorFinder::option).toList()));
        }
        if (dense.size() == 1 && !isNamedVector(dense.get(0).path())) {
            dense.set(0, dense.get(0).named(""));
        }
        found.addAll(0, dense);
        return found;
    }

    /** Prevents lesser columns from taking the place of an embedding that cannot be read. */
    private void requireNoBrokenVector(List<String> path, List<VectorField> found) {
        if (found.stream().anyMatch(field -> field.path().get(0).equals(path.get(0)))) {
            return;
        }
        String name = ENCODING_SUFFIX.matcher(path.get(path.size() - 1)).replaceFirst("");
        if (VECTOR_NAME.matcher(name).matches() && !isNumeric(path) && candidate(path, values(path)) == null) {
            throw notAVector(path);
        }
        if (path.size() < MAX_DEPTH) {
            members(values(path)).forEach(member -> requireNoBrokenVector(append(path, member), found));
        }
    }

    private static Set<String> members(List<Object> values) {
        Set<String> members = new LinkedHashSet<>();
        for (Object value : values) {
            if (VectorField.unwrap(value) instanceof Map<?, ?> map && tryVector(value) == null) {
                map.keySet().forEach(key -> members.add(String.valueOf(key)));
            }
        }
        return members;
    }

    private void collect(List<String> path, List<Candidate> candidates) {
        List<Object> values = values(path);
        Set<String> members = members(values);
        Candidate candidate = candidate(path, values);
        if (!members.isEmpty() && isNamedVector(append(path, ""))) {
            members.add("");
        } else if (candidate != null && candidate.evidence() != Evidence.NONE) {
            candidates.add(candidate);
            return;
        }
        if (path.size() < MAX_DEPTH) {
            members.forEach(member -> collect(append(path, member), candidates));
        }
    }

    private static List<String> append(List<String> path, String step) {
        return Stream.concat(path.stream(), Stream.of(step)).toList();
    }

    /** Recognises the layout of points in the API: {@code {"vector": {"name": [...]}}}. */
    private static boolean isNamedVector(List<String> path) {
        return path.size() == 2 && (path.get(0).equals("vector") || path.get(0).equals("vectors"));
    }

    private static @Nullable Candidate candidate(List<String> path, List<Object> values) {
        String name = isNamedVector(path) ? path.get(1) : String.join(".", path);
        Map<Integer, Integer> dimensions = new LinkedHashMap<>();
        boolean hasFractions = false;
        boolean isMulti = false;
        for (Object value : values) {
            Object vector = tryVector(value);
            if (vector instanceof float[][] rows) {
                // A model's output for a batch of one has the shape (1, dimension).
                isMulti |= rows.length > 1 || isNamedVector(path);
                vector = rows[0];
            }
            if (vector instanceof Values.Sparse) {
                dimensions.merge(0, 1, Integer::sum);
            } else if (vector instanceof float[] floats && floats.length > 0) {
                dimensions.merge(floats.length, 1, Integer::sum);
                hasFractions |= IntStream.range(0, floats.length).anyMatch(i -> floats[i] % 1 != 0);
            }
        }
        if (dimensions.isEmpty()) {
            return null;
        }
        Map.Entry<Integer, Integer> usual = Collections.max(dimensions.entrySet(), Map.Entry.comparingByValue());
        int dimension = usual.getKey();
        Evidence evidence;
        if (isNamedVector(path) || VECTOR_NAME.matcher(name).matches()) {
            evidence = Evidence.STRONG;
        } else if (dimension == 1
                || usual.getValue() * 3 < values.size() * 2
                || values.stream()
                        .filter(value -> tryVector(value) != null)
                        .allMatch(VectorFinder::isFormattedNumber)) {
            evidence = Evidence.NONE;
        } else {
            evidence = !hasFractions
                    ? Evidence.INTEGERS
                    : dimension < MIN_EMBEDDING_DIMENSION ? Evidence.FRACTIONS : Evidence.STRONG;
        }
        VectorField.Kind kind =
                dimension == 0 ? VectorField.Kind.SPARSE : isMulti ? VectorField.Kind.MULTI : VectorField.Kind.DENSE;
        return new Candidate(new VectorField(name, kind, dimension, path, List.of()), evidence);
    }

    private static boolean isFormattedNumber(Object value) {
        return Values.isNumeric(value)
                || (value instanceof String text && GROUPED_DIGITS.matcher(text).matches());
    }

    private static @Nullable Object tryVector(Object value) {
        try {
            return value instanceof Number ? null : Values.vector(value);
        } catch (MappingException notAVector) {
            return null;
        }
    }

    /** Returns the vector in a column that the user chose. */
    VectorField require(List<String> path) {
        Candidate candidate = candidate(path, values(path));
        if (candidate == null) {
            throw notAVector(path);
        }
        return candidate.field();
    }

    private MappingException notAVector(List<String> path) {
        String reason = "it is empty";
        try {
            values(path).forEach(Values::vector);
        } catch (MappingException invalid) {
            reason = invalid.getMessage();
        }
        return new MappingException("no valid vector in column '" + String.join(".", path) + "' in the first "
                + sample.size() + " rows: " + reason + remedy());
    }

    /** Names only columns that can be imported as vectors. */
    private String remedy() {
        List<VectorField> usable = lists();
        List<String> numeric = allColumns().stream()
                .filter(column -> !column.startsWith(SchemaInference.POSITIONAL_PREFIX) && isNumeric(List.of(column)))
                .toList();
        usable.addAll(numberedColumns(numeric));
        return usable.isEmpty()
                ? "; save each embedding as a list of numbers"
                : "; to use another column, add one of "
                        + abbreviate(usable.stream().map(VectorFinder::option).toList());
    }

    /** Returns the columns and nested members that hold whole vectors. */
    private List<VectorField> lists() {
        List<Candidate> candidates = new ArrayList<>();
        allColumns().forEach(column -> collect(List.of(column), candidates));
        return new ArrayList<>(candidates.stream().map(Candidate::field).toList());
    }

    private List<String> allColumns() {
        return sample.stream().flatMap(row -> row.keySet().stream()).distinct().toList();
    }

    /** Reverses {@link VectorField#source} for a nested vector, even if the names in its path contain dots. */
    List<String> pathOf(String source) {
        return lists().stream()
                .filter(field -> field.source().equals(source))
                .map(VectorField::path)
                .findFirst()
                .orElse(List.of(source.split("\\.", -1)));
    }

    /**
     * Returns the columns of {@code FIRST..LAST}: those of a series such as x0, x1, x2 by number, and otherwise those
     * that hold numbers in file order.
     */
    List<String> range(String first, String last) {
        List<String> columns = allColumns();
        for (NavigableMap<Integer, String> members : series(columns).values()) {
            if (members.containsValue(first) && members.containsValue(last)) {
                return between(List.copyOf(members.values()), first, last);
            }
        }
        List<String> range = between(columns, first, last);
        range.removeIf(column -> values(List.of(column)).stream().noneMatch(Values::isNumeric));
        return range;
    }

    private static List<String> between(List<String> columns, String first, String last) {
        int start = columns.indexOf(first);
        return new ArrayList<>(columns.subList(start, Math.max(start, columns.indexOf(last) + 1)));
    }

    /** Groups the columns whose names end in a number by the rest of the name. */
    private static Map<String, NavigableMap<Integer, String>> series(List<String> columns) {
        Map<String, NavigableMap<Integer, String>> series = new LinkedHashMap<>();
        for (String column : columns) {
            Matcher matcher = NUMBERED.matcher(column);
            if (matcher.matches()) {
                series.computeIfAbsent(matcher.group(1), prefix -> new TreeMap<>())
                        .put(Integer.valueOf(matcher.group(2)), column);
            }
        }
        return series;
    }

    /** Returns a vector for each series of columns such as x0, x1, x2. */
    private List<VectorField> numberedColumns(List<String> numeric) {
        List<VectorField> vectors = new ArrayList<>();
        series(numeric).forEach((prefix, members) -> {
            if (members.size() > 1 && members.lastKey() - members.firstKey() == members.size() - 1) {
                List<String> components = List.copyOf(members.values());
                if (prefix.equals(SchemaInference.POSITIONAL_PREFIX)) {
                    requireNoLabel(components);
                }
                // A few integers such as phone1 and phone2 are attributes.
                if (components.size() >= MIN_EMBEDDING_DIMENSION
                        || COMPONENT_PREFIX.matcher(prefix).matches()
                        || !components.stream().allMatch(this::isIntegral)) {
                    vectors.add(ofComponents(components));
                }
            }
        });
        return vectors;
    }

    /** Without a header, integers before or after the fractions may be ids or labels. */
    private void requireNoLabel(List<String> components) {
        List<String> fractional =
                components.stream().filter(column -> !isIntegral(column)).toList();
        if (fractional.size() > 1
                && !ofComponents(fractional)
                        .source()
                        .equals(ofComponents(components).source())) {
            throw new MappingException("the first or last column holds only integers and there is no header; use "
                    + option(ofComponents(components)) + " if they are components, " + option(ofComponents(fractional))
                    + " if they are payload, or --id-column "
                    + components.get(fractional.contains(components.get(0)) ? components.size() - 1 : 0)
                    + " " + option(ofComponents(fractional)) + " if they are ids");
        }
    }

    private VectorField coordinates(List<String> numeric, List<String> columns) {
        if (!numeric.isEmpty() && numeric.stream().allMatch(column -> column.length() <= 1)) {
            return ofComponents(numeric);
        }
        // A single number, such as a dimension or a year, is not worth suggesting.
        if (numeric.size() > 1) {
            List<String> range = range(numeric.get(0), numeric.get(numeric.size() - 1));
            range.retainAll(new HashSet<>(columns));
            if (range.equals(numeric)) {
                throw new MappingException("no column holds lists of numbers of one length; if the numeric columns "
                        + abbreviate(numeric) + " form the vector, add " + option(ofComponents(numeric)));
            }
        }
        throw new MappingException("no valid vector in the columns " + abbreviate(columns) + remedy());
    }

    private boolean isIntegral(String column) {
        return values(List.of(column)).stream().allMatch(Long.class::isInstance);
    }

    private boolean isNumeric(List<String> path) {
        List<Object> values = values(path);
        return values.stream().filter(Values::isNumeric).count() * 2 > values.size();
    }

    /** Returns the sampled values at a path, without nulls. */
    List<Object> values(List<String> path) {
        List<Object> values = new ArrayList<>();
        for (Map<String, @Nullable Object> row : sample) {
            Object value = VectorField.lookUp(row, path);
            if (value != null) {
                values.add(value);
            }
        }
        return values;
    }

    static VectorField ofComponents(List<String> columns) {
        return new VectorField("", VectorField.Kind.DENSE, columns.size(), List.of(), columns);
    }

    private static String option(VectorField field) {
        return Suggestions.option("--vector-column", field.source());
    }

    static String abbreviate(List<String> names) {
        return names.size() <= 20 ? names.toString() : names.subList(0, 20) + " and " + (names.size() - 20) + " more";
    }
}
