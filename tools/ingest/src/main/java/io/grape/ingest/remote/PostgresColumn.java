package io.grape.ingest.remote;

import java.sql.ResultSet;
import java.sql.SQLException;

/**
 * A column of a PostgreSQL table.
 *
 * @param name its name
 * @param sql its name, quoted by the server
 * @param type its type as SQL
 * @param vectorType the name of a {@link PgVectorType}, or an empty string
 * @param sendFunction the function that returns its binary form
 * @param dimension the declared dimension of a vector, or -1
 * @param keyPosition its 1-based position in the primary key, or 0
 */
record PostgresColumn(
        String name, String sql, String type, String vectorType, String sendFunction, int dimension, int keyPosition) {
    static PostgresColumn read(ResultSet row) throws SQLException {
        return new PostgresColumn(
                row.getString(1),
                row.getString(2),
                row.getString(3),
                row.getString(4),
                row.getString(5),
                row.getInt(6),
                row.getInt(7));
    }

    /** Returns the name as an SQL string. */
    String nameLiteral() {
        return "E'" + name.replace("\\", "\\\\").replace("'", "''") + "'";
    }

    /** Qualifies a function of pgvector, whose schema need not be on the search path. */
    String function(String function) {
        return sendFunction.substring(0, sendFunction.lastIndexOf('.') + 1) + function;
    }

    boolean isDense() {
        return !vectorType.isEmpty() && PgVectorType.valueOf(vectorType) != PgVectorType.SPARSEVEC;
    }
}
