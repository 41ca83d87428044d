package io.grape.codecs.schema;

import java.io.InputStream;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import javax.xml.parsers.DocumentBuilderFactory;
import org.w3c.dom.Document;
import org.w3c.dom.Element;
import org.w3c.dom.Node;

/**
 * The SBE schema as plain records, in declaration order.
 *
 * @param id schema id
 * @param version schema version
 * @param messages all messages
 * @param enums enums by name
 * @param composites composite types by name
 */
public record Schema(
        int id, int version, List<Message> messages, Map<String, EnumType> enums, Map<String, Composite> composites) {

    /** A message or a repeating group. For a group, {@code id} is a field id. */
    public record Message(
            String name, int id, String description, List<Field> fields, List<Message> groups, List<Field> data) {}

    /** A fixed-length or variable-length field. {@code sinceVersion} defaults to 1. */
    public record Field(String name, int id, String type, int sinceVersion, String description) {}

    /** An enum type and its values. */
    public record EnumType(String name, String encodingType, String description, List<EnumValue> values) {}

    /** One value of an enum. */
    public record EnumValue(String name, int value, String description) {}

    /** A composite and its members in order. */
    public record Composite(String name, String description, List<Field> members) {}

    /** Loads the schema from the class path. */
    public static Schema load() {
        try (InputStream in = Schema.class.getResourceAsStream("/io/grape/codecs/grape-codecs.xml")) {
            DocumentBuilderFactory factory = DocumentBuilderFactory.newInstance();
            factory.setNamespaceAware(true);
            Document document = factory.newDocumentBuilder().parse(in);
            return of(document.getDocumentElement());
        } catch (Exception e) {
            throw new IllegalStateException("cannot read the schema", e);
        }
    }

    /** Returns the encoded length of a type in bytes. */
    public int lengthOf(String type) {
        if (enums.containsKey(type)) {
            return lengthOf(enums.get(type).encodingType());
        }
        if (composites.containsKey(type)) {
            return composites.get(type).members().stream()
                    .mapToInt(member -> lengthOf(member.type()))
                    .sum();
        }
        return switch (type) {
            case "uint8", "int8" -> 1;
            case "uint16", "int16" -> 2;
            case "uint32", "int32", "float" -> 4;
            case "uint64", "int64", "double" -> 8;
            default -> throw new IllegalArgumentException("unknown type " + type);
        };
    }

    /** Returns the fixed block length of a message or group element in bytes. */
    public int blockLength(Message block) {
        return block.fields().stream().mapToInt(field -> lengthOf(field.type())).sum();
    }

    /** Returns the fixed block length in the given schema version. */
    public int blockLength(Message block, int atVersion) {
        return block.fields().stream()
                .filter(field -> field.sinceVersion() <= atVersion)
                .mapToInt(field -> lengthOf(field.type()))
                .sum();
    }

    private static Schema of(Element root) {
        Map<String, EnumType> enums = new LinkedHashMap<>();
        Map<String, Composite> composites = new LinkedHashMap<>();
        List<Message> messages = new ArrayList<>();
        for (Element element : children(root)) {
            if (element.getLocalName().equals("message")) {
                messages.add(message(element));
            }
            for (Element type : children(element)) {
                switch (type.getLocalName()) {
                    case "enum" -> enums.put(name(type), enumType(type));
                    case "composite" -> composites.put(name(type), composite(type));
                    default -> {
                        // Message fields are parsed by message().
                    }
                }
            }
        }
        return new Schema(intAttribute(root, "id"), intAttribute(root, "version"), messages, enums, composites);
    }

    private static Message message(Element element) {
        List<Field> fields = new ArrayList<>();
        List<Message> groups = new ArrayList<>();
        List<Field> data = new ArrayList<>();
        for (Element child : children(element)) {
            switch (child.getLocalName()) {
                case "field" -> fields.add(field(child, "type"));
                case "group" -> groups.add(message(child));
                case "data" -> data.add(field(child, "type"));
                default -> throw new IllegalStateException("unknown element " + child.getLocalName());
            }
        }
        return new Message(name(element), intAttribute(element, "id"), description(element), fields, groups, data);
    }

    private static EnumType enumType(Element element) {
        List<EnumValue> values = new ArrayList<>();
        for (Element value : children(element)) {
            values.add(new EnumValue(
                    name(value), Integer.parseInt(value.getTextContent().strip()), description(value)));
        }
        return new EnumType(name(element), element.getAttribute("encodingType"), description(element), values);
    }

    private static Composite composite(Element element) {
        List<Field> members = new ArrayList<>();
        for (Element member : children(element)) {
            members.add(field(member, member.getLocalName().equals("ref") ? "type" : "primitiveType"));
        }
        return new Composite(name(element), description(element), members);
    }

    private static Field field(Element element, String typeAttribute) {
        int id = element.hasAttribute("id") ? intAttribute(element, "id") : 0;
        int since = element.hasAttribute("sinceVersion") ? intAttribute(element, "sinceVersion") : 1;
        return new Field(name(element), id, element.getAttribute(typeAttribute), since, description(element));
    }

    private static List<Element> children(Element parent) {
        List<Element> children = new ArrayList<>();
        for (Node node = parent.getFirstChild(); node != null; node = node.getNextSibling()) {
            if (node instanceof Element element) {
                children.add(element);
            }
        }
        return children;
    }

    private static String name(Element element) {
        return element.getAttribute("name");
    }

    private static String description(Element element) {
        return element.getAttribute("description");
    }

    private static int intAttribute(Element element, String attribute) {
        return Integer.parseInt(element.getAttribute(attribute));
    }
}
