package io.floe.bench.node;

import io.floe.actors.node.FreePorts;
import io.floe.bench.BenchContext;
import io.floe.bench.BenchException;
import io.floe.bench.OtherLoad;
import io.floe.bench.report.Limit;
import io.floe.bench.report.Ratio;
import io.floe.bench.report.Ratio.Direction;
import io.floe.bench.report.Report;
import io.floe.bench.report.RoundLog;
import io.floe.model.security.Acl;
import io.floe.model.security.AclOperation;
import io.floe.model.security.PatternType;
import io.floe.model.security.Permission;
import io.floe.model.security.ResourceType;
import io.floe.security.setup.ClusterSecrets;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.ResourcePattern;

/// `floe bench security`: what TLS costs Floe and Kafka, and what ACLs cost Floe.
///
/// Each server has a listener with TLS and one without, so that both run in the same process. ACLs
/// are measured in plaintext and also with the smallest batches, where they weigh most. Their cost
/// is below the noise of a throughput test, so the checks are also timed alone.
public final class SecurityBenchmark {
  private static final double ACL_PERCENT_MAX = 3;
  private static final int ACLS = 5_000;
  private static final int ACLS_PER_REQUEST = 200;
  private static final int PARTITIONS = 4;
  private static final int SMALL_PARTITIONS = 16;
  private static final int SECONDS = 2;
  private static final int WARM_UP_ROUNDS = 2;
  private static final String APPLICATION = "User:application";
  private static final String TOPIC_PREFIX = "load-";

  private static final Map<String, Object> LARGE_BATCHES =
      Map.of("batch.size", 128 << 10, "linger.ms", 5);
  private static final Map<String, Object> SMALL_BATCHES =
      Map.of("batch.size", 1, "linger.ms", 0, "buffer.memory", 1 << 20);

  private static final String PRODUCE = "produce 1 KiB records";
  private static final String FETCH = "fetch 1 KiB records";
  private static final String SMALL = "batches of one 100 B record to 16 partitions";
  private static final String RATE = "records/s";
  private static final String CPU = "server CPU ns a record";
  private static final String LEAD = "Floe's rate ÷ Kafka's";
  private static final String SHARE = "% of the node's CPU time";
  private static final String FLOE = FloeServer.NAME;
  private static final String KAFKA = KafkaServer.NAME;
  private static final String TLS = " with TLS";
  private static final String FLOE_ACLS = "Floe with ACLs";
  private static final String CHECKS = "ACL checks alone";
  private static final String IN_PLAINTEXT = "in plaintext";
  private static final String WITH_TLS = "with TLS";

  /// A server, and the settings that connect a client to one of its listeners.
  private record Contender(String name, Server server, Map<String, Object> client) {}

  private final BenchContext context;
  private final RoundLog log = new RoundLog();
  private final List<Acl> acls;
  private int topics;

  private SecurityBenchmark(BenchContext context) {
    this.context = context;
    acls = acls(context.options().isQuick() ? 100 : ACLS);
  }

  public static Report run(BenchContext context) throws IOException, InterruptedException {
    try {
      return new SecurityBenchmark(context).run();
    } catch (ExecutionException e) {
      throw new BenchException("a Kafka client failed: " + e.getCause(), e);
    }
  }

  private Report run() throws IOException, InterruptedException, ExecutionException {
    context.progress().step("starting the servers");
    Path keys = context.scratch().directory("keys");
    var _ = ClusterSecrets.create().writeNode(keys, List.of("127.0.0.1"));
    Path certificate = keys.resolve("listener.pem");
    Path key = keys.resolve("listener.key");
    Path both =
        Files.writeString(
            keys.resolve("kafka.pem"), Files.readString(key) + Files.readString(certificate));
    int floeTls = FreePorts.next();
    int kafkaTls = FreePorts.next();
    int application = FreePorts.next();
    try (FloeServer floe =
            start(
                "floe",
                "floe.gateway.listeners.tls.listen-port=" + floeTls,
                "floe.gateway.listeners.tls.security.tls=on",
                "floe.security.tls.certificate-file=" + certificate,
                "floe.security.tls.key-file=" + key);
        FloeServer enforcing =
            start(
                "floe-acls",
                "floe.security.authorization.mode=enforce",
                "floe.security.authorization.super-users=[\"User:operator\"]",
                "floe.gateway.security.principal=User:operator",
                "floe.gateway.listeners.application.listen-port=" + application,
                "floe.gateway.listeners.application.security.principal=" + APPLICATION);
        KafkaServer kafka =
            KafkaServer.startWithTls(
                context.scratch().directory("kafka"), KafkaServer.HEAP_FLAGS, kafkaTls, both)) {
      createAcls(enforcing);
      List<Contender> contenders =
          List.of(
              new Contender(FLOE, floe, plaintext(floe.bootstrap())),
              new Contender(FLOE_ACLS, enforcing, plaintext("127.0.0.1:" + application)),
              new Contender(KAFKA, kafka, plaintext(kafka.bootstrap())),
              new Contender(FLOE + TLS, floe, tls(floeTls, keys)),
              new Contender(KAFKA + TLS, kafka, tls(kafkaTls, keys)));
      int first = context.options().isQuick() ? 0 : -WARM_UP_ROUNDS;
      for (int round = first; round < context.options().rounds(); round++) {
        context.progress().step(round < 0 ? "warm-up" : "round " + (round + 1));
        round(
            round % 2 == 0 ? contenders : contenders.reversed(), round < 0 ? new RoundLog() : log);
      }
    }
    return report();
  }

  private FloeServer start(String name, String... settings)
      throws IOException, InterruptedException {
    return FloeServer.start(
        context.home(),
        context.scratch().directory(name),
        context.options().nodeFlags(FloeServer.FLAGS),
        1,
        Stream.concat(Stream.of("--http=off"), Stream.of(settings).map(each -> "--set=" + each))
            .toList());
  }

  private static Map<String, Object> plaintext(String bootstrap) {
    return Map.of("bootstrap.servers", bootstrap);
  }

  private static Map<String, Object> tls(int port, Path keys) {
    return Map.of(
        "bootstrap.servers",
        "127.0.0.1:" + port,
        "security.protocol",
        "SSL",
        "ssl.truststore.type",
        "PEM",
        "ssl.truststore.location",
        keys.resolve(ClusterSecrets.CA_FILE).toString());
  }

  /// Literal and prefixed ACLs of many users. Only two of them concern the load.
  private static List<Acl> acls(int count) {
    List<Acl> acls = new ArrayList<>();
    acls.add(allow(PatternType.PREFIXED, TOPIC_PREFIX, APPLICATION, AclOperation.WRITE));
    acls.add(allow(PatternType.PREFIXED, TOPIC_PREFIX, APPLICATION, AclOperation.READ));
    for (int i = acls.size(); i < count; i++) {
      PatternType pattern = i % 2 == 0 ? PatternType.LITERAL : PatternType.PREFIXED;
      acls.add(allow(pattern, "other-" + i, "User:user-" + i % 500, AclOperation.READ));
    }
    return acls;
  }

  private static Acl allow(
      PatternType pattern, String topic, String principal, AclOperation operation) {
    return new Acl(
        ResourceType.TOPIC, pattern, topic, principal, Acl.WILDCARD, operation, Permission.ALLOW);
  }

  private void createAcls(FloeServer node) throws InterruptedException, ExecutionException {
    try (Admin admin = Admin.create(plaintext(node.bootstrap()))) {
      for (int from = 0; from < acls.size(); from += ACLS_PER_REQUEST) {
        List<Acl> some = acls.subList(from, Math.min(acls.size(), from + ACLS_PER_REQUEST));
        admin.createAcls(some.stream().map(SecurityBenchmark::binding).toList()).all().get();
      }
    }
  }

  private static AclBinding binding(Acl acl) {
    return new AclBinding(
        new ResourcePattern(
            org.apache.kafka.common.resource.ResourceType.TOPIC,
            acl.name(),
            org.apache.kafka.common.resource.PatternType.valueOf(acl.patternType().name())),
        new AccessControlEntry(
            acl.principal(),
            acl.host(),
            org.apache.kafka.common.acl.AclOperation.valueOf(acl.operation().name()),
            AclPermissionType.ALLOW));
  }

  private void round(List<Contender> contenders, RoundLog results)
      throws IOException, InterruptedException {
    context.quietRounds().run(results, "machine", () -> attempt(contenders, results));
  }

  private double attempt(List<Contender> contenders, RoundLog results)
      throws IOException, InterruptedException {
    OtherLoad others = OtherLoad.begin();
    for (Contender contender : contenders) {
      onNewTopic(
          contender,
          PARTITIONS,
          load -> {
            add(results, PRODUCE, contender, load.produce(1024, LARGE_BATCHES));
            add(results, FETCH, contender, load.fetch());
          });
    }
    for (Contender contender : contenders) {
      if (List.of(FLOE, FLOE_ACLS).contains(contender.name())) {
        onNewTopic(
            contender,
            SMALL_PARTITIONS,
            load -> add(results, SMALL, contender, load.produce(100, SMALL_BATCHES)));
      }
    }
    for (String workload : List.of(PRODUCE, FETCH)) {
      results.add(workload, IN_PLAINTEXT, LEAD, lead(results, workload, ""));
      results.add(workload, WITH_TLS, LEAD, lead(results, workload, TLS));
    }
    // The producer is always behind, so each request has a batch for every partition.
    double checkNanos =
        AuthorizationCost.nanosPerRequest(acls, APPLICATION, TOPIC_PREFIX + 1, SMALL_PARTITIONS);
    double requestNanos = SMALL_PARTITIONS * results.get(SMALL, FLOE, CPU).rounds().getLast();
    results.add(SMALL, CHECKS, "CPU ns a request", checkNanos);
    results.add(SMALL, CHECKS, SHARE, 100 * checkNanos / requestNanos);
    return others.percentSinceBegin();
  }

  private void onNewTopic(Contender contender, int partitions, Consumer<ClientLoad> steps)
      throws InterruptedException {
    Target target = new Target(contender.name(), contender.server(), Map.of());
    String topic = TOPIC_PREFIX + ++topics;
    Duration duration = Duration.ofSeconds(context.options().seconds(SECONDS));
    target.createTopic(topic, partitions);
    steps.accept(
        new ClientLoad(contender.server(), contender.client(), topic, partitions, duration));
    target.deleteTopic(topic);
  }

  private static void add(
      RoundLog results, String workload, Contender contender, ClientLoad.Result result) {
    results.add(workload, contender.name(), RATE, result.recordsPerSecond());
    results.add(workload, contender.name(), CPU, result.cpuNanos());
  }

  private static double lead(RoundLog results, String workload, String suffix) {
    return results.get(workload, FLOE + suffix, RATE).rounds().getLast()
        / results.get(workload, KAFKA + suffix, RATE).rounds().getLast();
  }

  private Report report() {
    List<Ratio> ratios = new ArrayList<>();
    for (String workload : List.of(PRODUCE, FETCH)) {
      ratios.add(ratio(workload, LEAD, WITH_TLS, IN_PLAINTEXT, Direction.AT_LEAST, 1));
      ratios.add(ratio(workload, CPU, FLOE + TLS, KAFKA + TLS, Direction.NONE, 0));
    }
    for (String workload : List.of(PRODUCE, FETCH, SMALL)) {
      double target = 1 - ACL_PERCENT_MAX / 100;
      ratios.add(ratio(workload, RATE, FLOE_ACLS, FLOE, Direction.AT_LEAST, target));
      ratios.add(ratio(workload, CPU, FLOE_ACLS, FLOE, Direction.NONE, 0));
    }
    return new Report(
        "security",
        context.command(),
        !context.options().isQuick(),
        context.machine(),
        Map.of(
            "node",
            "flags " + FloeServer.FLAGS,
            "TLS",
            "the JDK's defaults on both servers, without client certificates",
            "ACLs",
            "%,d, enforced for a principal that is no superuser".formatted(acls.size())),
        log.series(),
        ratios,
        List.of(Limit.atMost(log.get(SMALL, CHECKS, SHARE), ACL_PERCENT_MAX)));
  }

  private Ratio ratio(
      String workload,
      String quantity,
      String subject,
      String base,
      Direction direction,
      double target) {
    return Ratio.of(
        log.get(workload, subject, quantity), log.get(workload, base, quantity), direction, target);
  }
}
