package io.floe.multijvm;

import static io.floe.multijvm.AclNode.allow;
import static io.floe.multijvm.AclNode.deny;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.apache.kafka.common.resource.PatternType.LITERAL;
import static org.apache.kafka.common.resource.PatternType.PREFIXED;
import static org.apache.kafka.common.resource.ResourceType.CLUSTER;
import static org.apache.kafka.common.resource.ResourceType.GROUP;
import static org.apache.kafka.common.resource.ResourceType.TOPIC;
import static org.apache.kafka.common.resource.ResourceType.TRANSACTIONAL_ID;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.actors.node.FreePorts;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.security.auth.AuthenticationContext;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// Sends the requests of `kafka-authorization.txt` under many sets of ACLs to Floe and to a real
/// Kafka broker with `StandardAuthorizer`. The responses must have the same error codes, authorized
/// operations and names.
@Tag("full")
final class AuthorizationAsKafkaMultiJvmTest {
  private static final List<String> TOPICS = List.of("t", "u", "t-gone", "t-by-id");
  private static final Pattern OUTCOME =
      Pattern.compile("\\w*([eE]rrorCode|[aA]uthorizedOperations)=-?\\d+");
  private static final Pattern DENIAL = Pattern.compile("[eE]rrorCode=(29|30|31|53)\\b");

  /// An error, or a member without partitions: the coordinator learns of new topics in its own
  /// time.
  private static final Pattern UNFINISHED =
      Pattern.compile("[eE]rrorCode=[^0]|assignment=null|topicPartitions=\\[]");

  @RegisterExtension final Nodes nodes = new Nodes();
  @TempDir Path directory;

  /// Runs in the Kafka broker, which has no setting for a listener's principal.
  public static final class AlicePrincipal extends DefaultKafkaPrincipalBuilder {
    public AlicePrincipal() {
      super(null, null);
    }

    @Override
    public KafkaPrincipal build(AuthenticationContext context) {
      return new KafkaPrincipal(KafkaPrincipal.USER_TYPE, "alice");
    }
  }

  @Test
  void floeAllowsAndDeniesWhatKafkaDoes() throws Exception {
    String alice = "127.0.0.1:" + FreePorts.next();
    String settings =
        """
        listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,ALICE:PLAINTEXT
        listener.name.alice.principal.builder.class=%s
        authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
        super.users=User:ANONYMOUS
        transaction.state.log.num.partitions=1
        transaction.state.log.replication.factor=1
        transaction.state.log.min.isr=1
        """
            .formatted(AlicePrincipal.class.getName());
    try (AclNode floe = AclNode.startFloe(nodes, directory.resolve("floe"));
        SourceKafka broker =
            SourceKafka.reference(directory.resolve("kafka"), ",ALICE://" + alice, settings);
        AclNode kafka = new AclNode(broker.bootstrap(), alice)) {
      List<String> expected = run(kafka);
      List<String> actual = run(floe);

      assertThat(String.join("\n", expected)).contains("Code=29", "Code=30", "Code=31", "Code=53");
      assertThat(
              IntStream.range(0, expected.size())
                  .filter(i -> !actual.get(i).equals(expected.get(i)))
                  .mapToObj(i -> "\nKafka " + expected.get(i) + "\nFloe  " + actual.get(i)))
          .isEmpty();
    }
  }

  /// Leaves out CLUSTER_ACTION, which in Floe grants nothing on topics.
  private static Map<String, Function<String, List<AclBinding>>> aclSets() {
    Map<String, Function<String, List<AclBinding>>> sets = new LinkedHashMap<>();
    sets.put("none", _ -> List.of());
    for (AclOperation operation :
        operations("ALL READ WRITE CREATE DELETE ALTER DESCRIBE DESCRIBE_CONFIGS ALTER_CONFIGS")) {
      sets.put(
          operation + " on each",
          p ->
              List.of(
                  allow(operation, TOPIC, PREFIXED, p + "t"),
                  allow(operation, GROUP, PREFIXED, p + "g"),
                  allow(operation, TRANSACTIONAL_ID, PREFIXED, p + "x")));
    }
    for (AclOperation operation :
        operations("CREATE ALTER DESCRIBE DESCRIBE_CONFIGS ALTER_CONFIGS IDEMPOTENT_WRITE")) {
      sets.put(
          operation + " on the cluster",
          _ -> List.of(allow(operation, CLUSTER, LITERAL, "kafka-cluster")));
    }
    AclBinding topics = allow(AclOperation.ALL, TOPIC, LITERAL, "*");
    AclBinding groups = allow(AclOperation.ALL, GROUP, LITERAL, "*");
    sets.put("all topics", _ -> List.of(topics));
    sets.put("all groups", _ -> List.of(groups));
    sets.put(
        "all but describing",
        p ->
            List.of(
                topics,
                groups,
                deny(AclOperation.DESCRIBE, TOPIC, p + "t"),
                deny(AclOperation.DESCRIBE, GROUP, p + "g")));
    sets.put(
        "the cluster but its action",
        _ ->
            List.of(
                allow(AclOperation.ALL, CLUSTER, LITERAL, "kafka-cluster"),
                deny(AclOperation.CLUSTER_ACTION, CLUSTER, "kafka-cluster")));
    return sets;
  }

  private static List<AclOperation> operations(String names) {
    return Arrays.stream(names.split(" ", -1)).map(AclOperation::valueOf).toList();
  }

  private static List<String> run(AclNode node) throws Exception {
    List<String> script;
    try (InputStream in =
        AuthorizationAsKafkaMultiJvmTest.class.getResourceAsStream("/kafka-authorization.txt")) {
      script =
          new String(in.readAllBytes(), UTF_8)
              .lines()
              .filter(line -> !line.isEmpty() && !line.startsWith("#"))
              .toList();
    }
    List<String> outcomes = new ArrayList<>();
    int round = 0;
    try (KafkaConnection superuser = new KafkaConnection(node.superuser());
        KafkaConnection alice = new KafkaConnection(node.alice())) {
      for (var acls : aclSets().entrySet()) {
        String prefix = "set" + round++ + "-";
        Map<String, Uuid> ids = node.createTopics(TOPICS.stream().map(prefix::concat).toList());
        ScriptedRequest requests =
            new ScriptedRequest(name -> ids.getOrDefault(name, new Uuid(9, 9)));
        node.grant(acls.getValue().apply(prefix));
        for (String line : script) {
          String[] words = line.replaceFirst("^[!?] ", "").replace("$", prefix).split(" ", 3);
          ApiMessage request = requests.build(ApiKeys.valueOf(words[0]), words[2]);
          int version = Integer.parseInt(words[1]);
          if (line.startsWith("!")) {
            Eventually.eventually(
                () ->
                    assertThat(superuser.call(request, version).toString())
                        .doesNotContainPattern(UNFINISHED));
          } else {
            String response = alice.call(request, version).toString();
            outcomes.add(
                "%s, %s: %s %s"
                    .formatted(
                        acls.getKey(), line, outcome(line, response), names(prefix, response)));
          }
        }
      }
    }
    return outcomes;
  }

  /// Counts each code, because the order of a response's items is not defined.
  private static Map<String, Long> outcome(String line, String response) {

    return (line.startsWith("?") ? DENIAL : OUTCOME)
        .matcher(response)
        .results()
        .map(MatchResult::group)
        .collect(Collectors.groupingBy(Function.identity(), TreeMap::new, Collectors.counting()));
  }

  /// The topics and groups of this round that a response has in a field of their own.
  private static Set<String> names(String prefix, String response) {
    return Pattern.compile("(?<!essage)='" + prefix + "([\\w-]+)'")
        .matcher(response)
        .results()
        .map(name -> name.group(1))
        .collect(Collectors.toCollection(TreeSet::new));
  }
}
