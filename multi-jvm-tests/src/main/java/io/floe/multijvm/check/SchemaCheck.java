package io.floe.multijvm.check;

import io.floe.multijvm.history.Event;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/// Judges a history of schema registrations and lookups, in which nothing is deleted.
///
/// A schema is named by a word. An *entry* is `subject:version:id:schema`.
///
/// | Rule | Broken by |
/// |---|---|
/// | id reused | an id that names two schemas |
/// | id changed | a schema with two ids |
/// | version reused | a version of a subject that has two schemas |
/// | version changed | a schema with two versions in one subject |
/// | foreign | a schema that nobody had sent to that subject, or only in vain |
/// | misanswered | a response about another schema, subject or version than the request |
/// | lost | a node that lacks an id or version which any node had shown before the request began |
/// | unread | registrations without a final listing |
public final class SchemaCheck {
  /// Registers a schema (the value) under a subject (the key). The result is its entry.
  public static final String REGISTER = "register-schema";

  /// Asks for the schema with an id (the key). The result is empty if the node knows none.
  public static final String BY_ID = "schema-by-id";

  /// Asks for the entry of `subject:version` (the key). The result is empty if there is none.
  public static final String BY_VERSION = "schema-by-version";

  /// Lists all entries of a node, separated by spaces.
  public static final String FINAL = "final-schemas";

  private static final int FINDINGS_PER_RULE_MAX = 20;

  /// One version of a subject.
  public record Entry(String subject, int version, int id, String schema) {
    static Entry parse(String text) {
      String[] fields = text.split(":", -1);
      return new Entry(
          fields[0], Integer.parseInt(fields[1]), Integer.parseInt(fields[2]), fields[3]);
    }

    /// The key of a [#BY_VERSION] that asks for it.
    public String place() {
      return subject + ":" + version;
    }

    @Override
    public String toString() {
      return place() + ":" + id + ":" + schema;
    }
  }

  /// When a request that may have taken effect first sent `subject:schema`, or `schema` at all.
  private final Map<String, Long> sentNanos = new HashMap<>();

  /// When a response first showed each id and each version.
  private final Map<String, Long> idShownNanos = new HashMap<>();

  private final Map<String, Long> placeShownNanos = new TreeMap<>();

  /// For each rule that allows one value for a key, the first values.
  private final Map<String, Map<String, String>> firstValues = new HashMap<>();

  private final Map<String, Integer> counts = new HashMap<>();
  private final Set<Finding> findings = new LinkedHashSet<>();

  private SchemaCheck() {}

  /// What is wrong with a history; empty when all is well.
  public static List<Finding> findings(List<Event> history) {
    SchemaCheck check = new SchemaCheck();
    List<Operation> operations = Operation.of(history);
    operations.forEach(check::addRequest);
    List<Operation> answered =
        operations.stream().filter(each -> each.outcome() == Event.Type.OK).toList();
    answered.forEach(check::addResponse);
    answered.forEach(check::requireKnown);
    if (!check.placeShownNanos.isEmpty()
        && answered.stream().noneMatch(each -> each.function().equals(FINAL))) {
      check.found("unread", "registry", "no node listed its schemas at the end");
    }
    return List.copyOf(check.findings);
  }

  private void addRequest(Operation operation) {
    if (operation.function().equals(REGISTER) && operation.outcome() != Event.Type.FAIL) {
      sentNanos.putIfAbsent(operation.argument(), operation.invokedNanos());
      sentNanos.putIfAbsent(operation.key() + ":" + operation.argument(), operation.invokedNanos());
    }
  }

  private void addResponse(Operation operation) {
    if (operation.result().isEmpty()) {
      return;
    }
    switch (operation.function()) {
      case BY_ID -> {
        requireSent(operation.result(), operation);
        addId(operation.key(), operation.result(), operation);
      }
      case REGISTER, BY_VERSION, FINAL ->
          entries(operation).forEach(entry -> addEntry(entry, operation));
      default -> {}
    }
  }

  private static List<Entry> entries(Operation operation) {
    return Stream.of(operation.result().split(" ", -1))
        .filter(text -> !text.isEmpty())
        .map(Entry::parse)
        .toList();
  }

  private void addEntry(Entry entry, Operation operation) {
    if (!answers(entry, operation)) {
      found("misanswered", operation.key(), operation.toString());
    }
    String registration = entry.subject() + ":" + entry.schema();
    requireSent(registration, operation);
    addId(Integer.toString(entry.id()), entry.schema(), operation);
    requireOne("version reused", entry.place(), entry.schema());
    requireOne("version changed", registration, Integer.toString(entry.version()));
    placeShownNanos.merge(entry.place(), operation.returnedNanos(), Math::min);
  }

  private static boolean answers(Entry entry, Operation operation) {
    return switch (operation.function()) {
      case REGISTER ->
          entry.subject().equals(operation.key()) && entry.schema().equals(operation.argument());
      case BY_VERSION -> entry.place().equals(operation.key());
      default -> true;
    };
  }

  private void addId(String id, String schema, Operation operation) {
    requireOne("id reused", id, schema);
    requireOne("id changed", schema, id);
    idShownNanos.merge(id, operation.returnedNanos(), Math::min);
  }

  private void requireSent(String registration, Operation operation) {
    if (sentNanos.getOrDefault(registration, Operation.NEVER) > operation.returnedNanos()) {
      found("foreign", registration, "shown by node " + operation.node());
    }
  }

  private void requireOne(String rule, String key, String value) {
    String first = firstValues.computeIfAbsent(rule, _ -> new HashMap<>()).putIfAbsent(key, value);
    if (first != null && !first.equals(value)) {
      found(rule, key, first + " and " + value);
    }
  }

  private void requireKnown(Operation operation) {
    boolean isEmpty = operation.result().isEmpty();
    if (operation.function().equals(BY_ID) && isEmpty) {
      requireNotShown(idShownNanos, operation.key(), operation);
    } else if (operation.function().equals(BY_VERSION) && isEmpty) {
      requireNotShown(placeShownNanos, operation.key(), operation);
    } else if (operation.function().equals(FINAL)) {
      Set<String> missing = new TreeSet<>(placeShownNanos.keySet());
      entries(operation).forEach(entry -> missing.remove(entry.place()));
      missing.forEach(place -> requireNotShown(placeShownNanos, place, operation));
    }
  }

  private void requireNotShown(Map<String, Long> shownNanos, String key, Operation miss) {
    if (shownNanos.getOrDefault(key, Operation.NEVER) < miss.invokedNanos()) {
      found("lost", key, "node " + miss.node() + " lacks it in operation " + miss.id());
    }
  }

  private void found(String rule, String key, String details) {
    Finding finding = new Finding(rule, key, details);
    if (!findings.contains(finding)
        && counts.merge(rule, 1, Integer::sum) <= FINDINGS_PER_RULE_MAX) {
      findings.add(finding);
    }
  }
}
