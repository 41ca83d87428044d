package io.grape.common.config;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Creates and reads public records whose components are {@linkplain Setting settings}, or further such records. */
public final class Settings {
    private Settings() {}

    /**
     * Returns a record with the declared defaults.
     *
     * @param others the values, in order, of the components that are not settings or have a computed default
     */
    public static <R extends Record> R defaults(Class<R> type, @Nullable Object... others) {
        Iterator<@Nullable Object> remaining = Arrays.asList(others).iterator();
        return create(type, component -> {
            Setting setting = component.getAnnotation(Setting.class);
            return setting == null || setting.defaultValue().equals(Setting.COMPUTED)
                    ? remaining.next()
                    : parseDefault(setting, component.getType());
        });
    }

    private static @Nullable Object parseDefault(Setting setting, Class<?> type) {
        String text = setting.defaultValue();
        if (text.equals(Setting.UNSET)) {
            return type == List.class ? List.of() : type == Map.class ? Map.of() : null;
        } else if (type == int.class) {
            return Integer.parseInt(text);
        } else if (type == long.class) {
            return Long.parseLong(text) * setting.scale();
        } else if (type == double.class) {
            return Double.parseDouble(text);
        } else if (type == boolean.class) {
            return Boolean.parseBoolean(text);
        }
        return type.isEnum() ? type.getEnumConstants()[spellings(type).indexOf(text)] : text;
    }

    /** Returns how a configuration spells the constants of an enum, by ordinal. */
    public static List<String> spellings(Class<?> enumType) {
        return Arrays.stream(enumType.getEnumConstants())
                .map(constant -> spelling((Enum<?>) constant))
                .toList();
    }

    /** Returns how a configuration spells a constant, such as {@code busy-spin}. */
    public static String spelling(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Returns the settings of a record and of the records in it, in the order of their declaration. */
    public static List<SettingValue> of(Record record) {
        List<SettingValue> settings = new ArrayList<>();
        for (RecordComponent component : record.getClass().getRecordComponents()) {
            Setting setting = component.getAnnotation(Setting.class);
            Object value = valueOf(component, record);
            if (setting != null) {
                settings.add(new SettingValue(setting, component.getType(), value));
            } else if (value instanceof Record nested) {
                settings.addAll(of(nested));
            }
        }
        return settings;
    }

    /** Returns a copy of a record in which every setting, at any depth, has the value that a function returns. */
    public static <R extends Record> R replace(
            Class<R> type, Record record, Function<SettingValue, @Nullable Object> newValue) {
        return create(type, component -> {
            Setting setting = component.getAnnotation(Setting.class);
            Object value = valueOf(component, record);
            if (setting != null) {
                return newValue.apply(new SettingValue(setting, component.getType(), value));
            }
            return value instanceof Record nested ? replace(nested.getClass(), nested, newValue) : value;
        });
    }

    /** Throws {@code INVALID_CONFIGURATION} if a setting in one of the records is outside its declared range. */
    public static void checkRanges(Record... records) {
        for (Record record : records) {
            for (SettingValue setting : of(record)) {
                if (setting.value() instanceof Number number) {
                    setting.checkRange(setting.inConfiguredUnit(number));
                }
            }
        }
    }

    private static @Nullable Object valueOf(RecordComponent component, Record record) {
        try {
            return component.getAccessor().invoke(record);
        } catch (ReflectiveOperationException bug) {
            throw new IllegalStateException("cannot read " + component, bug);
        }
    }

    private static <R> R create(Class<R> type, Function<RecordComponent, @Nullable Object> valueOf) {
        List<RecordComponent> components = List.of(type.getRecordComponents());
        Class<?>[] parameters =
                components.stream().map(RecordComponent::getType).toArray(Class<?>[]::new);
        try {
            return type.getConstructor(parameters)
                    .newInstance(components.stream().map(valueOf).toArray());
        } catch (ReflectiveOperationException failure) {
            if (failure instanceof InvocationTargetException
                    && failure.getCause() instanceof RuntimeException invalid) {
                throw invalid;
            }
            throw new IllegalStateException("cannot create " + type, failure);
        }
    }
}
