package io.grape.cli.log;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.Configurator.ExecutionStatus;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class LogConfiguratorTest {
    @Test
    void isDiscoveredByLogback() {
        Logger root = (Logger) LoggerFactory.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
        assertThat(root.getAppender("STDERR")).isInstanceOf(ConsoleAppender.class);
        assertThat(((ConsoleAppender<ILoggingEvent>) root.getAppender("STDERR")).getTarget())
                .isEqualTo("System.err");
        assertThat(root.getLevel()).isEqualTo(Level.WARN);
    }

    @Test
    void explicitConfigurationFileTakesPrecedence() {
        System.setProperty("logback.configurationFile", "named.xml");
        try {
            assertThat(new LogConfigurator().configure(new LoggerContext()))
                    .isEqualTo(ExecutionStatus.INVOKE_NEXT_IF_ANY);
        } finally {
            System.clearProperty("logback.configurationFile");
        }
    }

    @Test
    void jsonFormatWritesOneObjectPerLine() {
        LoggerContext context = new LoggerContext();
        Logger logger = context.getLogger("io.grape.node.Some");
        LoggingEvent event = new LoggingEvent(
                "", logger, Level.WARN, "disk \"{}\" is full", new IllegalStateException("why"), new Object[] {"a"});
        String line = new String(LogConfigurator.encoder("JSON", context).encode(event), StandardCharsets.UTF_8);
        assertThat(line)
                .startsWith("{")
                .endsWith("}\n")
                .contains(
                        "\"level\":\"WARN\"",
                        "\"loggerName\":\"io.grape.node.Some\"",
                        "\"formattedMessage\":\"disk \\\"a\\\" is full\"",
                        "\"className\":\"java.lang.IllegalStateException\"");
        assertThat(line.strip().lines()).hasSize(1);
        String plain = new String(LogConfigurator.encoder(null, context).encode(event), StandardCharsets.UTF_8);
        assertThat(plain).contains("WARN  Some disk \"a\" is full");
    }
}
