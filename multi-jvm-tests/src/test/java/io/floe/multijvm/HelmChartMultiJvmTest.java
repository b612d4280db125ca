package io.floe.multijvm;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.floe.api.tls.TlsFiles;
import io.floe.api.tls.TlsMaterial;
import io.floe.cli.process.Launcher;
import io.floe.cli.process.NodeProcess;
import io.floe.multijvm.cluster.TestCluster;
import io.floe.multijvm.net.Network;
import io.floe.multijvm.net.Networks;
import io.floe.multijvm.net.RunRegistry;
import io.floe.security.setup.CertificateAuthority;
import io.floe.security.setup.ClusterSecrets;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The Helm chart: what it renders, and that real nodes accept it and form a cluster from it.
@Tag("full")
final class HelmChartMultiJvmTest {
  private static final String DOMAIN = ".floe-headless.logs.svc.cluster.local";
  private static final String EXTERNAL = "floe.gateway.listeners.external.";

  private static final String LOAD_BALANCERS =
      """
      external:
        enabled: true
        type: LoadBalancer
        host: "kafka-{ordinal}.example.test"
        annotations: {dns: "kafka-{ordinal}.example.test"}
        sourceRanges: [192.0.2.0/24]
      replication: {keySecret: floe-key}
      http: {allowedHosts: [console.example.test]}
      javaOptions: -Xmx1g -XX:TieredStopAtLevel=1 -XX:+UseSerialGC
      """;

  @TempDir Path dir;

  @BeforeAll
  static void requireHelm() throws InterruptedException {
    boolean hasHelm = HelmChart.hasHelm();
    if (!hasHelm) {
      System.out.println(
          "SKIPPED the Helm chart: install helm, or micromamba to have it installed");
    }
    assumeTrue(hasHelm, "helm is not installed");
  }

  @Test
  void rendersASetThatCanFoundAClusterAndRunsWithoutPrivileges() throws Exception {
    HelmChart chart = HelmChart.render("");
    assertThat(chart.names())
        .containsExactlyInAnyOrder(
            "StatefulSet/floe",
            "ConfigMap/floe",
            "Service/floe",
            "Service/floe-headless",
            "Service/floe-ready",
            "Service/floe-pods",
            "Pod/floe-test",
            "PodDisruptionBudget/floe",
            "NetworkPolicy/floe");
    assertFields(
        chart.get("StatefulSet/floe").path("spec"),
        "/serviceName=floe-headless",
        "/podManagementPolicy=Parallel",
        "/template/spec/securityContext/runAsNonRoot=true",
        "/template/spec/securityContext/seccompProfile/type=RuntimeDefault",
        "/template/spec/topologySpreadConstraints/0/topologyKey=topology.kubernetes.io/zone");
    assertFields(
        chart.container(), "/args/0=start", "/securityContext/readOnlyRootFilesystem=true");
    assertThat(Stream.of("startupProbe", "livenessProbe", "readinessProbe").map(chart::probe))
        .containsExactly(":9640/livez", ":9640/livez", ":9640/readyz");
    assertFields(chart.volume("shm"), "/emptyDir/medium=Memory", "/emptyDir/sizeLimit=456Mi");
    assertFields(
        chart.get("Service/floe-headless"),
        "/spec/clusterIP=None",
        "/spec/publishNotReadyAddresses=true");
    assertFields(chart.get("PodDisruptionBudget/floe"), "/spec/maxUnavailable=1");
    JsonNode labels = chart.podTemplate().at("/metadata/labels");
    assertThat(
            List.of(
                chart.get("StatefulSet/floe").at("/spec/selector/matchLabels"),
                chart.get("Service/floe").at("/spec/selector"),
                chart.get("Service/floe-headless").at("/spec/selector"),
                chart.get("PodDisruptionBudget/floe").at("/spec/selector/matchLabels"),
                chart.get("NetworkPolicy/floe").at("/spec/podSelector/matchLabels")))
        .containsOnly(labels);

    String version = Commands.floe("", "--version").ok().lines().getFirst().split(" ", -1)[1];
    assertFields(chart.container(), "/image=floe:" + version);
    for (int ordinal = 0; ordinal < 3; ordinal++) {
      assertThat(settings(chart, ordinal))
          .containsEntry("floe.node.id", String.valueOf(ordinal + 1))
          .containsEntry("floe.node.rack", "zone-" + ordinal)
          .containsEntry("floe.cluster.advertised-host", "floe-" + ordinal + DOMAIN)
          .containsEntry(
              "floe.cluster.seeds",
              "floe-0%1$s:25520,floe-1%1$s:25520,floe-2%1$s:25520".formatted(DOMAIN));
    }
  }

  @Test
  void aSettingRestartsThePodsAndScalingDoesNot() throws Exception {
    HelmChart three = HelmChart.render("");
    HelmChart five = HelmChart.render("replicas: 5");
    assertThat(five.podTemplate()).isEqualTo(three.podTemplate());
    assertThat(five.get("ConfigMap/floe")).isEqualTo(three.get("ConfigMap/floe"));

    HelmChart large =
        HelmChart.render(
            """
            replicas: 12
            seccomp: {localhostProfile: floe.json}
            networkPolicy: {clients: []}
            config: |
              floe.metadata.voters = 5
              floe.gateway { idle-timeout = "1 h" }
            """);
    String checksum = "/metadata/annotations/checksum~1config";
    assertThat(large.podTemplate().at(checksum).asText())
        .hasSize(64)
        .isNotEqualTo(three.podTemplate().at(checksum).asText());
    assertFields(large.volume("shm"), "/emptyDir/sizeLimit=676Mi");
    assertFields(
        large.podTemplate().at("/spec/securityContext/seccompProfile"),
        "/type=Localhost",
        "/localhostProfile=floe.json");
    // A rule with an empty list of clients would admit everyone.
    JsonNode rules = large.get("NetworkPolicy/floe").at("/spec/ingress");
    assertThat(rules.valueStream().map(rule -> rule.at("/from/0/podSelector/matchLabels")))
        .containsExactly(
            large.podTemplate().at("/metadata/labels"),
            large.get("Pod/floe-test").at("/metadata/labels"));
    assertThat(settings(large, 11))
        .containsEntry("floe.node.id", "12")
        .containsEntry("floe.metadata.voters", "5")
        .containsEntry("floe.gateway.idle-timeout", "1 h");
  }

  @Test
  void eachPodAdvertisesItsOwnOutsideService() throws Exception {
    HelmChart nodePorts = HelmChart.render("external: {enabled: true}");
    assertFields(
        nodePorts.get("Service/floe-2-external"),
        "/spec/ports/0/nodePort=30092",
        "/spec/selector/statefulset.kubernetes.io~1pod-name=floe-2");
    assertThat(settings(nodePorts, 2))
        .containsEntry("floe.gateway.silent-node-action", "refresh")
        .containsEntry(EXTERNAL + "silent-node-action", "refresh")
        .containsEntry(EXTERNAL + "advertised-host", "192.0.2.3")
        .containsEntry(EXTERNAL + "advertised-port", "30092");

    HelmChart balancers = HelmChart.render(LOAD_BALANCERS);
    assertFields(
        balancers.get("Service/floe-1-external"),
        "/metadata/annotations/dns=kafka-1.example.test",
        "/spec/loadBalancerSourceRanges/0=192.0.2.0/24");
    assertFields(
        balancers.get("NetworkPolicy/floe").at("/spec/ingress/2"),
        "/ports/0/port=9094",
        "/from/0/ipBlock/cidr=192.0.2.0/24");
    assertThat(settings(balancers, 1))
        .containsEntry(EXTERNAL + "advertised-host", "kafka-1.example.test")
        .containsEntry("floe.replication.authentication", "aes-gcm");
  }

  @Test
  void prometheusFindsEveryPodAndReachesOnlyTheHttpPort() throws Exception {
    HelmChart chart =
        HelmChart.render(
            """
            podMonitor: {enabled: true, labels: {release: monitoring}}
            networkPolicy:
              httpClients: [{namespaceSelector: {matchLabels: {team: monitoring}}}]
            """);
    JsonNode monitor = chart.get("PodMonitor/floe");
    JsonNode labels = chart.podTemplate().at("/metadata/labels");
    assertThat(monitor.at("/spec/selector/matchLabels")).isEqualTo(labels);
    assertThat(labels.path(monitor.at("/spec/jobLabel").asText()).asText()).isEqualTo("floe");
    assertFields(
        monitor, "/metadata/labels/release=monitoring", "/spec/podMetricsEndpoints/0/port=http");
    JsonNode rule = chart.get("NetworkPolicy/floe").at("/spec/ingress/2");
    assertFields(rule, "/from/0/namespaceSelector/matchLabels/team=monitoring");
    assertThat(rule.path("ports")).hasToString("[{\"port\":9640}]");
  }

  @Test
  void givesNodesTheObjectStoreAndItsCredentials() throws Exception {
    // `floe config check` would contact the store, so the test reads the file.
    HelmChart chart =
        HelmChart.render(
            "tiering: {url: 's3://logs/floe', region: eu-west-1, credentialsSecret: keys,"
                + " transit: {linger: 100ms, putTimeout: 2s, bufferBytes: 256MiB}}");
    assertThat(chart.get("ConfigMap/floe").at("/data/floe.conf").asText().lines())
        .contains(
            "floe.tiering.transit.linger = \"100ms\"",
            "floe.tiering.transit.put-timeout = \"2s\"",
            "floe.tiering.transit.buffer-bytes = \"256MiB\"",
            "floe.tiering.url = \"s3://logs/floe\"",
            "floe.tiering.s3.region = \"eu-west-1\"",
            "floe.tiering.s3.credentials-file = \"/etc/floe-s3/credentials\"");
    assertFields(chart.volume("s3"), "/secret/secretName=keys");
    assertThat(chart.container().path("volumeMounts").findValuesAsText("mountPath"))
        .contains("/etc/floe-s3");

    HelmChart searching = HelmChart.render("tiering: {url: 's3://logs', region: eu-west-1}");
    assertThat(searching.get("ConfigMap/floe").at("/data/floe.conf").asText())
        .contains("floe.tiering.s3.credentials = aws-default");
    assertThat(HelmChart.helm("tiering: {url: 's3://logs'}", "template", "floe").err())
        .contains("tiering.url needs tiering.region");
  }

  @Test
  void givesNodesTheStoreAndTheCatalogsOfTables() throws Exception {
    HelmChart chart =
        HelmChart.render(
            "tables: {url: 's3://lake/t', region: r, endpoint: 'http://s3', pathStyle: true,"
                + " credentialsSecret: keys, profilesSecret: p, threads: 2}");
    assertThat(chart.get("ConfigMap/floe").at("/data/floe.conf").asText().lines())
        .contains(
            "floe.tables.url = \"s3://lake/t\"",
            "floe.tables.threads = 2",
            "floe.tables.s3.region = \"r\"",
            "floe.tables.s3.endpoint = \"http://s3\"",
            "floe.tables.s3.path-style = true",
            "floe.tables.s3.credentials-file = \"/etc/floe-tables-s3/credentials\"",
            "floe.tables.profiles-dir = \"/etc/floe-catalogs\"");
    assertFields(chart.volume("tables-s3"), "/secret/secretName=keys");
    assertFields(chart.volume("catalogs"), "/secret/secretName=p");
    assertThat(chart.container().path("volumeMounts").findValuesAsText("mountPath"))
        .contains("/etc/floe-tables-s3", "/etc/floe-catalogs");

    // Null is what `--reuse-values` makes of an older release's values.
    HelmChart least = HelmChart.render("tables: {url: 's3://lake', region: r, threads: null}");
    assertThat(least.get("ConfigMap/floe").at("/data/floe.conf").asText())
        .contains("floe.tables.s3.credentials = aws-default", "floe.tables.threads = 1");
    assertThat(HelmChart.render("tables: null").podTemplate())
        .isEqualTo(HelmChart.render("").podTemplate());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {url: "s3://lake"}               | tables.url needs tables.region
          {url: "file:///lake", region: r} | match pattern
          {profilesSecret: p}              | need tables.url
          {threads: 0}                     | threads
          """)
  void refusesWrongValuesOfTables(String values, String message) throws Exception {
    assertThat(HelmChart.helm("tables: " + values, "template", "floe").err()).contains(message);
  }

  @Test
  void runsThePodsWithACreatedOrAnExistingServiceAccount() throws Exception {
    HelmChart created =
        HelmChart.render(
            "serviceAccount: {create: true, annotations: {eks.amazonaws.com/role-arn: 'arn:role'}}");
    assertFields(
        created.get("ServiceAccount/floe"),
        "/metadata/namespace=logs",
        "/metadata/annotations/eks.amazonaws.com~1role-arn=arn:role");
    assertFields(created.podTemplate(), "/spec/serviceAccountName=floe");
    assertThat(HelmChart.render("serviceAccount: {create: true, name: own}").names())
        .contains("ServiceAccount/own");

    HelmChart existing = HelmChart.render("serviceAccount: {name: own}");
    assertThat(existing.names()).noneMatch(name -> name.startsWith("ServiceAccount"));
    assertFields(existing.podTemplate(), "/spec/serviceAccountName=own");

    // What `--reuse-values` makes of an older release's values.
    JsonNode earlier = HelmChart.render("serviceAccount: null").podTemplate();
    assertThat(earlier).isEqualTo(HelmChart.render("").podTemplate());
    assertThat(earlier.path("spec").has("serviceAccountName")).isFalse();
    assertThat(HelmChart.helm("serviceAccount: {annotations: {a: b}}", "template", "floe").err())
        .contains("serviceAccount.annotations needs serviceAccount.create=true");
  }

  @Test
  void refusesValuesThatCannotWork() throws Exception {
    Map<String, String> refusals =
        Map.of(
            "{restore: {enabled: true}, tiering: {url: 's3://logs', region: r}}",
            "restore.enabled needs replicas=0",
            "restore: {args: [--accept-loss]}",
            "restore.args needs restore.enabled=true",
            "replicas: 2",
            "seeds is 3, more than replicas (2)",
            "{security: {secret: s}, replication: {keySecret: k}}",
            "cannot be combined with security.secret",
            "{security: {secret: s}, podMonitor: {enabled: true}}",
            "podMonitor.credentialsSecret and security.secret need each other",
            "{security: {secret: s}, external: {enabled: true}}",
            "external.host is required",
            "security: {tlsSecret: t}",
            "security.tlsSecret needs security.secret",
            "replica: 5",
            "replica",
            "external: {enabled: true, type: LoadBalancer}",
            "external.host needs {ordinal}",
            "{external: {enabled: true, sourceRanges: [192.0.2.0/24]}, networkPolicy: {enabled: false}}",
            "needs networkPolicy.enabled");
    for (Map.Entry<String, String> refusal : refusals.entrySet()) {
      Commands.Result result = HelmChart.helm(refusal.getKey(), "template", "floe");
      assertThat(result.exitCode()).as(refusal.getKey()).isNotZero();
      assertThat(result.err()).contains(refusal.getValue());
    }
  }

  @Test
  void givesANodeSeveralVolumesAndTheProfilesOfMirrors() throws Exception {
    HelmChart chart = HelmChart.render("{persistence: {volumes: 3}, mirror: {profilesSecret: p}}");
    assertThat(
            chart.get("StatefulSet/floe").at("/spec/volumeClaimTemplates").findValuesAsText("name"))
        .containsExactly("data", "data2", "data3");
    assertFields(chart.volume("mirror"), "/secret/secretName=p");
    Map<String, String> settings = settings(chart, 0);
    assertThat(settings.get("floe.store.dirs")).matches(".*/floe,.*/floe2,.*/floe3");
    assertThat(settings.get("floe.mirror.profiles-dir")).endsWith("/etc/floe-mirror");
  }

  @ParameterizedTest
  @CsvSource({"0.4.0-SNAPSHOT, unset", "0.5.0, refresh", "0.10.0, refresh"})
  void givesAnEarlierImageNoSettingThatItWouldRefuse(String release, String action)
      throws Exception {
    Path image = Files.createTempDirectory(dir, "image");
    Files.writeString(
        image.resolve("floe"),
        """
        #!/bin/sh
        if [ "$1" = --version ]; then echo 'floe %s'; else echo "${SILENT_NODE_ACTION:-unset}"; fi
        """
            .formatted(release));
    assertThat(image.resolve("floe").toFile().setExecutable(true)).isTrue();
    HelmChart.Pod pod =
        HelmChart.render("{image: {tag: prod-17}}").pod(0, Files.createTempDirectory(dir, "pod"));
    pod.environment().put("PATH", image + ":" + System.getenv("PATH"));

    assertThat(Commands.run("", pod.with("start")).ok().lines()).containsExactly(action);
  }

  @Test
  void givesTheJournalItsOwnVolume() throws Exception {
    HelmChart chart = HelmChart.render("persistence: {storageClass: gp3, journal: {size: 4Gi}}");
    assertFields(
        chart.get("StatefulSet/floe").at("/spec/volumeClaimTemplates"),
        "/0/spec/resources/requests/storage=100Gi",
        "/1/metadata/name=journal",
        "/1/spec/resources/requests/storage=4Gi",
        "/1/spec/storageClassName=gp3");
    assertFields(chart.container(), "/volumeMounts/1/mountPath=/var/lib/floe-journal");
    assertThat(settings(chart, 0).get("floe.store.journal-dir")).endsWith("/var/lib/floe-journal");
    assertThat(HelmChart.helm("persistence: {journal: {storageClass: a}}", "template", "f").err())
        .contains("needs persistence.journal.size");
  }

  /// Only pods of earlier charts, which have no preStop hook, need this check.
  ///
  /// `updateStrategy: null` is what `--reuse-values` makes of an older release's values.
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ready ready ready | '' | type: RollingUpdate
          ready ready ready | updateStrategy: null | type: RollingUpdate
          unready ready ready | '' | would stop floe-1 while floe-0 is not ready
          unready ready ready | updateStrategy: null | would stop floe-1 while floe-0 is not ready
          ready pending ready | '' | would stop floe-2 while floe-1 is not ready
          ready absent ready | '' | would stop floe-2 while floe-1 is not ready
          ready terminating ready | '' | would stop floe-2 while floe-1 is not ready
          unready ready ready | updateStrategy: OnDelete | type: OnDelete
          ready ready unready | '' | type: RollingUpdate
          unready unready unready | '' | type: RollingUpdate
          absent absent absent | '' | type: RollingUpdate
          unready hooked hooked | '' | type: RollingUpdate
          ready ready ready | replicas: 5 | type: RollingUpdate
          ready ready ready unready ready | '' | type: RollingUpdate
          """)
  void refusesOnlyAnUpgradeThatWouldStopAPodWhileAnotherIsDown(
      String pods, String values, String expected) throws Exception {
    try (FakeKubernetesApi api = new FakeKubernetesApi(pods.split(" ", -1))) {
      Commands.Result result = upgrade(api, values);

      assertThat(result.exitCode() == 0 ? result.out() : result.err()).contains(expected);
    }
  }

  /// An installation of 0.3.0 lacks the Service `floe-ready`. A wait of 0 means no hook.
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ''              | ''                                   | 900   | 870
          floe floe-ready | ''                                   | 900   | 870
          floe floe-ready | terminationGracePeriodSeconds: 86400 | 86400 | 86370
          floe floe-ready | terminationGracePeriodSeconds: 30    | 30    | 0
          floe            | ''                                   | 30    | 0
          floe            | terminationGracePeriodSeconds: 900   | 900   | 870
          """)
  void podsWaitWithinTheirGracePeriodUnlessTheInstallationNeverDid(
      String services, String values, int gracePeriod, int wait) throws Exception {
    try (FakeKubernetesApi api = new FakeKubernetesApi()) {
      Stream.of(services.split(" ", -1)).forEach(api::addService);
      HelmChart chart = HelmChart.of(upgrade(api, values));

      assertFields(chart.podTemplate(), "/spec/terminationGracePeriodSeconds=" + gracePeriod);
      assertFields(
          chart.container(), "/lifecycle/preStop/exec/command/6=" + (wait > 0 ? wait : ""));
      assertFields(chart.get("StatefulSet/floe"), "/spec/minReadySeconds=" + (wait > 0 ? 20 : ""));
      assertThat(chart.container().has("lifecycle")).isEqualTo(wait > 0);
      assertThat(chart.names().contains("Service/floe-ready")).isEqualTo(wait > 0);
    }
  }

  /// The first two columns are the installation's claims, with the size as Kubernetes spells it.
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          1 | 100Gi          | {volumes: null}      | kind: StatefulSet
          1 | 1Ti            | {size: 1024Gi}       | kind: StatefulSet
          1 | 1500G          | {size: 1.5T}         | kind: StatefulSet
          1 | 1181116006400m | {size: 1.1Gi}        | kind: StatefulSet
          1 | 100Gi          | {storageClass: fast} | kind: StatefulSet
          1 | 100Gi          | {size: 1Ti}          | cannot grow the volumes from 100Gi to 1Ti
          1 | 100Gi          | {size: 100G}         | cannot shrink: set it to 100Gi
          1 | 100Gi          | {volumes: 2}         | cannot add a volume
          2 | 100Gi          | {size: 200Gi}        | cannot remove a volume: set it to 2
          1 | 100Gi          | {storageClass: slow} | cannot change the class
          1 | 100Gi          | {journal: null}      | kind: StatefulSet
          1 | 100Gi          | {journal: {size: 4Gi}} | cannot add a volume
          """)
  void refusesAChangeOfTheClaimsBeforeKubernetesDoes(
      int claims, String size, String persistence, String expected) throws Exception {
    try (FakeKubernetesApi api = new FakeKubernetesApi()) {
      api.addStatefulSet(claims, size);
      Commands.Result result = upgrade(api, "persistence: " + persistence);

      assertThat(result.exitCode() == 0 ? result.out() : result.err()).contains(expected);
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      textBlock =
          """
          {journal: {size: 4096Mi}}                  ; kind: StatefulSet
          {volumes: 1}                               ; cannot remove a volume: set it to 4Gi
          {journal: {size: 8Gi}}                     ; cannot change the journal's volume
          {journal: {size: 4Gi, storageClass: slow}} ; cannot change the journal's volume
          {size: 1Ti, journal: {size: 4Gi}}          ; -o name | grep /data | xargs
          """)
  void refusesAChangeOfTheJournalsClaim(String persistence, String expected) throws Exception {
    try (FakeKubernetesApi api = new FakeKubernetesApi()) {
      api.addStatefulSetWithJournal("100Gi", "4Gi");
      Commands.Result result = upgrade(api, "persistence: " + persistence);

      assertThat(result.exitCode() == 0 ? result.out() : result.err()).contains(expected);
    }
  }

  private Commands.Result upgrade(FakeKubernetesApi api, String values) throws Exception {
    return HelmChart.helm(
        values,
        "template",
        "floe",
        "--is-upgrade",
        "--dry-run=server",
        "--disable-openapi-validation",
        "--kubeconfig=" + Files.createFile(dir.resolve("kubeconfig")),
        "--kube-apiserver=" + api.url());
  }

  /// Kubernetes refuses an upgrade that changes one of these fields. It stores the claims of 0.3.0
  /// and 0.4.0 with this type too, and Argo CD compares the rendering with what is stored.
  @Test
  void keepsTheImmutableFieldsOfEarlierReleases() throws Exception {
    ObjectNode spec = (ObjectNode) HelmChart.render("").get("StatefulSet/floe").path("spec");

    assertThat(spec.remove(List.of("replicas", "template", "updateStrategy", "minReadySeconds")))
        .isEqualTo(
            new YAMLMapper()
                .readTree(
                    """
                    serviceName: floe-headless
                    podManagementPolicy: Parallel
                    selector:
                      matchLabels: {app.kubernetes.io/name: floe, app.kubernetes.io/instance: floe}
                    volumeClaimTemplates:
                      - apiVersion: v1
                        kind: PersistentVolumeClaim
                        metadata: {name: data}
                        spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 100Gi}}}
                    """));
  }

  @Test
  void makesAValidLabelOfTheVersionThatFluxGivesTheChart() throws Exception {
    Path copy = dir.resolve("floe");
    Commands.run("", List.of("cp", "-R", HelmChart.DIRECTORY.toString(), copy.toString())).ok();
    Files.writeString(
        copy.resolve("Chart.yaml"), "{apiVersion: v2, name: floe, version: 1.2.3+4fda46fd8c4e}");
    HelmChart chart = HelmChart.of(HelmChart.helm(copy, "", "template", "floe"));

    assertFields(
        chart.get("StatefulSet/floe"), "/metadata/labels/helm.sh~1chart=floe-1.2.3_4fda46fd8c4e");
  }

  @Test
  void leavesTheIdsOfEveryPodToOpenShiftOnlyIfAsked() throws Exception {
    HelmChart chart =
        HelmChart.render(
            "{openshift: true, replicas: 0, restore: {enabled: true}, tiering: {url: 's3://b', region: r}}");
    List<JsonNode> contexts =
        chart.names().stream()
            .flatMap(name -> chart.get(name).findParents("runAsNonRoot").stream())
            .toList();
    assertThat(contexts)
        .hasSize(3)
        .allSatisfy(
            context ->
                assertThat(context.fieldNames())
                    .toIterable()
                    .containsOnly("runAsNonRoot", "fsGroupChangePolicy", "seccompProfile"));

    // Null is what `--reuse-values` makes of an older release's values.
    assertFields(
        HelmChart.render("openshift: null").podTemplate().at("/spec/securityContext"),
        "/runAsUser=10001",
        "/runAsGroup=10001",
        "/fsGroup=10001");
  }

  @Test
  void declaresTheHttpPortAsHttpsExactlyWithSecurity() throws Exception {
    HelmChart open = HelmChart.render("");
    HelmChart secured = HelmChart.render("security: {secret: s}");
    for (String service : List.of("Service/floe", "Service/floe-headless")) {
      assertFields(open.get(service), "/spec/ports/2/name=http", "/spec/ports/2/appProtocol=");
      assertFields(
          secured.get(service), "/spec/ports/2/name=http", "/spec/ports/2/appProtocol=https");
    }
  }

  @Test
  void admitsProxyingLoadBalancersBesidesTheSourceRanges() throws Exception {
    String proxies = "networkPolicy: {externalProxies: [{ipBlock: {cidr: 10.0.8.0/24}}]}";
    HelmChart chart = HelmChart.render(LOAD_BALANCERS + proxies);

    assertThat(chart.get("NetworkPolicy/floe").at("/spec/ingress/2").findValuesAsText("cidr"))
        .containsExactly("192.0.2.0/24", "10.0.8.0/24");
    assertThat(chart.get("Service/floe-0-external").at("/spec/loadBalancerSourceRanges"))
        .hasToString("[\"192.0.2.0/24\"]");
    assertThat(HelmChart.helm(proxies, "template", "floe").err())
        .contains("externalProxies needs external.enabled and external.sourceRanges");
  }

  @Test
  void replicationListensInTheFamilyOfThePodsAddressUnlessItIsSet() throws Exception {
    String listen = "floe.replication.listen";
    HelmChart chart = HelmChart.render("external: {enabled: true}");
    HelmChart own = HelmChart.render("config: '" + listen + " = \"[::]:1\"'");

    assertThat(settings(chart, 0)).containsEntry(listen, "0.0.0.0:25521");
    assertThat(settings(chart.pod(0, dir.resolve("six"), Map.of(), "2001:db8::")))
        .containsEntry(listen, "[::]:25521")
        .containsEntry(EXTERNAL + "advertised-host", "2001:db8::1");
    assertThat(settings(own.pod(0, dir.resolve("own"), Map.of(), "2001:db8::")))
        .containsEntry(listen, "[::]:1");
  }

  @Test
  void aPodPresentsTheCertificateOfATlsSecretAndItsCommandsTrustIt() throws Exception {
    HelmChart chart =
        HelmChart.render(
            """
            replicas: 1
            seeds: 1
            security: {secret: floe-security, tlsSecret: floe-tls}
            podMonitor: {enabled: true, credentialsSecret: scraper}
            javaOptions: -Xmx1g -XX:TieredStopAtLevel=1 -XX:+UseSerialGC
            """);
    assertFields(
        chart.get("PodMonitor/floe").at("/spec/podMetricsEndpoints/0/tlsConfig/ca/secret"),
        "/name=floe-tls",
        "/key=ca.crt");
    Path out = dir.resolve("secrets");
    String service = "floe.logs.svc.cluster.local";
    Commands.floe("", "security", "init", "--kubernetes=" + service, "--out=" + out).ok();
    Path tls = Files.createDirectory(dir.resolve("tls"));
    CertificateAuthority issuer = ClusterSecrets.create().clusterAuthority();
    Path pkcs8 = dir.resolve("pkcs8.key");
    issuer
        .issue(service, List.of(service, "*" + DOMAIN), false, Instant.now().plusSeconds(86_400))
        .write(tls.resolve("tls.crt"), pkcs8);
    Files.writeString(tls.resolve("ca.crt"), issuer.pem());
    Commands.shell("openssl pkey -traditional -in %s -out %s/tls.key".formatted(pkcs8, tls)).ok();
    try (Network network = Networks.open()) {
      assumeTrue(network.canDrop(), network.describe());
      HelmChart.Pod pod =
          chart.pod(
              0,
              dir.resolve("pod"),
              Map.of("floe-security", out.resolve("nodes/floe"), "floe-tls", tls));
      String inside = hostsOption(network, "inside", "floe-%d" + DOMAIN);
      pod.environment().merge("FLOE_JAVA_OPTS", inside, (a, b) -> a + " " + b);
      try (NodeProcess node = start(network, 0, pod)) {
        node.awaitReady(TestCluster.READY_LIMIT);

        SSLSocketFactory trusting =
            TlsMaterial.load(new TlsFiles(null, null, tls.resolve("ca.crt")))
                .context()
                .getSocketFactory();
        assertThat(getOverTls(trusting, service, network.address(1), "/livez", "")).isEqualTo(200);
        List<String> exec = new ArrayList<>(network.enter(1));
        exec.addAll(pod.with("topic", "create", "t"));
        Commands.run("", exec).ok();
      }
    }
  }

  /// Each pod has a network namespace, so that it binds the chart's own addresses and ports.
  @Test
  void podsFoundAClusterAndAreReadyOnlyThen() throws Exception {
    HelmChart chart = HelmChart.render(LOAD_BALANCERS);
    List<NodeProcess> nodes = new ArrayList<>();
    try (Network network = Networks.open()) {
      assumeTrue(network.canDrop(), network.describe());
      String inside = hostsOption(network, "inside", "floe-%d" + DOMAIN);
      String outside = hostsOption(network, "outside", "kafka-%d.example.test");
      List<HelmChart.Pod> pods = new ArrayList<>();
      for (int ordinal = 0; ordinal < 3; ordinal++) {
        pods.add(chart.pod(ordinal, dir.resolve("pod-" + ordinal)));
        pods.getLast().environment().merge("FLOE_JAVA_OPTS", inside, (a, b) -> a + " " + b);
      }
      try {
        nodes.add(start(network, 0, pods.getFirst()));
        String first = network.address(1);
        HttpProbe.await(first + chart.probe("startupProbe"), 200);
        assertThat(HttpProbe.get(first + chart.probe("readinessProbe")).status())
            .as("without its seeds")
            .isEqualTo(503);

        nodes.add(start(network, 1, pods.get(1)));
        nodes.add(start(network, 2, pods.get(2)));
        for (int ordinal = 0; ordinal < 3; ordinal++) {
          assertThat(nodes.get(ordinal).awaitReady(TestCluster.READY_LIMIT).nodeId())
              .isEqualTo(ordinal + 1);
          String readiness = network.address(ordinal + 1) + chart.probe("readinessProbe");
          HttpProbe.await(readiness, 200);
        }
        String api = first + ":9640/v1/openapi.yaml";
        for (String host :
            List.of(
                "floe", "floe.logs.svc.cluster.local", "floe-0" + DOMAIN, "console.example.test")) {
          assertThat(HttpProbe.get(api, host + ":9640").status()).as(host).isEqualTo(200);
        }
        assertThat(HttpProbe.get(api, "other.example.test").status()).isEqualTo(403);
        assertThat(HttpProbe.get(first + ":9640/metrics", "other.example.test").status())
            .isEqualTo(200);
        assertThat(nodes.getFirst().log())
            .content()
            .containsOnlyOnce("The HTTP listener on 0.0.0.0:9640 has no authentication");

        // Each client can resolve only the names of its own listener.
        String external = "--bootstrap=kafka-1.example.test:9094";
        client(outside, "", "topic", "create", "t", "--partitions=3", external);
        client(outside, "a\nb\nc\n", "produce", "t", external);
        assertThat(
                client(
                    inside, "", "consume", "t", "--until-end", "-b", "floe-2" + DOMAIN + ":9092"))
            .containsExactlyInAnyOrder("a", "b", "c");
      } finally {
        nodes.forEach(NodeProcess::close);
      }
    }
  }

  @Test
  void podsFoundASecuredClusterFromTheSecretOfSecurityInit() throws Exception {
    HelmChart chart =
        HelmChart.render(
            """
            security: {secret: floe-security}
            podMonitor: {enabled: true, credentialsSecret: scraper}
            javaOptions: -Xmx1g -XX:TieredStopAtLevel=1 -XX:+UseSerialGC
            """);
    JsonNode scrape = chart.get("PodMonitor/floe").at("/spec/podMetricsEndpoints/0");
    assertFields(
        scrape,
        "/scheme=https",
        "/tlsConfig/ca/secret/name=floe-security",
        "/basicAuth/password/name=scraper");
    assertFields(
        chart.container(),
        "/startupProbe/httpGet/scheme=HTTPS",
        "/livenessProbe/httpGet/scheme=HTTPS",
        "/readinessProbe/httpGet/scheme=HTTPS");
    Path out = dir.resolve("secrets");
    String service = "floe.logs.svc.cluster.local";
    Commands.floe("", "security", "init", "--kubernetes=" + service, "--out=" + out).ok();
    Path secret = out.resolve("nodes/floe");
    List<NodeProcess> nodes = new ArrayList<>();
    try (Network network = Networks.open()) {
      assumeTrue(network.canDrop(), network.describe());
      String inside = hostsOption(network, "inside", "floe-%d" + DOMAIN + " " + service);
      List<HelmChart.Pod> pods = new ArrayList<>();
      try {
        for (int ordinal = 0; ordinal < 3; ordinal++) {
          pods.add(
              chart.pod(ordinal, dir.resolve("pod-" + ordinal), Map.of("floe-security", secret)));
          pods.getLast().environment().merge("FLOE_JAVA_OPTS", inside, (a, b) -> a + " " + b);
          nodes.add(start(network, ordinal, pods.getLast()));
        }
        for (NodeProcess node : nodes) {
          node.awaitReady(TestCluster.READY_LIMIT);
        }

        // The kubelet and Prometheus both put the pod's IP address into the Host header.
        String pod = network.address(1);
        SSLSocketFactory tls =
            TlsMaterial.load(
                    new TlsFiles(
                        null, null, secret.resolve(scrape.at("/tlsConfig/ca/secret/key").asText())))
                .context()
                .getSocketFactory();
        String name = scrape.at("/tlsConfig/serverName").asText();
        String login = "admin:" + Files.readString(secret.resolve("admin.password")).strip();
        assertThat(getOverTls(tls, name, pod, "/livez", "")).isEqualTo(200);
        assertThat(getOverTls(tls, name, pod, "/metrics", "")).isEqualTo(401);
        assertThat(getOverTls(tls, name, pod, "/metrics", login)).isEqualTo(200);

        List<String> exec = new ArrayList<>(network.enter(2));
        exec.addAll(pods.get(1).with("topic", "create", "t", "--partitions=3"));
        Commands.run("", exec).ok();
        String profile = "--profile=" + out.resolve("clients/admin.properties");
        client(inside, "a\nb\n", "produce", "t", profile);
      } finally {
        nodes.forEach(NodeProcess::close);
      }
    }
  }

  /// @param serverName what the certificate must have
  /// @param login `USER:PASSWORD`, or empty
  private static int getOverTls(
      SSLSocketFactory tls, String serverName, String address, String path, String login)
      throws IOException {
    try (SSLSocket socket =
        (SSLSocket)
            tls.createSocket(
                new Socket(InetAddress.ofLiteral(address), 9640), serverName, 9640, true)) {
      SSLParameters parameters = socket.getSSLParameters();
      parameters.setEndpointIdentificationAlgorithm("HTTPS");
      socket.setSSLParameters(parameters);
      String basic = Base64.getEncoder().encodeToString(login.getBytes(UTF_8));
      String authorization = login.isEmpty() ? "" : "Authorization: Basic " + basic + "\r\n";
      String request =
          "GET %s HTTP/1.0\r\nHost: %s:9640\r\n%s\r\n".formatted(path, address, authorization);
      socket.getOutputStream().write(request.getBytes(UTF_8));
      return HttpProbe.receive(socket).status();
    }
  }

  /// The JVM option for a hosts file with one name for each pod.
  private String hostsOption(Network network, String file, String name) throws IOException {
    StringBuilder hosts = new StringBuilder("127.0.0.1 localhost\n");
    for (int ordinal = 0; ordinal < 3; ordinal++) {
      hosts.append(network.address(ordinal + 1) + " " + name.formatted(ordinal) + "\n");
    }
    return "-Djdk.net.hosts.file=" + Files.writeString(dir.resolve(file), hosts);
  }

  private NodeProcess start(Network network, int ordinal, HelmChart.Pod pod) throws IOException {
    String command =
        Stream.concat(network.enter(ordinal + 1).stream(), pod.command().stream())
            .collect(Collectors.joining("' '", "'", "'"));
    Path script = dir.resolve("start-" + ordinal);
    Files.writeString(script, "#!/bin/sh\nexec " + command + " \"$@\"\n");
    Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwx------"));
    NodeProcess node =
        NodeProcess.launch(script, List.of(), pod.environment(), dir.resolve(ordinal + ".log"));
    RunRegistry.current().started(node.pid());
    return node;
  }

  private static List<String> client(String javaOptions, String input, String... arguments)
      throws InterruptedException {
    List<String> command =
        new ArrayList<>(
            List.of("env", "FLOE_JAVA_OPTS=" + javaOptions, Launcher.find().toString()));
    command.addAll(List.of(arguments));
    return Commands.run(input, command).ok().lines();
  }

  /// What `floe config check` makes of a pod's files, environment and command.
  private Map<String, String> settings(HelmChart chart, int ordinal) throws Exception {
    return settings(chart.pod(ordinal, Files.createTempDirectory(dir, "pod")));
  }

  private static Map<String, String> settings(HelmChart.Pod pod) throws Exception {
    Commands.Result result = Commands.run("", pod.with("config", "check", "--json")).ok();
    assertThat(result.err()).doesNotContain("warning");
    ObjectMapper json = new ObjectMapper();
    Map<String, String> settings = new HashMap<>();
    for (String line : result.lines()) {
      JsonNode setting = json.readTree(line);
      JsonNode value = setting.path("value");
      settings.put(
          setting.path("key").asText(),
          value.isArray()
              ? value.valueStream().map(JsonNode::asText).collect(Collectors.joining(","))
              : value.asText());
    }
    return settings;
  }

  /// @param expected each `POINTER=VALUE`
  private static void assertFields(JsonNode object, String... expected) {
    for (String field : expected) {
      String pointer = field.substring(0, field.indexOf('='));
      assertThat(pointer + "=" + object.at(pointer).asText()).isEqualTo(field);
    }
  }
}
