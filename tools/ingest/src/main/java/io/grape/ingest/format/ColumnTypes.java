package io.grape.ingest.format;

import io.grape.mapping.MappingException;
import io.grape.mapping.MappingOptions;
import io.grape.mapping.SchemaInference;
import io.grape.mapping.Values;
import io.grape.model.Datetimes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides from a sample what the texts in each column of a file stand for. In any format, a column may hold dates. In CSV and TSV, it may
 * also hold numbers, booleans or JSON. A column has a type only if all of its sampled cells do, apart from missing ones.
 *
 * <p>A file spells all of its numbers in one way, and all of its dates, so one column can settle the meaning of another. Immutable.
 */
final class ColumnTypes {
    /** What R, pandas, spreadsheets and databases write. In a column of texts they are texts, such as the code of Namibia. */
    private static final Set<String> MISSING = Set.of(
            "", "na", "n/a", "#n/a", "<na>", "nan", "nat", "null", "none", "\\n", "-", "\u2013", "\u2014", "?", ".");

    private static final Pattern SEVERAL_NUMBERS = Pattern.compile("(?s)[-\\d.]++[, ].*");

    private static final Pattern SPREADSHEET_ERROR = Pattern.compile("#(?:[A-Z/0]{3,7}[!?]|NV)");
    private static final Pattern AMOUNT = Pattern.compile("-?\\p{Sc}\\h?-?\\d[\\d.,]*+|-?\\d[\\d.,]*+\\h?[\\p{Sc}%]");

    private enum Type {
        /** A number, a boolean or JSON. */
        VALUE,
        /** Like {@link #VALUE}, but the sample had only missing cells, which may yet be texts. */
        UNKNOWN,
        DATE
    }

    private final Map<String, Type> types = new HashMap<>();
    private final List<String> notes = new ArrayList<>();
    private final DateOrder dateOrder;

    /** Null if the sample did not show it. */
    private final @Nullable DecimalMark decimalMark;

    /**
     * @param isUntyped whether the format has only texts
     * @param suggestsComma see {@link Table#suggestsDecimalComma}
     * @throws MappingException if the numbers or dates are ambiguous, with the option that settles them
     */
    ColumnTypes(
            List<Map<String, @Nullable Object>> sample, ReadOptions options, boolean isUntyped, boolean suggestsComma) {
        Map<String, List<String>> columns = candidates(sample, options.columns());
        dateOrder = options.dateOrder() != null ? options.dateOrder() : findDateOrder(columns);
        decimalMark = options.decimalMark() != null || !isUntyped
                ? options.decimalMark()
                : findDecimalMark(columns, suggestsComma);
        Function<String, @Nullable Object> values =
                valueParser(Objects.requireNonNullElse(decimalMark, DecimalMark.POINT));
        columns.forEach((column, cells) -> {
            boolean isRespelled = cells.stream().anyMatch(cell -> !cell.equals(date(dateOrder, cell)));
            if (isUntyped && fits(cells, values)) {
                types.put(column, cells.isEmpty() ? Type.UNKNOWN : Type.VALUE);
            } else if ((isUntyped || isRespelled) && fits(cells, cell -> date(dateOrder, cell))) {
                types.put(column, Type.DATE);
                if (isRespelled) {
                    notes.add("dates    " + column + ": '" + cells.getFirst() + "' is "
                            + date(dateOrder, cells.getFirst()));
                }
            } else if (isUntyped && cells.stream().allMatch(cell -> values.apply(cell) != null)) {
                notes.add("as text  " + column + ", because of the spaces in its numbers");
            } else if (isUntyped) {
                noteStrayText(column, cells, cell -> values.apply(cell) != null || date(dateOrder, cell) != null);
            }
        });
    }

    /** Returns the cells that are not missing, of each column that has only texts and need not remain text. */
    private Map<String, List<String>> candidates(List<Map<String, @Nullable Object>> sample, MappingOptions options) {
        List<String> names =
                sample.stream().flatMap(row -> row.keySet().stream()).distinct().toList();
        Map<String, List<String>> columns = new LinkedHashMap<>();
        for (int i = 0; i < names.size(); i++) {
            String name = names.get(i);
            List<Object> values = sample.stream()
                    .map(row -> row.get(name))
                    .filter(Objects::nonNull)
                    .toList();
            if (values.stream().allMatch(String.class::isInstance)) {
                List<String> cells = values.stream()
                        .map(value -> value.toString().strip())
                        .filter(cell -> !isMissing(cell))
                        .toList();
                if (!remainsText(name, Integer.toString(i + 1), cells, options)) {
                    columns.put(name, cells);
                } else if (SchemaInference.isIdName(name)) {
                    noteStrayText(name, cells, Values::isNumeric);
                }
            }
        }
        return columns;
    }

    private static boolean remainsText(String name, String number, List<String> cells, MappingOptions options) {
        // The type of a shard key must not depend on the other rows of its file.
        if (Stream.concat(Stream.of(options.shardKeyColumn(), options.textColumn()), options.droppedColumns().stream())
                .anyMatch(option -> name.equals(option) || number.equals(option))) {
            return true;
        }
        // Identifiers such as 2101.00010 only look like numbers, and so do vectors such as 1,2.
        boolean isId =
                SchemaInference.isIdName(name) || name.equals(options.idColumn()) || number.equals(options.idColumn());
        boolean isLabel = name.matches("(?i)|.*[_ ]id");
        boolean isVector = SchemaInference.isVectorName(name)
                || options.vectorColumns().stream()
                        .map(option -> option.substring(option.indexOf('=') + 1))
                        .anyMatch(source -> source.equals(name) || source.equals(number));
        return cells.stream()
                .anyMatch(cell -> (isId && !cell.matches("\\d+(\\.0)?"))
                        || (isLabel && cell.matches("\\d+\\.\\d+0"))
                        || (isVector && SEVERAL_NUMBERS.matcher(cell).matches()));
    }

    /** Integers with plain spaces are more often telephone numbers or lists than thousands. */
    private static boolean fits(List<String> cells, Function<String, @Nullable Object> parser) {
        return cells.stream().allMatch(cell -> parser.apply(cell) != null)
                && !(cells.stream().anyMatch(cell -> cell.contains(" "))
                        && cells.stream().allMatch(cell -> parser.apply(cell) instanceof Long));
    }

    /** What a sample shows about two spellings: a cell of a column that fits only the first, only the second, or both with different meanings. */
    private record Evidence(
            @Nullable String onlyFirst,
            @Nullable String onlySecond,
            @Nullable String ambiguous) {
        static Evidence of(
                Map<String, List<String>> columns,
                Function<String, @Nullable Object> first,
                Function<String, @Nullable Object> second) {
            String onlyFirst = null;
            String onlySecond = null;
            String ambiguous = null;
            for (Map.Entry<String, List<String>> column : columns.entrySet()) {
                List<String> cells = column.getValue();
                boolean fitsFirst = fits(cells, first);
                boolean fitsSecond = fits(cells, second);
                if (fitsFirst && fitsSecond) {
                    ambiguous =
                            example(column, cell -> !Objects.equals(first.apply(cell), second.apply(cell)), ambiguous);
                } else if (fitsFirst) {
                    onlyFirst = example(column, cell -> second.apply(cell) == null, onlyFirst);
                } else if (fitsSecond) {
                    onlySecond = example(column, cell -> first.apply(cell) == null, onlySecond);
                }
            }
            return new Evidence(onlyFirst, onlySecond, ambiguous);
        }

        void requireNoConflict(String problem) {
            if (onlyFirst != null && onlySecond != null) {
                throw new MappingException(onlyFirst + " and " + onlySecond + " " + problem);
            }
        }
    }

    private static @Nullable String example(
            Map.Entry<String, List<String>> column, Predicate<String> shows, @Nullable String earlier) {
        return earlier != null
                ? earlier
                : column.getValue().stream()
                        .filter(shows)
                        .findFirst()
                        .map(cell -> Values.quote(cell) + " in column '" + column.getKey() + "'")
                        .orElse(null);
    }

    private static @Nullable DecimalMark findDecimalMark(Map<String, List<String>> columns, boolean suggestsComma) {
        String remedy = "; add --decimal-mark point or --decimal-mark comma";
        Evidence evidence = Evidence.of(columns, DecimalMark.POINT.newParser(), DecimalMark.COMMA.newParser());
        evidence.requireNoConflict(
                "have a decimal point and a decimal comma" + remedy + ", and the other column remains text");
        if (evidence.onlyFirst() != null || evidence.onlySecond() != null) {
            return evidence.onlyFirst() != null ? DecimalMark.POINT : DecimalMark.COMMA;
        }
        // Between commas or tabs, programs write 1.234 all the time, and never mean thousands.
        Map<String, List<String>> doubtful = new LinkedHashMap<>(columns);
        doubtful.values().removeIf(cells -> !suggestsComma && cells.stream().noneMatch(cell -> cell.contains(",")));
        String ambiguous = Evidence.of(doubtful, DecimalMark.POINT.newParser(), DecimalMark.COMMA.newParser())
                .ambiguous();
        if (ambiguous != null) {
            throw new MappingException(ambiguous + " could have a decimal mark or a thousands separator" + remedy);
        }
        return null;
    }

    private static DateOrder findDateOrder(Map<String, List<String>> columns) {
        String remedy = "; add --date-order dmy or --date-order mdy, or keep dates as written with --date-order text";
        Evidence evidence = Evidence.of(columns, cell -> date(DateOrder.DMY, cell), cell -> date(DateOrder.MDY, cell));
        evidence.requireNoConflict("have the day and the month in different orders" + remedy);
        if (evidence.onlyFirst() == null && evidence.onlySecond() == null && evidence.ambiguous() != null) {
            throw new MappingException(evidence.ambiguous() + " could start with the day or the month" + remedy);
        }
        DateOrder order = evidence.onlySecond() == null ? DateOrder.DMY : DateOrder.MDY;
        for (Map.Entry<String, List<String>> column : columns.entrySet()) {
            String shortYear = fits(column.getValue(), cell -> date(order, cell))
                    ? example(column, DateOrder::hasShortYear, null)
                    : null;
            if (shortYear != null) {
                throw new MappingException(shortYear + " has no century, so its year would be from "
                        + DateOrder.FIRST_SHORT_YEAR + " to " + (DateOrder.FIRST_SHORT_YEAR + 99)
                        + "; accept that with --date-order " + order.name().toLowerCase(Locale.ROOT)
                        + ", or keep dates as written with --date-order text");
            }
        }
        return order;
    }

    private void noteStrayText(String column, List<String> cells, Predicate<String> hasType) {
        List<String> strays = cells.stream().filter(hasType.negate()).toList();
        if (!strays.isEmpty()
                && (strays.size() * 2 < cells.size() || strays.stream().allMatch(AMOUNT.asMatchPredicate()))) {
            notes.add("as text  " + column + ", because of " + Values.quote(strays.getFirst()));
        }
    }

    /** Returns a date in a form that filters accept, or null. */
    private static @Nullable String date(DateOrder order, String text) {
        if (order == DateOrder.TEXT) {
            return null;
        }
        return Datetimes.tryParse(text) != null ? text : order.toIso(text);
    }

    private static Function<String, @Nullable Object> valueParser(DecimalMark mark) {
        Function<String, @Nullable Object> numbers = mark.newParser();
        return text -> {
            Object number = numbers.apply(text);
            return number != null ? number : literal(text);
        };
    }

    /** Returns the boolean, infinity or JSON that a text stands for, or null. */
    static @Nullable Object literal(String text) {
        return switch (text) {
            case "true", "True", "TRUE" -> true;
            case "false", "False", "FALSE" -> false;
            case "NaN", "nan" -> Double.NaN;
            case "inf", "Inf", "Infinity" -> Double.POSITIVE_INFINITY;
            case "-inf", "-Inf", "-Infinity" -> Double.NEGATIVE_INFINITY;
            default -> {
                Object parsed = JsonValues.containerOrText(text);
                yield parsed instanceof String ? null : parsed;
            }
        };
    }

    static boolean isMissing(String text) {
        return (text.length() <= 4 && MISSING.contains(text.toLowerCase(Locale.ROOT)))
                || (text.startsWith("#") && SPREADSHEET_ERROR.matcher(text).matches());
    }

    /** Describes the columns that are respelled, and those that a few cells keep from having a type. */
    List<String> describe() {
        return decimalMark == DecimalMark.COMMA
                ? Stream.concat(Stream.of("numbers  with a decimal comma"), notes.stream())
                        .toList()
                : List.copyOf(notes);
    }

    /**
     * Returns a function that replaces the texts of a row by their values. It is not thread-safe, and throws a {@link MappingException} for a
     * cell in another spelling than the sample's.
     */
    Consumer<Map<String, @Nullable Object>> newConverter() {
        if (types.isEmpty()) {
            return _ -> {};
        }
        Function<String, @Nullable Object> values =
                valueParser(Objects.requireNonNullElse(decimalMark, DecimalMark.POINT));
        return row -> row.replaceAll((column, cell) -> {
            Type type = types.get(column);
            return type != null && cell instanceof String text ? convert(column, type, text, values) : cell;
        });
    }

    private @Nullable Object convert(String column, Type type, String cell, Function<String, @Nullable Object> values) {
        String text = cell.strip();
        Object value = type == Type.DATE ? date(dateOrder, text) : values.apply(text);
        boolean isGuessed = decimalMark == null && value instanceof Number && text.contains(",");
        if (value != null && !isGuessed) {
            return value;
        }
        if (type != Type.UNKNOWN && isMissing(text)) {
            return null;
        }
        if (type == Type.DATE
                ? Stream.of(DateOrder.DMY, DateOrder.MDY).anyMatch(order -> order.toIso(text) != null)
                : isNumber(text)) {
            throw new MappingException("column '" + column + "': " + Values.quote(text)
                    + " is not spelled like the first rows; correct it, or give "
                    + (type == Type.DATE ? "--date-order" : "--decimal-mark"));
        }
        return cell;
    }

    /** Returns whether a text is a number with either decimal mark. */
    static boolean isNumber(String text) {
        return Stream.of(DecimalMark.values()).anyMatch(mark -> mark.newParser().apply(text) != null);
    }
}
