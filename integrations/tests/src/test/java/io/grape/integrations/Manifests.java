package io.grape.integrations;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.StreamSupport;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Kubernetes objects, as a file or the Helm chart defines them. */
record Manifests(List<JsonNode> objects) {
    static final String CHART = "../../deploy/helm/grape";

    /** Runs {@code helm template} with options that are separated by spaces. */
    static Manifests render(String release, String options) throws Exception {
        return parse(Programs.run(Map.of(), ("helm template " + release + " " + CHART + " " + options).split(" ", -1)));
    }

    private static Manifests parse(String yaml) {
        Iterable<Object> documents = new Load(LoadSettings.builder().build()).loadAllFromString(yaml);
        return new Manifests(StreamSupport.stream(documents.spliterator(), false)
                .filter(Objects::nonNull)
                .map(JsonMapper.shared()::<JsonNode>valueToTree)
                .toList());
    }

    List<JsonNode> all(String kind) {
        return objects.stream()
                .filter(object -> object.get("kind").asString().equals(kind))
                .toList();
    }

    /** Returns the specification of the nodes' pods. */
    JsonNode nodePod() {
        return all("StatefulSet").getFirst().at("/spec/template/spec");
    }

    JsonNode backupPod() {
        return all("CronJob").getFirst().at("/spec/jobTemplate/spec/template/spec");
    }

    static String decode(JsonNode secretEntry) {
        return new String(Base64.getDecoder().decode(secretEntry.asString()), StandardCharsets.UTF_8);
    }
}
