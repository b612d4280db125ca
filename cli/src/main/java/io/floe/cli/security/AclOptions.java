package io.floe.cli.security;

import io.floe.api.Caller;
import io.floe.cli.output.CommandFailure;
import io.floe.model.security.Acl;
import io.floe.model.security.AclOperation;
import io.floe.model.security.IpAddresses;
import io.floe.model.security.PatternType;
import io.floe.model.security.Permission;
import io.floe.model.security.Resource;
import io.floe.model.security.ResourceType;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/// The options that name ACLs. Each user, host, operation and resource is combined with all others.
final class AclOptions {
  /// The operations that mean something for a resource, besides `all`.
  private static final Map<ResourceType, List<String>> OPERATIONS =
      Map.of(
          ResourceType.TOPIC,
          List.of(
              "read",
              "write",
              "create",
              "delete",
              "alter",
              "describe",
              "describe-configs",
              "alter-configs"),
          ResourceType.GROUP,
          List.of("read", "delete", "describe", "describe-configs", "alter-configs"),
          ResourceType.CLUSTER,
          List.of(
              "create",
              "delete",
              "alter",
              "describe",
              "cluster-action",
              "describe-configs",
              "alter-configs",
              "idempotent-write"),
          ResourceType.TRANSACTIONAL_ID,
          List.of("write", "describe", "two-phase-commit"));

  @Option(
      names = "--user",
      paramLabel = "NAME",
      description = "A user, or '*' for all; may be repeated.")
  List<String> users = new ArrayList<>();

  @Option(
      names = "--operation",
      split = ",",
      paramLabel = "OP",
      completionCandidates = Names.class,
      description = "One or more of: ${COMPLETION-CANDIDATES}.")
  List<String> operations = new ArrayList<>();

  @Option(
      names = "--topic",
      paramLabel = "NAME",
      description = "A topic, or '*' for all; may be repeated.")
  List<String> topics = new ArrayList<>();

  @Option(
      names = "--group",
      paramLabel = "NAME",
      description = "A consumer group, or '*' for all; may be repeated.")
  List<String> groups = new ArrayList<>();

  @Option(names = "--cluster", description = "The cluster itself.")
  boolean isCluster;

  @Option(
      names = "--transactional-id",
      paramLabel = "ID",
      description = "A transactional id, or '*' for all; may be repeated.")
  List<String> transactionalIds = new ArrayList<>();

  @Option(names = "--prefix", description = "Take the names of the resources as prefixes.")
  boolean isPrefix;

  @Option(
      names = "--host",
      paramLabel = "IP",
      description = "Only for clients at this IP address; may be repeated (default: any).")
  List<String> hosts = new ArrayList<>();

  /// For the help and the shell's completion.
  static final class Names implements Iterable<String> {
    @Override
    public Iterator<String> iterator() {
      return Stream.of(AclOperation.values())
          .map(AclOptions::word)
          .filter(
              word ->
                  word.equals("all")
                      || OPERATIONS.values().stream().anyMatch(words -> words.contains(word)))
          .iterator();
    }
  }

  /// A constant as the command line writes it.
  static String word(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /// The ACLs that the options name.
  ///
  /// @param isNew whether to refuse those that could never apply; any ACL can be removed
  List<Acl> acls(Permission permission, boolean isNew) {
    if (users.isEmpty() || operations.isEmpty() || resources().isEmpty()) {
      throw CommandFailure.usage(
          "give --user, --operation, and at least one of --topic, --group and --cluster");
    }
    for (String user : users) {
      // The subject of a certificate has commas too.
      if (isNew && user.matches("[^=:]*,[^=]*")) {
        throw CommandFailure.usage("--user " + user + ": repeat --user for each user");
      }
    }
    List<Acl> acls = new ArrayList<>();
    for (Resource resource : resources()) {
      for (AclOperation operation : parsedOperations()) {
        if (isNew) {
          requireMeaningful(resource, operation);
        }
        for (String principal : principals()) {
          for (String host : hosts.isEmpty() ? List.of(Acl.WILDCARD) : addresses()) {
            acls.add(
                new Acl(
                    resource.type(),
                    pattern(resource),
                    resource.name(),
                    principal,
                    host,
                    operation,
                    permission));
          }
        }
      }
    }
    return acls.stream().distinct().sorted().toList();
  }

  /// The ACLs that apply to what the options name, through a wildcard or a prefix too.
  List<Acl> select(List<Acl> all) {
    List<AclOperation> wanted = parsedOperations();
    List<String> principals = principals();
    List<Resource> resources = resources();
    return all.stream()
        .filter(acl -> matches(principals, acl.principal(), Acl.ANY_USER))
        .filter(acl -> matches(addresses(), acl.host(), Acl.WILDCARD))
        .filter(acl -> matches(wanted, acl.operation(), AclOperation.ALL))
        .filter(acl -> resources.isEmpty() || resources.stream().anyMatch(r -> applies(acl, r)))
        .toList();
  }

  private static <T> boolean matches(List<T> wanted, T actual, T wildcard) {
    return wanted.isEmpty() || wanted.contains(actual) || actual.equals(wildcard);
  }

  private boolean applies(Acl acl, Resource resource) {
    return acl.resourceType() == resource.type()
        && (acl.covers(resource.name()) || (isPrefix && acl.name().startsWith(resource.name())));
  }

  private PatternType pattern(Resource resource) {
    return isPrefix && resource.type() != ResourceType.CLUSTER
        ? PatternType.PREFIXED
        : PatternType.LITERAL;
  }

  private void requireMeaningful(Resource resource, AclOperation operation) {
    List<String> words = OPERATIONS.getOrDefault(resource.type(), List.of());
    if (operation != AclOperation.ALL && !words.contains(word(operation))) {
      throw CommandFailure.usage(
          "--operation %s does not apply to --%s, which takes %s or all"
              .formatted(word(operation), word(resource.type()), String.join(", ", words)));
    }
    String name = resource.name();
    if (resource.type() == ResourceType.TOPIC && name.contains(",")) {
      throw CommandFailure.usage("--topic " + name + ": repeat --topic for each topic");
    }
    if (name.endsWith(Acl.WILDCARD) && (isPrefix || !name.equals(Acl.WILDCARD))) {
      throw CommandFailure.usage(
          "'%s' is no pattern: give '*' alone for every name, or --prefix and how names begin"
              .formatted(name));
    }
  }

  private List<String> addresses() {
    return hosts.stream().map(IpAddresses::canonical).toList();
  }

  private List<String> principals() {
    return users.stream()
        .map(user -> user.startsWith(Caller.USER_PREFIX) ? user : Caller.USER_PREFIX + user)
        .toList();
  }

  private List<Resource> resources() {
    List<Resource> all = new ArrayList<>();
    topics.forEach(name -> all.add(Resource.topic(name)));
    groups.forEach(name -> all.add(Resource.group(name)));
    transactionalIds.forEach(id -> all.add(new Resource(ResourceType.TRANSACTIONAL_ID, id)));
    if (isPrefix && all.isEmpty()) {
      throw CommandFailure.usage("--prefix needs --topic, --group or --transactional-id");
    }
    if (isCluster) {
      all.add(Resource.CLUSTER);
    }
    return all;
  }

  private List<AclOperation> parsedOperations() {
    return operations.stream().map(AclOptions::operation).toList();
  }

  /// Also takes Kafka's spellings, `DescribeConfigs` and `DESCRIBE_CONFIGS`.
  private static AclOperation operation(String text) {
    String letters = text.strip().replaceAll("[-_]", "");
    return Stream.of(AclOperation.values())
        .filter(each -> each.name().replace("_", "").equalsIgnoreCase(letters))
        .findAny()
        .orElseThrow(
            () ->
                CommandFailure.usage(
                    "--operation " + text + ": must be one of " + String.join(", ", new Names())));
  }
}
