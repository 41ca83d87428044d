package io.grape.ingest.remote;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import org.agrona.CloseHelper;

/** A connection to PostgreSQL, with one read-only transaction in which each statement sees the latest data. Not thread-safe. */
record PostgresSession(String location, Connection connection) implements AutoCloseable {
    /** Like pg_dump, fails instead of skipping the rows that a security policy hides. */
    private static final String SETTINGS = """
            SET TRANSACTION ISOLATION LEVEL READ COMMITTED, READ ONLY;
            SET LOCAL row_security = off;
            SET LOCAL statement_timeout = 0;
            SET LOCAL idle_in_transaction_session_timeout = 0;
            SELECT set_config(name, '0', true) FROM pg_settings WHERE name = 'transaction_timeout';
            SET LOCAL extra_float_digits = 3;
            SET LOCAL TIME ZONE 'UTC'
            """;

    /** Converts the current row of a result. */
    interface Mapper<T> {
        T map(ResultSet row) throws SQLException;
    }

    static PostgresSession connect(URI url, String password) {
        String authority = Objects.requireNonNullElse(url.getRawAuthority(), "localhost");
        if (!authority.contains("@") && url.toString().matches("[^=]*@.*")) {
            // The password ended the authority early, and would be reported as the port.
            throw new GrapeException(
                    ErrorCode.INVALID_CONFIGURATION,
                    "percent-encode /, ? and # in the source's user name and password");
        }
        String location = "postgresql://" + authority.substring(authority.lastIndexOf('@') + 1) + "/"
                + Objects.requireNonNullElse(url.getRawPath(), "").replaceFirst("^/", "");
        Connection connection = null;
        try {
            connection = DriverManager.getConnection("jdbc:" + location, properties(url, password, System.getenv()));
            connection.setAutoCommit(false);
            try (Statement statement = connection.createStatement()) {
                statement.execute(SETTINGS);
            }
            return new PostgresSession(location, connection);
        } catch (SQLException cause) {
            CloseHelper.quietClose(connection);
            throw failure(location, cause);
        }
    }

    /** Keeps credentials out of the JDBC URL, which appears in error messages. */
    static Properties properties(URI url, String password, Map<String, String> environment) throws SQLException {
        Properties properties = new Properties();
        properties.setProperty("ApplicationName", "grape migrate");
        properties.setProperty("tcpKeepAlive", "true");
        // Requests binary results from the first execution on.
        properties.setProperty("prepareThreshold", "-1");
        if (!password.isEmpty()) {
            properties.setProperty("password", password);
        }
        String authority = Objects.requireNonNullElse(url.getRawAuthority(), "");
        if (authority.contains("@")) {
            String[] user = authority.substring(0, authority.lastIndexOf('@')).split(":", 2);
            properties.setProperty("user", unescape(user[0]));
            if (user.length == 2) {
                properties.setProperty("password", unescape(user[1]));
            }
        }
        Map<String, String> parameters = new HashMap<>();
        for (String parameter :
                Objects.requireNonNullElse(url.getRawQuery(), "").split("&", -1)) {
            String[] pair = parameter.split("=", 2);
            if (!parameter.isEmpty()) {
                parameters.put(pair[0], pair.length == 2 ? unescape(pair[1]) : "");
            }
        }
        properties.putAll(PostgresParameters.translate(parameters, environment));
        return properties;
    }

    private static String unescape(String text) {
        return URLDecoder.decode(text.replace("+", "%2B"), StandardCharsets.UTF_8);
    }

    /** Runs a query whose rows are fetched on demand. Closing the result or the session releases it. */
    ResultSet stream(String sql, String... parameters) throws SQLException {
        PreparedStatement statement = connection.prepareStatement(sql);
        statement.setFetchSize(PageSize.FIRST);
        for (int i = 0; i < parameters.length; i++) {
            statement.setString(i + 1, parameters[i]);
        }
        ResultSet rows = statement.executeQuery();
        statement.closeOnCompletion();
        return rows;
    }

    <T> List<T> list(String sql, Mapper<T> mapper, String... parameters) {
        List<T> values = new ArrayList<>();
        try (ResultSet rows = stream(sql, parameters)) {
            while (rows.next()) {
                values.add(mapper.map(rows));
            }
            return values;
        } catch (SQLException cause) {
            throw failure(location, cause);
        }
    }

    long number(String sql) {
        return list(sql, row -> row.getLong(1)).getFirst();
    }

    static GrapeException failure(String location, SQLException cause) {
        return new GrapeException(ErrorCode.IO_FAILURE, "cannot read " + location + ": " + cause.getMessage(), cause);
    }

    @Override
    public void close() {
        // Nothing was written, so a failure to disconnect loses nothing.
        CloseHelper.quietClose(connection);
    }
}
