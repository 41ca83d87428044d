package io.grape.common.config;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Declares a component of a settings record as a key of the node's configuration. Nothing else is needed to add a key:
 * the parser, its environment variable, {@code --print-config}, the configuration of joining nodes and
 * docs/reference/configuration.md all follow from this declaration.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.RECORD_COMPONENT)
public @interface Setting {
    /** The {@link #defaultValue} that stands for null, or for an empty list or map. */
    String UNSET = "(unset)";

    /** The {@link #defaultValue} of a setting whose default depends on other settings. */
    String COMPUTED = "(computed)";

    /** Where a node that joins a cluster gets the value. */
    enum OnJoin {
        /** From its own configuration. */
        OWN,
        /** From the cluster, unless it has its own. For settings whose value on a leader affects the other nodes. */
        COPIED,
        /** From the cluster. A different value of its own is an error. */
        ASSIGNED
    }

    /** The section and the name, such as {@code raft.heartbeat-ms}. A suffix such as {@code -ms} gives the unit. */
    String key();

    /** The default, as a configuration file would spell it. */
    String defaultValue() default UNSET;

    /** The minimum of an integer. */
    int min() default Integer.MIN_VALUE;

    /** The maximum of an integer that has a minimum. */
    int max() default Integer.MAX_VALUE;

    /** Explains the range in an error message, such as "to leave a margin for clock drift". */
    String rangeReason() default "";

    /** What to multiply the configured integer by to get the value of a {@code long} component. */
    long scale() default 1;

    /** Describes the syntax, if the component's type and the key's unit do not. */
    String syntax() default "";

    /** Where a joining node gets the value. */
    OnJoin onJoin() default OnJoin.OWN;

    /** The text for the reference, without a final full stop. */
    String description();
}
