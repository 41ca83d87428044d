package io.grape.integrations;

import static io.grape.integrations.Manifests.CHART;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Installs the chart with Helm, in namespaces that enforce the Pod Security level "restricted". No container runs. */
class HelmChartTest {
    private static final String EVERYTHING = "ingress.enabled=true,ingress.host=db.example.org,ingress.className=nginx,"
            + "ingress.tlsSecret=public,serviceMonitor.enabled=true,serviceMonitor.labels.release=prometheus,"
            + "backup.enabled=true,backup.location=s3://bucket/grape,backup.roleArn=" + FakeAws.ROLE
            + ",backup.credentialsSecret=aws,backup.region=eu-west-1,storage.className=ssd,image.tag=20270104,"
            + "image.pullSecrets={registry},nodeSelector.disk=ssd,tolerations[0].operator=Exists,podAnnotations.a=b,"
            + "certificate.extraNames={10.0.0.9},env[0].name=GRAPE_THREADING,env[0].value=shared";

    @TempDir
    private static Path directory;

    private static ControlPlane kubernetes;

    @BeforeAll
    static void start() throws Exception {
        kubernetes = new ControlPlane(directory);
        kubernetes.start();
        kubernetes.create("/apis/apiextensions.k8s.io/v1/customresourcedefinitions", """
                apiVersion: apiextensions.k8s.io/v1
                kind: CustomResourceDefinition
                metadata: {name: servicemonitors.monitoring.coreos.com}
                spec:
                  group: monitoring.coreos.com
                  scope: Namespaced
                  names: {plural: servicemonitors, kind: ServiceMonitor}
                  versions:
                    - name: v1
                      served: true
                      storage: true
                      schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}
                """);
    }

    @AfterAll
    static void stop() {
        kubernetes.close();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "grape | defaults | 3 | zoneSource=auto",
                "search | 2027 | 5 | zoneSource=pod,storage.size=1.5Ti," + EVERYTHING,
                "1.release-with-the-longest-name-that-helm-will-accept | long | 4 | storage.size=20000000000,"
                        + EVERYTHING,
                "true | trial | 1 | initialMembers=1,antiAffinity=preferred,zoneSource=none,existingSecret=own,"
                        + "podSecurityContext.runAsUser=null,service.type=LoadBalancer,resources=null",
            })
    void everyVariantIsAdmitted(String release, String namespace, int replicas, String values) throws Exception {
        createRestrictedNamespace(namespace);
        String options = "--namespace " + namespace + " --set replicas=" + replicas + "," + values;
        assertThat(kubernetes.helm("install " + release + " " + CHART + " " + options))
                .doesNotContainIgnoringCase("warn");
        kubernetes.awaitState(() -> assertThat(items(namespace, "pods")).hasSize(replicas));

        Manifests rendered = Manifests.render(release, options);
        assertThat(rendered.nodePod().toString()).doesNotContain("admin", "ca.key", "backup.key");
        for (JsonNode job : rendered.all("Job")) {
            kubernetes.create(
                    "/api/v1/namespaces/" + namespace + "/pods",
                    "{metadata: {name: job}, spec: " + job.at("/spec/template/spec") + "}");
        }
        if (!rendered.all("CronJob").isEmpty()) {
            createPod(namespace, rendered.backupPod());
            assertThat(rendered.backupPod().toString()).doesNotContain("admin", "node.key");
        }
        for (JsonNode object : rendered.objects()) {
            // The objects exist, which the API server reports only after it has checked their fields.
            assertThatThrownBy(() -> create(namespace, object))
                    .hasMessageMatching("(?s).*already (exists|allocated).*");
        }
    }

    @Test
    void checksRejectAnUnknownFieldAndAnUnrestrictedPod() throws Exception {
        createRestrictedNamespace("control");
        ObjectNode misspelled =
                (ObjectNode) Manifests.render("grape", "-n control").nodePod();

        assertThatThrownBy(() -> createPod("control", misspelled.put("hostNetwrk", true)))
                .hasMessageContaining("unknown field");
        misspelled.remove(List.of("hostNetwrk", "serviceAccountName"));
        ObjectNode unrestricted = misspelled.put("hostNetwork", true);
        unrestricted
                .withArrayProperty("volumes")
                .addObject()
                .put("name", "data")
                .putObject("emptyDir");
        assertThatThrownBy(() -> createPod("control", unrestricted)).hasMessageContaining("violates PodSecurity");
    }

    @ParameterizedTest
    @CsvSource({
        "50Gi, 25088",
        "2Gi, 512",
        "1.5Ti, 785920",
        "4096Mi, 1536",
        "100G, 47171",
        "2T, 953162",
        "5e9, 1872",
        "53687091200, 25088",
        "'50Gi,storage.quota=40Gi', 40960"
    })
    void quotaFollowsFromTheVolume(String size, String quotaMib) throws Exception {
        assertThat(Manifests.render("grape", "--set storage.size=" + size)
                        .nodePod()
                        .toString())
                .contains("\"GRAPE_LIMITS_NODE_BUDGET_MIB\",\"value\":\"" + quotaMib + "\"");
    }

    @Test
    void digestReplacesTheTag() throws Exception {
        String image = "registry:5000/grape@sha256:" + "0".repeat(64);

        JsonNode pod =
                Manifests.render("grape", "--set image.repository=" + image).nodePod();

        assertThat(pod.at("/containers/0/image").asString()).isEqualTo(image);
    }

    @Test
    void releasesOfTheSameNameAreScrapedAsDifferentJobs() throws Exception {
        JsonNode monitor = Manifests.render("grape", "--namespace shop --set serviceMonitor.enabled=true")
                .all("ServiceMonitor")
                .getFirst();

        assertThat(monitor.at("/spec/endpoints/0/relabelings/0/replacement").asString())
                .isEqualTo("shop/grape");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            storage.size=50GB | use a number with Mi, Gi
            storage.size=50 | at least 2Gi
            storage.quota=50Gi | must be 256Mi to 50176Mi
            replicas=2 | initialMembers=1
            replicas=0 | replicas
            replicaCount=4 | replicaCount
            sharedMemory=64Mi | at least 256Mi
            ingress.enabled=true | needs ingress.host
            backup.enabled=true | needs backup.location
            backup.location=/backup | s3://
            env[0].name=GRAPE_NODE_ID | the chart sets itself
            """)
    void invalidValuesAreExplained(String values, String message) {
        assertThatThrownBy(() -> Manifests.render("grape", "--set " + values)).hasMessageContaining(message);
    }

    @Test
    void scalingKeepsThePodsAndTheKeysAndRenewsTheCertificate() throws Exception {
        createRestrictedNamespace("scale");
        String release = " db " + CHART + " --namespace scale";
        String secrets = "/api/v1/namespaces/scale/secrets/db-grape-";
        String statefulSet = "/apis/apps/v1/namespaces/scale/statefulsets/db-grape";
        kubernetes.helm("install" + release);
        kubernetes.runSecretsJob("scale");
        JsonNode template = kubernetes.get(statefulSet).at("/spec/template");
        JsonNode admin = kubernetes.get(secrets + "admin").get("data");
        kubernetes.request(
                secrets + "secrets",
                "-XPATCH",
                "-HContent-Type: application/merge-patch+json",
                "-d{\"stringData\": {\"keys.yaml\": \"edited\"}}");
        JsonNode before = kubernetes.get(secrets + "secrets").get("data");

        kubernetes.helm("upgrade" + release + " --reuse-values --set replicas=4");
        kubernetes.runSecretsJob("scale");

        kubernetes.awaitState(() -> assertThat(items("scale", "pods")).hasSize(4));
        assertThat(kubernetes.get(statefulSet).at("/spec/template")).isEqualTo(template);
        assertThat(kubernetes.get(secrets + "admin").get("data")).isEqualTo(admin);
        JsonNode after = kubernetes.get(secrets + "secrets").get("data");
        assertThat(before.propertyNames())
                .filteredOn(name -> !before.get(name).equals(after.get(name)))
                .containsExactlyInAnyOrder("node.pem", "node.key");
        assertThatThrownBy(() -> kubernetes.helm("upgrade" + release + " --set initialMembers=1"))
                .hasMessageContaining("was founded with 3");
        assertThatThrownBy(() -> kubernetes.helm("upgrade" + release + " --set storage.size=60Gi"))
                .hasMessageContaining("enlarge the volume claims");

        kubernetes.helm("rollback db 1 --namespace scale");
        kubernetes.runSecretsJob("scale");
        assertThat(kubernetes.get(secrets + "secrets").at("/data/keys.yaml")).isEqualTo(before.get("keys.yaml"));
        assertThat(kubernetes.helm("get all db --namespace scale"))
                .doesNotContain(
                        "kind: Secret\n",
                        admin.get("admin.key").asString(),
                        admin.get("ca.key").asString());

        kubernetes.helm("uninstall db --namespace scale");
        assertThat(kubernetes.get(secrets + "admin").get("data")).isEqualTo(admin);
        assertThat(items("scale", "persistentvolumeclaims")).hasSize(4);
    }

    @Test
    void initContainerReadsTheZoneOfItsMachine(@TempDir Path pod) throws Exception {
        createRestrictedNamespace("zones");
        String options = "--namespace zones --set zoneSource=node";
        kubernetes.helm("install grape " + CHART + " " + options);
        kubernetes.create("/api/v1/nodes", "metadata: {name: a, labels: {topology.kubernetes.io/zone: eu-1a, z: z}}");
        kubernetes.create("/api/v1/nodes", "metadata: {name: b}");
        JsonNode token = kubernetes.create("/api/v1/namespaces/zones/serviceaccounts/grape/token", "spec: {}");
        Files.writeString(pod.resolve("token"), token.at("/status/token").asString());
        Files.copy(directory.resolve("ca.pem"), pod.resolve("ca.crt"));
        String script = Manifests.render("grape", options)
                .nodePod()
                .at("/initContainers/0/args/0")
                .asString()
                .replace("/tmp/zone", pod + "/zone")
                .replace("/var/run/kubernetes", pod.toString())
                .replace("https://kubernetes.default.svc", kubernetes.url());

        Programs.run(Map.of("MACHINE", "a"), "sh", "-ec", script);
        assertThat(pod.resolve("zone")).hasContent("eu-1a");
        Programs.run(Map.of("MACHINE", "b"), "sh", "-ec", script);
        assertThat(pod.resolve("zone")).isEmptyFile();
        assertThatThrownBy(() -> Programs.run(Map.of("MACHINE", "c"), "sh", "-ec", script))
                .hasMessageContaining("404");
    }

    @Test
    void chartRejectsAForeignStatefulSetAndSmallerVolumes() throws Exception {
        JsonNode foreign =
                Manifests.render("grape", "-n default").all("StatefulSet").getFirst();
        ((ObjectNode) foreign.get("metadata")).remove("annotations");
        create("default", foreign);
        kubernetes.awaitState(
                () -> assertThat(items("default", "persistentvolumeclaims")).isNotEmpty());
        String install = "install grape " + CHART;
        assertThatThrownBy(() -> kubernetes.helm(install)).hasMessageContaining("was not created by this chart");

        String statefulSets = "/apis/apps/v1/namespaces/default/statefulsets";
        kubernetes.request(statefulSets + "/grape?propagationPolicy=Orphan", "-XDELETE");
        kubernetes.awaitState(
                () -> assertThat(kubernetes.get(statefulSets).get("items")).isEmpty());
        assertThatThrownBy(() -> kubernetes.helm(install + " --set storage.size=1Ti"))
                .hasMessageContaining("has only 50Gi");
    }

    private static void createRestrictedNamespace(String name) throws Exception {
        kubernetes.create("/api/v1/namespaces", """
                metadata:
                  name: "%s"
                  labels: {pod-security.kubernetes.io/enforce: restricted, pod-security.kubernetes.io/warn: restricted}
                """.formatted(name));
        kubernetes.awaitState(() -> assertThat(items(name, "serviceaccounts")).isNotEmpty());
    }

    private static JsonNode items(String namespace, String resource) throws Exception {
        return kubernetes
                .get("/api/v1/namespaces/" + namespace + "/" + resource)
                .get("items");
    }

    private static void createPod(String namespace, JsonNode spec) throws Exception {
        kubernetes.create("/api/v1/namespaces/" + namespace + "/pods", "{metadata: {name: pod}, spec: " + spec + "}");
    }

    private static void create(String namespace, JsonNode object) throws Exception {
        String version = object.get("apiVersion").asString();
        String kind = object.get("kind").asString();
        String scope =
                List.of("ClusterRole", "ClusterRoleBinding").contains(kind) ? "/" : "/namespaces/" + namespace + "/";
        String resource = kind.toLowerCase(Locale.ROOT) + (kind.endsWith("s") ? "es" : "s");
        kubernetes.create((version.equals("v1") ? "/api/" : "/apis/") + version + scope + resource, object.toString());
    }
}
