package io.grape.common;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.codecs.sbe.ErrorCode;
import org.junit.jupiter.api.Test;

class FaultExceptionTest {
    @Test
    void faultExposesSeverityAndCode() {
        FaultException fault = new FaultException(
                FaultException.Severity.FAIL_GROUP, ErrorCode.DATA_CORRUPT, "segment 3, offset 4096", null);
        assertThat(fault.severity()).isSameAs(FaultException.Severity.FAIL_GROUP);
        assertThat(fault.code()).isSameAs(ErrorCode.DATA_CORRUPT);
    }
}
