package io.grape.client.internal.routing;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.client.callback.SearchOptions;
import io.grape.client.collection.CollectionInfo;
import io.grape.client.collection.Consistency;
import io.grape.codecs.FrameValidator;
import io.grape.codecs.sbe.BooleanType;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.SearchDecoder;
import io.grape.model.schema.CollectionDefinition;
import io.grape.model.schema.Metric;
import org.agrona.ExpandableArrayBuffer;
import org.junit.jupiter.api.Test;

/** Tests the encoding of search options, including into a reused buffer. */
class SearchOptionsTest {
    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();

    @Test
    void encodesEveryOption() {
        SearchDecoder sent = encode(SearchOptions.EXACT.withEf(77).withScoreLimit(0.5f));
        assertThat(sent.exact()).isSameAs(BooleanType.TRUE);
        assertThat(sent.ef()).isEqualTo(77);
        assertThat(sent.scoreLimit()).isEqualTo(0.5f);
        assertThat(sent.k()).isEqualTo(3);
        assertThat(sent.skipShardKey() + sent.skipVectorName() + sent.skipFilter())
                .isZero();
        assertThat(sent.skipVector()).isEqualTo(8);
    }

    @Test
    void defaultOptionsOverwritePreviousSearchInBuffer() {
        encode(SearchOptions.EXACT.withEf(77).withScoreLimit(0.5f));
        SearchDecoder sent = encode(SearchOptions.DEFAULT);
        assertThat(sent.exact()).isSameAs(BooleanType.FALSE);
        assertThat(sent.ef()).isZero();
        assertThat(sent.scoreLimit()).isNaN();
    }

    private SearchDecoder encode(SearchOptions options) {
        int length = new ClientRequest()
                .search(
                        new CollectionInfo(CollectionDefinition.of(7, "words", 2, Metric.COSINE), 0, 0, 0),
                        new float[] {1, 2},
                        3,
                        options)
                .withConsistency(Consistency.LOCAL)
                .writeTo(buffer, 1, 1, null);
        new io.grape.codecs.sbe.SearchEncoder()
                .wrap(buffer, MessageHeaderDecoder.ENCODED_LENGTH)
                .groupId(1);
        assertThat(FrameValidator.validate(buffer, 0, length)).isSameAs(ErrorCode.OK);
        return new SearchDecoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderDecoder());
    }
}
