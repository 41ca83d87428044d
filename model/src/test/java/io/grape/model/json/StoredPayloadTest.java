package io.grape.model.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.model.ModelException;
import io.grape.model.Payloads;
import io.grape.model.Point;
import io.grape.model.PointId;
import io.grape.model.query.Hit;
import io.grape.model.query.PayloadSelector;
import io.grape.model.query.VectorSelector;
import io.grape.model.update.Update;
import io.grape.model.update.Updates;
import java.io.ByteArrayOutputStream;
import java.math.BigDecimal;
import java.util.Map;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.ObjectNode;

class StoredPayloadTest {
    /** Has surrogate pairs at every alignment with the generator's buffers. */
    private static final String TEXT = "{\"a\":\n1, \"b\": \"" + "é🍇".repeat(9000) + "\"}";

    private final ObjectNode payload = Payloads.lazy(TEXT.getBytes(UTF_8));
    private final ObjectNode record = ResultCodec.encodeRecord(
            new Hit(PointId.of(1), 1, 1, payload, Map.of(), null), PayloadSelector.ALL, VectorSelector.NONE);

    @Test
    void responseHoldsTheStoredTextWithoutParsingIt() {
        assertThat(response()).isEqualTo("{\"id\":1,\"payload\":" + TEXT + "}");
        assertThat(Payloads.unparsed(payload)).isNotNull();
    }

    @Test
    void otherOutputStaysOnOneLine() {
        assertThat(Trees.toJson(record)).doesNotContain("\n");
    }

    @Test
    void behavesLikeAParsedPayload() {
        assertThat(Payloads.parse(TEXT)).isEqualTo(payload).hasSameHashCodeAs(payload);
        assertThat(payload).isEqualTo(payload.deepCopy());

        payload.put("c", 2).remove("b");

        assertThat(response()).isEqualTo("{\"id\":1,\"payload\":{\"a\":1,\"c\":2}}");
    }

    @Test
    void sizeIsTheLengthOfTheStoredForm() {
        payload.putArray("c")
                .add(-1.5e-9)
                .add(0.1f)
                .add(Long.MIN_VALUE)
                .add(true)
                .addNull()
                .addObject();
        for (char c = 0; c < 0x810; c++) {
            payload.put("key" + c, "" + c);
        }
        payload.put("🍇" + Character.MIN_LOW_SURROGATE, new BigDecimal("1e30"));

        assertThat(Payloads.size(payload)).isEqualTo(Payloads.toBytes(payload).length);
    }

    @Test
    void shortPayloadThatCouldNotBeReadBackIsRejected() {
        ObjectNode broken = Payloads.empty();
        broken.putArray("a").addObject().put("b" + Character.MIN_HIGH_SURROGATE, 1);
        Update upsert = Update.upsert(new Point(PointId.of(1), Map.of(), broken));

        assertThatThrownBy(() -> Updates.storedForm("point 1", broken)).isInstanceOf(ModelException.class);
        assertThatThrownBy(() -> Updates.checkPayloads(upsert)).isInstanceOf(ModelException.class);
    }

    private String response() {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        Trees.writeJson(record, out);
        return out.toString(UTF_8);
    }
}
