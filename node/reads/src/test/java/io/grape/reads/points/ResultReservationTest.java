package io.grape.reads.points;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.common.MemoryBudget;
import org.junit.jupiter.api.Test;

class ResultReservationTest {
    @Test
    void largeResultWaitsForAnotherWhileSmallOnePasses() {
        MemoryBudget budget = new MemoryBudget(100);
        ResultReservation first = new ResultReservation(budget);
        ResultReservation second = new ResultReservation(budget);
        first.growTo(ResultReservation.UNRESERVED_BYTES + 60);
        first.growTo(ResultReservation.UNRESERVED_BYTES + 100);
        second.growTo(ResultReservation.UNRESERVED_BYTES);
        assertThatThrownBy(() -> second.growTo(ResultReservation.UNRESERVED_BYTES + 1))
                .isInstanceOfSatisfying(
                        GrapeException.class, error -> assertThat(error.code()).isEqualTo(ErrorCode.BACK_PRESSURE));
        first.release();
        second.growTo(ResultReservation.UNRESERVED_BYTES + 1);
        assertThat(budget.usedBytes()).isOne();
    }
}
