package io.grape.server.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.codecs.Operation;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.common.security.Principal;
import io.grape.server.security.AdminAction;
import io.grape.server.security.AuditLog;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

class SessionAuditTest {
    private final List<String> lines = new CopyOnWriteArrayList<>();
    private final SessionAudit audit = new SessionAudit(new AuditLog(lines::add, () -> 0), Principal.ANONYMOUS);

    @Test
    void paddingCannotHideAChange() {
        audit.submit(new AdminAction(1, Operation.UPDATE_ALIASES, " ".repeat(10_000) + "films"), () -> true);
        assertThat(lines).singleElement().asString().contains("films");
    }

    @Test
    void concurrentReplyWithTheSameCorrelationIdCannotHideAChange() throws InterruptedException {
        Thread worker = new Thread(() -> audit.onReply(1, ErrorCode.BACK_PRESSURE, ""));
        audit.submit(new AdminAction(1, Operation.DROP_COLLECTION, "films"), () -> {
            worker.start();
            while (worker.getState() == Thread.State.RUNNABLE) {
                Thread.yield();
            }
            return true;
        });
        worker.join();
        assertThat(lines).singleElement().asString().endsWith("SUBMITTED");
    }

    @Test
    void pagesOfABackupAreRecordedOncePerCollection() {
        assertThat(List.of(Operation.EXPORT_ROWS, Operation.IMPORT_ROWS)).allMatch(AdminAction::covers);
        for (int page = 0; page < 10; page++) {
            audit.submit(new AdminAction(page, Operation.EXPORT_ROWS, page < 5 ? "films" : "books"), () -> true);
        }
        assertThat(lines).hasSize(2);
    }
}
