<configuration>
    <!-- Standard error, so that what a command prints on standard output stays clean. -->
    <appender name="STDERR" class="ch.qos.logback.core.ConsoleAppender">
        <target>System.err</target>
        <encoder>
            <pattern>%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %-5level %logger{0} %msg%n</pattern>
        </encoder>
    </appender>
    <logger name="io.grape" level="${GRAPE_LOG_LEVEL:-INFO}"/>
    <logger name="io.grape.audit" level="INFO"/>
    <logger name="net.openhft" level="WARN"/>
    <logger name="net.openhft.affinity" level="ERROR"/>
    <!-- It warns of attribute padding in every file that it wrote itself. -->
    <logger name="io.jhdf" level="ERROR"/>
    <root level="WARN">
        <appender-ref ref="STDERR"/>
    </root>
</configuration>
