package io.grape.common.config;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import org.jspecify.annotations.Nullable;

/**
 * A setting with its value in one configuration.
 *
 * @param setting the declaration
 * @param type the type of the record component
 * @param value the value of the record component
 */
public record SettingValue(
        Setting setting, Class<?> type, @Nullable Object value) {
    /** The {@link #name} of a key that is the value of its section, such as {@code threading: auto}. */
    public static final String TOP_LEVEL = "";

    /** Returns the dotted name, for example {@code raft.heartbeat-ms}. */
    public String key() {
        return setting.key();
    }

    /** Returns the part of the key before the dot. */
    public String section() {
        return key().contains(".") ? key().substring(0, key().indexOf('.')) : key();
    }

    /** Returns the part of the key after the dot, or {@link #TOP_LEVEL}. */
    public String name() {
        return key().contains(".") ? key().substring(key().indexOf('.') + 1) : TOP_LEVEL;
    }

    /** Returns the value of an integer setting in the unit of its key. */
    public long inConfiguredUnit(Number number) {
        return Math.ceilDiv(number.longValue(), setting.scale());
    }

    /** Describes the permitted integers, or returns an empty string if the declaration does not limit them. */
    public String range() {
        if (setting.min() == Integer.MIN_VALUE) {
            return "";
        }
        return setting.max() == Integer.MAX_VALUE
                ? "at least " + setting.min()
                : "between " + setting.min() + " and " + setting.max();
    }

    /** Throws {@code INVALID_CONFIGURATION} if an integer, in the unit of the key, is out of range. */
    public void checkRange(long configured) {
        if (configured < setting.min() || configured > setting.max()) {
            String reason = setting.rangeReason().isEmpty() ? "" : " " + setting.rangeReason();
            throw new GrapeException(
                    ErrorCode.INVALID_CONFIGURATION, key() + " must be " + range() + reason + ", but is " + configured);
        }
    }
}
