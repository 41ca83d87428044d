package io.grape.store.admission;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.codecs.FeatureVersion;
import io.grape.codecs.GrapeException;
import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.schema.Metric;
import io.grape.model.update.Selector;
import io.grape.model.update.Update;
import io.grape.store.request.Requests;
import io.grape.store.testing.StateMachineFixture;
import java.nio.file.Path;
import java.util.Map;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FeatureGateTest {
    private static final int OFFSET_OF_SAVED_VERSION = 16;
    private static final int NEXT = FeatureVersion.LATEST + 1;

    private final TestAdmission admission = new TestAdmission(1 << 20);
    private final StateMachineFixture replica;

    FeatureGateTest(@TempDir Path directory) {
        replica = new StateMachineFixture(directory, 10);
    }

    @AfterEach
    void close() {
        replica.close();
    }

    /** No content needs more than the baseline yet, so the group is given a synthetic version below it. */
    @Test
    void updateThatNeedsAnInactiveVersionIsRejectedWithTheOlderMember() {
        byte[] saved = replica.machine.save();
        new UnsafeBuffer(saved).putInt(OFFSET_OF_SAVED_VERSION, FeatureVersion.BASELINE - 1);
        replica.machine.load(0, saved, Map.of());
        replica.apply(new Requests().create(1, 1, "c", 1, Metric.DOT));
        RequestView delete =
                new Requests().update(1, 2, 1, Update.delete(Selector.ids(1))).view();

        assertThatThrownBy(() -> admission.checkOperations(delete, replica.machine))
                .isInstanceOfSatisfying(
                        GrapeException.class,
                        error -> assertThat(error.code()).isEqualTo(ErrorCode.UNSUPPORTED_VERSION))
                .hasMessageContainingAll(
                        "requires feature version " + FeatureVersion.BASELINE, "upgrade or remove nodes [0]");
    }

    @Test
    void changeOfALaterReleaseIsRejectedForItsVersionAndNotForItsContent() {
        RequestView alter = new Requests()
                .alter(1, 1, 1, "[" + NEXT + ", [{\"change\":\"later\"}]]")
                .view();

        assertThat(admission.validate(alter, replica.machine)).isEqualTo(ErrorCode.UNSUPPORTED_VERSION);
    }

    /** It would pass the gate, and a replica of 0.4.0 could not decode it. */
    @Test
    void changeMustNotDeclareTheBaseline() {
        RequestView alter = new Requests()
                .alter(1, 1, 1, "[" + FeatureVersion.BASELINE + ", []]")
                .view();

        assertThat(admission.validate(alter, replica.machine)).isEqualTo(ErrorCode.MALFORMED_REQUEST);
    }
}
