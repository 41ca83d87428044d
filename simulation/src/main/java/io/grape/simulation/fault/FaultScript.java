package io.grape.simulation.fault;

import java.lang.reflect.Constructor;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The faults of a run in time order. The text form has one line per fault: the time in milliseconds, the fault's name
 * and its integer arguments.
 *
 * @param faults faults sorted by time
 */
public record FaultScript(List<TimedFault> faults) {
    /** A script without faults. */
    public static final FaultScript EMPTY = new FaultScript(List.of());

    /** Copies the faults and sorts them by time. */
    public FaultScript {
        faults = faults.stream()
                .sorted(Comparator.comparingInt(TimedFault::atMs))
                .toList();
    }

    /** Returns the number of faults. */
    public int size() {
        return faults.size();
    }

    /** Returns a copy without the faults that match the predicate. */
    public FaultScript without(Predicate<Fault> excluded) {
        return new FaultScript(
                faults.stream().filter(timed -> !excluded.test(timed.fault())).toList());
    }

    @Override
    public String toString() {
        return faults.stream().map(FaultScript::formatLine).collect(Collectors.joining("\n"));
    }

    private static String formatLine(TimedFault timed) {
        StringBuilder line = new StringBuilder()
                .append(timed.atMs())
                .append(' ')
                .append(name(timed.fault().getClass()));
        try {
            for (RecordComponent component : timed.fault().getClass().getRecordComponents()) {
                line.append(' ').append(component.getAccessor().invoke(timed.fault()));
            }
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
        return line.toString();
    }

    private static String name(Class<?> type) {
        return type.getSimpleName();
    }

    /**
     * Parses the format produced by {@link #toString}, skipping blank lines.
     *
     * @throws IllegalArgumentException if a line is invalid; the message includes the line
     */
    public static FaultScript parse(String text) {
        List<TimedFault> faults = new ArrayList<>();
        for (String line : text.lines().toList()) {
            if (!line.isBlank()) {
                faults.add(parseLine(line.strip()));
            }
        }
        return new FaultScript(faults);
    }

    private static TimedFault parseLine(String line) {
        String[] tokens = line.split(" +", -1);
        try {
            int atMs = Integer.parseInt(tokens[0]);
            for (Class<?> type : Fault.class.getPermittedSubclasses()) {
                if (name(type).equals(tokens[1])) {
                    return new TimedFault(atMs, createFault(type, tokens));
                }
            }
        } catch (ReflectiveOperationException | RuntimeException e) {
            throw new IllegalArgumentException("invalid fault script line: " + line, e);
        }
        throw new IllegalArgumentException("unknown fault type in line: " + line);
    }

    private static Fault createFault(Class<?> type, String[] tokens) throws ReflectiveOperationException {
        Class<?>[] types = Arrays.stream(type.getRecordComponents())
                .map(RecordComponent::getType)
                .toArray(Class<?>[]::new);
        if (tokens.length != types.length + 2) {
            throw new IllegalArgumentException(name(type) + " requires " + types.length + " integer arguments");
        }
        Object[] values = Arrays.stream(tokens).skip(2).map(Integer::parseInt).toArray();
        Constructor<?> constructor = type.getDeclaredConstructor(types);
        return (Fault) constructor.newInstance(values);
    }
}
