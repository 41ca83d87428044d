package io.grape.store.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.DeleteEncoder;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.ImportRowsEncoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.model.Point;
import io.grape.model.filter.Filter;
import io.grape.model.schema.Metric;
import io.grape.model.update.Selector;
import io.grape.model.update.Update;
import io.grape.store.admission.TestAdmission;
import io.grape.store.request.Requests;
import io.grape.store.testing.StateMachineFixture;
import java.nio.file.Path;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SkippedEntryTest {
    private static final byte[] GARBAGE = {9, 9, 9};

    private final StateMachineFixture replica;

    SkippedEntryTest(@TempDir Path directory) {
        replica = new StateMachineFixture(directory, 10);
        replica.apply(new Requests().create(1, 1, "c", 1, Metric.DOT));
    }

    @AfterEach
    void close() {
        replica.close();
    }

    @Test
    void updateThatDoesNotDecodeIsReported() {
        assertSkipped(new Requests().update(1, 2, 1, GARBAGE), "UPDATE", ErrorCode.MALFORMED_REQUEST);
    }

    @Test
    void updateThatHitsABugIsReported() {
        Update withoutId = Update.delete(Selector.where(Filter.all())).ifVersion(1);

        assertSkipped(new Requests().update(1, 2, 1, withoutId), "UPDATE", ErrorCode.INTERNAL);
    }

    @Test
    void schemaChangeThatDoesNotDecodeIsReported() {
        assertSkipped(new Requests().alter(1, 2, 1, "[{}]"), "ALTER_COLLECTION", ErrorCode.MALFORMED_REQUEST);
    }

    @Test
    void plainWriteWhoseShardKeyDoesNotDecodeIsReported() {
        var frame = new ExpandableArrayBuffer();
        var delete = new DeleteEncoder().wrapAndApplyHeader(frame, 0, new MessageHeaderEncoder());
        delete.clientId(1).sequence(2).collectionId(1).pointsCount(0);
        int length = delete.putShardKey(GARBAGE, 0, GARBAGE.length).limit();

        assertSkipped(frame, length, "DELETE", ErrorCode.MALFORMED_REQUEST);
    }

    @Test
    void importThatDoesNotDecodeIsRejectedBeforeTheLogAndReportedInIt() {
        var frame = new ExpandableArrayBuffer();
        var rows = new ImportRowsEncoder().wrapAndApplyHeader(frame, 0, new MessageHeaderEncoder());
        int length = rows.clientId(1)
                .sequence(2)
                .collectionId(1)
                .rowCount(1)
                .putRows(GARBAGE, 0, GARBAGE.length)
                .limit();
        var request = new RequestView();
        request.tryWrap(frame, 0, length);

        assertThat(new TestAdmission(1 << 20).validate(request, replica.machine))
                .isEqualTo(ErrorCode.BAD_REQUEST);
        assertSkipped(frame, length, "IMPORT_ROWS", ErrorCode.BAD_REQUEST);
    }

    @Test
    void ordinaryRejectionsAreNotReported() {
        assertThat(replica.apply(new Requests().update(1, 2, 1, Update.upsert(Point.of(1, new float[2])))))
                .contains("DIMENSION_MISMATCH");
        assertThat(replica.apply(new Requests().create(1, 3, "c", 2, Metric.DOT)))
                .contains("COLLECTION_EXISTS");

        assertThat(replica.machine.skippedEntry()).isNull();
    }

    private void assertSkipped(Requests write, String operation, ErrorCode code) {
        assertSkipped(write.buffer(), write.length(), operation, code);
    }

    private void assertSkipped(DirectBuffer entry, int length, String operation, ErrorCode code) {
        assertThat(replica.apply(entry, length)).contains(code.name());
        replica.apply(new Requests().update(1, 3, 1, Update.upsert(Point.of(1))));

        assertThat(replica.machine.skippedEntry()).startsWith("entry 2 (" + operation + "): ");
        assertThat(replica.machine.catalog().live(1).store().size()).isOne();
    }
}
