package io.grape.vectors.recall;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AuditBudgetTest {
    private static final long MS = 1_000_000;

    private long nowNs;
    private long cpuNs;

    @ParameterizedTest
    @CsvSource({
        // A busy node gives audits under 2 % of its CPU time, however long or urgent they are.
        "2, 1.0, true, 3, 0.010, 0.020",
        "2, 1.8, true, 500, 0.018, 0.036",
        "16, 12, true, 3, 0.120, 0.240",
        // An idle one gives more only to urgent audits.
        "2, 0.2, true, 3, 0.250, 0.350",
        "2, 0.2, false, 3, 0.010, 0.020"
    })
    void auditsTakeTheirShare(int processors, double load, boolean isUrgent, int auditMs, double least, double most) {
        AuditBudget budget = new AuditBudget(() -> nowNs, () -> cpuNs, processors);
        long auditedNs = 0;
        long owedNs = 0;
        while (nowNs < 600_000 * MS) {
            boolean isAllowed = budget.allows(isUrgent);
            long elapsedNs = isAllowed && owedNs == 0 ? auditMs * MS : 0;
            long stepNs = isAllowed ? elapsedNs : 50 * MS;
            nowNs += stepNs;
            cpuNs += (long) (load * stepNs) + elapsedNs;
            auditedNs += elapsedNs;
            owedNs = isAllowed ? budget.charge(elapsedNs, owedNs) : owedNs;
        }
        assertThat((double) auditedNs / nowNs).isBetween(least, most);
    }
}
