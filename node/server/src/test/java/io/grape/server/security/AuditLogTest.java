package io.grape.server.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.codecs.Role;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.common.security.Principal;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class AuditLogTest {
    private final List<String> lines = new ArrayList<>();
    private final AtomicLong nowNs = new AtomicLong();
    private final AuditLog log = new AuditLog(lines::add, nowNs::get);

    @Test
    void targetCannotForgeARecordOrRevealAKey() {
        String token = ApiKey.generate("ops", Role.ADMIN, new SecureRandom()).token();
        log.record(Principal.ANONYMOUS, "A", "\"\n" + token, ErrorCode.OK);
        assertThat(lines).containsExactly("Audit: key=anonymous action=A target=\"\\\"\\n(redacted)\" outcome=OK");
    }

    @Test
    void floodHidesOnlyTheSameKeysDenialsInThatSecond() {
        for (int i = 0; i < 1000; i++) {
            log.record(Principal.ANONYMOUS, "A", "", ErrorCode.FORBIDDEN);
        }
        assertThat(lines)
                .hasSize(AuditLog.MAX_DENIALS_PER_SECOND)
                .last()
                .asString()
                .endsWith("throttled=true");
        lines.clear();
        log.record(Principal.ANONYMOUS, "A", "", ErrorCode.OK);
        log.record(Principal.UNKNOWN, "A", "", ErrorCode.AUTHENTICATION_FAILED);
        nowNs.set(1_000_000_000);
        log.record(Principal.ANONYMOUS, "A", "", ErrorCode.FORBIDDEN);
        assertThat(lines).hasSize(3);
    }
}
