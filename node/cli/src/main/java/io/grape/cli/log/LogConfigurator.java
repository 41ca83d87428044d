package io.grape.cli.log;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.encoder.JsonEncoder;
import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.encoder.Encoder;
import ch.qos.logback.core.spi.ContextAwareBase;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Logs to standard error, so that what a command prints on standard output stays clean.
 *
 * <p>In code and not in a file of XML, because reading one takes a starting node a fifth of a second. Who wants a file
 * names it with {@code -Dlogback.configurationFile}: then this says nothing. {@code GRAPE_LOG_LEVEL} sets the level of Grape's
 * own loggers, and {@code GRAPE_LOG_FORMAT=json} makes each line a JSON object, for programs that collect logs. Both are of the environment
 * and not of the node's file, because what is wrong with that file is logged too.
 */
public final class LogConfigurator extends ContextAwareBase implements Configurator {
    /** Times are local with their offset from UTC (XXX), so that lines of nodes in different zones can be put in order. */
    private static final String PATTERN = "%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %-5level %logger{0} %msg%n";

    @Override
    public ExecutionStatus configure(LoggerContext context) {
        if (System.getProperty("logback.configurationFile") != null) {
            return ExecutionStatus.INVOKE_NEXT_IF_ANY;
        }
        Encoder<ILoggingEvent> encoder = encoder(System.getenv("GRAPE_LOG_FORMAT"), context);
        ConsoleAppender<ILoggingEvent> standardError = new ConsoleAppender<>();
        standardError.setContext(context);
        standardError.setName("STDERR");
        standardError.setTarget("System.err");
        standardError.setEncoder(encoder);
        standardError.start();
        context.getLogger("io.grape").setLevel(Level.toLevel(System.getenv("GRAPE_LOG_LEVEL"), Level.INFO));
        context.getLogger("net.openhft").setLevel(Level.WARN);
        context.getLogger(Logger.ROOT_LOGGER_NAME).setLevel(Level.WARN);
        context.getLogger(Logger.ROOT_LOGGER_NAME).addAppender(standardError);
        return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
    }

    /** Returns an encoder that is started: of JSON objects if that is asked for, else of lines for people. */
    static Encoder<ILoggingEvent> encoder(@Nullable String format, LoggerContext context) {
        if (format != null && format.equalsIgnoreCase("json")) {
            JsonEncoder json = new JsonEncoder();
            json.setContext(context);
            json.setWithFormattedMessage(true);
            json.setWithMessage(false);
            json.setWithArguments(false);
            json.setWithContext(false);
            json.setWithMDC(false);
            json.setWithSequenceNumber(false);
            json.setWithNanoseconds(false);
            json.start();
            return json;
        }
        PatternLayoutEncoder pattern = new PatternLayoutEncoder();
        pattern.setContext(context);
        pattern.setPattern(PATTERN);
        pattern.start();
        return pattern;
    }
}
