package io.grape.ingest.remote;

import io.grape.model.filter.Filter;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.function.Consumer;

/**
 * Reads a table in the order of its key. A scan is one statement, so it sees one instant.
 *
 * @param session the connection
 * @param table the quoted name of the table
 * @param mapping roles of its columns
 * @param description definition of its collection
 */
record PostgresTable(
        PostgresSession session, String table, PostgresMapping mapping, RemoteCollection.Description description)
        implements RemoteCollection {
    /** Separates the columns of the key in a cursor. PostgreSQL's text cannot contain it. */
    private static final String SEPARATOR = "\0";

    @Override
    public Scan scan(String cursor) {
        String order = " ORDER BY " + mapping.keySql();
        return cursor.isEmpty()
                ? select(order)
                : select(" WHERE " + mapping.afterKeySql() + order, cursor.split(SEPARATOR, -1));
    }

    @Override
    public long count(Filter filter) {
        return session.number("SELECT count(*) FROM " + table);
    }

    @Override
    public void sample(int count, Filter filter, Consumer<RemotePoint> action) {
        Scan scan = select(" WHERE (%1$s) IN (SELECT %1$s FROM %2$s t ORDER BY random() LIMIT %3$s)"
                .formatted(mapping.keySql(), table, count));
        for (List<RemotePoint> page = scan.nextPage(); !page.isEmpty(); page = scan.nextPage()) {
            page.forEach(action);
        }
    }

    private Scan select(String clauses, String... parameters) {
        try {
            ResultSet rows = session.stream(mapping.selectSql() + " FROM " + table + " t" + clauses, parameters);
            return () -> nextPage(rows);
        } catch (SQLException cause) {
            throw PostgresSession.failure(session.location(), cause);
        }
    }

    private List<RemotePoint> nextPage(ResultSet rows) {
        try {
            List<RemotePoint> page = new ArrayList<>();
            long bytes = 0;
            while (page.size() < rows.getFetchSize() && rows.next()) {
                bytes += addRow(rows, page);
            }
            rows.setFetchSize(PageSize.after(page.size(), bytes));
            if (page.isEmpty()) {
                rows.close();
            }
            return page;
        } catch (SQLException cause) {
            throw PostgresSession.failure(session.location(), cause);
        }
    }

    /** Returns the approximate size of the row in bytes. */
    private long addRow(ResultSet row, List<RemotePoint> page) throws SQLException {
        int column = 1;
        String id = Objects.requireNonNullElse(row.getString(column++), "");
        String json = row.getString(column++);
        StringJoiner cursor = new StringJoiner(SEPARATOR);
        for (int i = 0; i < mapping.keyLength(); i++) {
            cursor.add(row.getString(column++));
        }
        long bytes = json.length();
        List<byte[]> vectors = new ArrayList<>();
        while (vectors.size() < mapping.vectors().size()) {
            vectors.add(Objects.requireNonNullElse(row.getBytes(column++), new byte[0]));
            bytes += vectors.getLast().length;
        }
        page.add(RemotePoint.decode(cursor.toString(), null, id, () -> mapping.point(id, json, vectors)));
        return bytes;
    }
}
