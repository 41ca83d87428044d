package io.grape.codecs;

import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import javax.xml.stream.XMLInputFactory;
import javax.xml.stream.XMLStreamConstants;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamReader;
import org.jspecify.annotations.Nullable;

/**
 * Derives message layouts from an SBE schema in a single pass.
 *
 * <p>Supports the subset of SBE that {@link FrameValidator} can validate. Anything else that affects a layout, such
 * as an explicit offset or a group added in a later version, is rejected rather than ignored. Types must be declared
 * before they are used.
 */
final class SchemaParser {
    private static final String SCHEMA_RESOURCE = "grape-codecs.xml";

    private final XMLStreamReader xml;
    private final int schemaVersion;
    private final Map<String, Integer> typeLengths = new HashMap<>();
    private final Map<String, long[]> enumValues = new HashMap<>();

    private SchemaParser(XMLStreamReader xml, int schemaVersion) {
        this.xml = xml;
        this.schemaVersion = schemaVersion;
    }

    /** Parses the schema from which this module's flyweights were generated. */
    static Map<Integer, BlockLayout> parseBundledSchema() {
        try (InputStream schema = SchemaParser.class.getResourceAsStream(SCHEMA_RESOURCE)) {
            return parse(Objects.requireNonNull(schema, SCHEMA_RESOURCE + " is missing from the class path"));
        } catch (IOException | XMLStreamException e) {
            throw new IllegalStateException("cannot read " + SCHEMA_RESOURCE, e);
        }
    }

    /** Returns the layout of each message by template id. */
    static Map<Integer, BlockLayout> parse(InputStream schema) throws XMLStreamException {
        XMLStreamReader xml = XMLInputFactory.newDefaultFactory().createXMLStreamReader(schema);
        try {
            xml.nextTag();
            return new SchemaParser(xml, Integer.parseInt(xml.getAttributeValue(null, "version"))).parseMessages();
        } finally {
            xml.close();
        }
    }

    private Map<Integer, BlockLayout> parseMessages() throws XMLStreamException {
        Map<Integer, BlockLayout> layouts = new HashMap<>();
        while (nextChild()) {
            if (xml.getLocalName().equals("types")) {
                while (nextChild()) {
                    String name = attribute("name");
                    typeLengths.put(name, parseType());
                }
            } else {
                int templateId = Integer.parseInt(attribute("id"));
                layouts.put(templateId, parseBlock());
            }
        }
        return layouts;
    }

    /** Consumes a type declaration and returns its encoded length. */
    private int parseType() throws XMLStreamException {
        int length = 0;
        switch (xml.getLocalName()) {
            case "type" -> {
                length = lengthOf(attribute("primitiveType")) * intAttribute("length", 1);
                xml.nextTag();
            }
            case "ref" -> {
                length = lengthOf(attribute("type"));
                xml.nextTag();
            }
            case "composite" -> {
                while (nextChild()) {
                    length += parseType();
                }
            }
            case "enum" -> {
                String name = attribute("name");
                length = lengthOf(attribute("encodingType"));
                BitSet values = new BitSet();
                while (nextChild()) {
                    values.set(Integer.parseInt(xml.getElementText().strip()));
                }
                enumValues.put(name, values.toLongArray());
            }
            default -> throw unsupported("element " + xml.getLocalName());
        }
        return length;
    }

    /** Consumes a message or a repeating group. */
    private BlockLayout parseBlock() throws XMLStreamException {
        int[] blockLengths = new int[schemaVersion + 1];
        int[] dataCounts = new int[schemaVersion + 1];
        Map<String, Integer> offsets = new HashMap<>();
        List<EnumField> enums = new ArrayList<>();
        List<BlockLayout> groups = new ArrayList<>();
        while (nextChild()) {
            int sinceVersion = intAttribute("sinceVersion", 0);
            switch (xml.getLocalName()) {
                case "field" -> {
                    String type = attribute("type");
                    int offset = blockLengths[schemaVersion];
                    int length = lengthOf(type);
                    offsets.put(attribute("name"), offset);
                    long[] values = enumValues.get(type);
                    if (values != null) {
                        enums.add(new EnumField(offset, length, values));
                    }
                    addFromVersion(blockLengths, sinceVersion, length);
                    xml.nextTag();
                }
                case "group" -> {
                    if (sinceVersion != 0 || !attribute("dimensionType").equals("groupSizeEncoding")) {
                        throw unsupported("a group with sinceVersion or a custom dimensionType");
                    }
                    groups.add(parseBlock());
                }
                case "data" -> {
                    if (lengthOf(attribute("type")) != Integer.BYTES) {
                        throw unsupported("variable-length data without a 32-bit length");
                    }
                    addFromVersion(dataCounts, sinceVersion, 1);
                    xml.nextTag();
                }
                default -> throw unsupported("element " + xml.getLocalName());
            }
        }
        return new BlockLayout(
                blockLengths, offsets, enums.toArray(new EnumField[0]), groups.toArray(new BlockLayout[0]), dataCounts);
    }

    private static void addFromVersion(int[] byVersion, int sinceVersion, int amount) {
        for (int version = sinceVersion; version < byVersion.length; version++) {
            byVersion[version] += amount;
        }
    }

    /** Advances to the next child element; returns false at the end of the parent. */
    private boolean nextChild() throws XMLStreamException {
        if (xml.nextTag() == XMLStreamConstants.END_ELEMENT) {
            return false;
        }
        if (optionalAttribute("offset") != null
                || optionalAttribute("blockLength") != null
                || "constant".equals(optionalAttribute("presence"))) {
            throw unsupported("an explicit offset, an explicit block length or a constant");
        }
        return true;
    }

    private int lengthOf(String type) throws XMLStreamException {
        Integer declared = typeLengths.get(type);
        if (declared != null) {
            return declared;
        }
        return switch (type) {
            case "char", "int8", "uint8" -> Byte.BYTES;
            case "int16", "uint16" -> Short.BYTES;
            case "int32", "uint32", "float" -> Integer.BYTES;
            case "int64", "uint64", "double" -> Long.BYTES;
            default -> throw unsupported("undeclared type " + type);
        };
    }

    private String attribute(String name) throws XMLStreamException {
        String value = optionalAttribute(name);
        if (value == null) {
            throw unsupported("element " + xml.getLocalName() + " without attribute " + name);
        }
        return value;
    }

    private int intAttribute(String name, int defaultValue) {
        String value = optionalAttribute(name);
        return value == null ? defaultValue : Integer.parseInt(value);
    }

    private @Nullable String optionalAttribute(String name) {
        return xml.getAttributeValue(null, name);
    }

    private XMLStreamException unsupported(String construct) {
        return new XMLStreamException("frame validation does not support " + construct, xml.getLocation());
    }
}
