package io.grape.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.codecs.FrameValidator;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.BooleanType;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.IdFilter;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.SearchDecoder;
import java.nio.ByteOrder;
import java.util.UUID;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** Tests the encoding of search options, including into a reused buffer. */
class SearchOptionsTest {
    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();

    @Test
    void encodesEveryOption() {
        SearchDecoder sent =
                encode(SearchOptions.EXACT.withEf(77).withScoreLimit(0.5f).allowing(5, -1));
        assertThat(sent.exact()).isSameAs(BooleanType.TRUE);
        assertThat(sent.ef()).isEqualTo(77);
        assertThat(sent.scoreLimit()).isEqualTo(0.5f);
        assertThat(sent.filter()).isSameAs(IdFilter.ALLOW);
        assertThat(sent.k()).isEqualTo(3);
        assertThat(sent.skipVector()).isEqualTo(8);
        UnsafeBuffer ids = new UnsafeBuffer(new byte[32]);
        assertThat(sent.getFilterIds(ids, 0, 32)).isEqualTo(32);
        assertThat(ids.getLong(8, ByteOrder.LITTLE_ENDIAN)).isEqualTo(5);
        assertThat(ids.getLong(16, ByteOrder.LITTLE_ENDIAN)).isZero();
        assertThat(ids.getLong(24, ByteOrder.LITTLE_ENDIAN)).isEqualTo(-1);
    }

    @Test
    void defaultOptionsOverwritePreviousSearchInBuffer() {
        encode(SearchOptions.EXACT.withEf(77).withScoreLimit(0.5f).denying(1, 2, 3));
        SearchDecoder sent = encode(SearchOptions.DEFAULT);
        assertThat(sent.exact()).isSameAs(BooleanType.FALSE);
        assertThat(sent.ef()).isZero();
        assertThat(sent.scoreLimit()).isNaN();
        assertThat(sent.filter()).isSameAs(IdFilter.NONE);
        sent.skipVector();
        assertThat(sent.filterIdsLength()).isZero();
    }

    @Test
    void filterCopiesIdsAndRejectsTooMany() {
        long[] ids = {1, 2};
        SearchOptions options = SearchOptions.DEFAULT.denying(ids);
        ids[0] = 9;
        options.encodeIds(buffer, 0);
        assertThat(buffer.getLong(12, ByteOrder.LITTLE_ENDIAN)).isEqualTo(1);
        assertThat(options.filter()).isSameAs(IdFilter.DENY);
        RequestValidator.checkOptions(options);
        assertThatThrownBy(() -> RequestValidator.checkOptions(SearchOptions.DEFAULT.allowing(new long[4097])))
                .isInstanceOfSatisfying(
                        GrapeException.class, ex -> assertThat(ex.code()).isSameAs(ErrorCode.INVALID_FILTER));
    }

    @Test
    void filterSupportsUuids() {
        UUID id = UUID.fromString("6b1f8a0e-3c1d-4f53-9d61-5d0e8f3a9c22");
        SearchDecoder sent = encode(SearchOptions.DEFAULT.allowing(PointIds.of(id)));
        sent.skipVector();
        UnsafeBuffer ids = new UnsafeBuffer(new byte[16]);
        sent.getFilterIds(ids, 0, 16);
        assertThat(ids.getLong(0, ByteOrder.LITTLE_ENDIAN)).isEqualTo(id.getMostSignificantBits());
        assertThat(ids.getLong(8, ByteOrder.LITTLE_ENDIAN)).isEqualTo(id.getLeastSignificantBits());
        assertThat(PointIds.parse(id.toString())).isEqualTo(id);
        assertThat(PointIds.parse("18446744073709551615")).isEqualTo(new UUID(0, -1));
        assertThat(PointIds.format(0, -1)).isEqualTo("18446744073709551615");
        assertThat(PointIds.format(id.getMostSignificantBits(), id.getLeastSignificantBits()))
                .isEqualTo(id.toString());
        assertThatThrownBy(() -> PointIds.parse("one")).hasMessageContaining("'one' is not a valid point id");
    }

    private SearchDecoder encode(SearchOptions options) {
        int length = new ClientRequest()
                .search(ClientFixture.WORDS, new float[] {1, 2}, 3, options)
                .withConsistency(Consistency.LOCAL)
                .writeTo(buffer, 1, 1, null);
        new io.grape.codecs.sbe.SearchEncoder()
                .wrap(buffer, MessageHeaderDecoder.ENCODED_LENGTH)
                .groupId(1);
        assertThat(FrameValidator.validate(buffer, 0, length)).isSameAs(ErrorCode.OK);
        return new SearchDecoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderDecoder());
    }
}
