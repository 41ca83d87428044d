package io.grape.codecs;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import javax.xml.stream.XMLStreamException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SchemaParserTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "<field name='a' type='int32' offset='8'/>",
                "<field name='a' type='int32' presence='constant'/>",
                "<field name='a' type='undeclared'/>",
                "<field name='a'/>",
                "<group name='a' dimensionType='groupSizeEncoding' blockLength='8'/>",
                "<group name='a' dimensionType='groupSizeEncoding' sinceVersion='2'/>",
                "<group name='a' dimensionType='custom'/>",
                "<data name='a' type='uint8'/>",
                "<unknown/>"
            })
    void rejectsConstructsThatFrameValidationCannotCheck(String member) {
        byte[] schema = ("<messageSchema version='2'><message id='1'>" + member + "</message></messageSchema>")
                .getBytes(StandardCharsets.UTF_8);

        assertThatThrownBy(() -> SchemaParser.parse(new ByteArrayInputStream(schema)))
                .isInstanceOf(XMLStreamException.class)
                .hasMessageContaining("does not support");
    }
}
