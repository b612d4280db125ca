package io.floe.schemas.registry;

import static io.floe.schemas.Examples.quoted;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.model.metadata.FeatureLevel;
import io.floe.model.schema.CompatibilityLevel;
import io.floe.model.schema.RegistryMode;
import io.floe.model.schema.RegistrySettings;
import io.floe.model.schema.SchemaChange;
import io.floe.model.schema.SchemaFormat;
import io.floe.model.schema.SchemaLimits;
import io.floe.model.schema.SchemaReference;
import io.floe.model.schema.SchemaRefusal;
import io.floe.model.schema.SchemaRefusal.Cause;
import io.floe.model.schema.SchemaRules;
import io.floe.model.schema.SchemaState;
import io.floe.model.schema.Subject;
import io.floe.model.schema.SubjectVersion;
import io.floe.schemas.SchemaCache;
import io.floe.schemas.SchemaDefinition;
import io.floe.schemas.Versions;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class RegistryTest implements RegistryStore {
  private SchemaState state = SchemaState.EMPTY;
  private final Registry registry = new Registry(this, new SchemaCache());

  @Override
  public SchemaState local() {
    return state;
  }

  @Override
  public SchemaState latest() {
    return state;
  }

  @Override
  public boolean propose(SchemaChange change, long checkedRevision) {
    state = state.apply(SchemaRules.decide(state, change, checkedRevision));
    return true;
  }

  @Override
  public FeatureLevel featureLevel() {
    return FeatureLevel.HIGHEST;
  }

  @Override
  public boolean isAbandoned() {
    return false;
  }

  static SchemaDefinition definition(String text, SchemaReference... references) {
    return new SchemaDefinition(SchemaFormat.JSON, quoted(text), List.of(references));
  }

  private Subject.Version register(String subject, String text, SchemaReference... references) {
    return registry
        .register(new Registry.Submission(subject, definition(text, references), false, 0, 0))
        .version();
  }

  private Subject.Version importAs(String subject, int version, int id, String text) {
    return registry
        .register(new Registry.Submission(subject, definition(text), false, id, version))
        .version();
  }

  private void configure(String subject, CompatibilityLevel level, RegistryMode mode) {
    registry.change(
        subject, _ -> new SchemaChange.Configure(subject, new RegistrySettings(level, null, mode)));
  }

  private void purge(String subject) {
    registry.delete(subject, 0, false);
    registry.delete(subject, 0, true);
  }

  private static Cause refused(Runnable change) {
    try {
      change.run();
      return null;
    } catch (SchemaRefusal refusal) {
      return refusal.kind();
    }
  }

  /// Version 1 allows the values 1 and 2, and version 2 allows 2 and 3.
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
      NONE                | 2;2,3;1,2,3;2,3,4;3;9
      BACKWARD            | 2,3;1,2,3;2,3,4
      BACKWARD_TRANSITIVE | 1,2,3
      FORWARD             | 2;2,3;3
      FORWARD_TRANSITIVE  | 2
      FULL                | 2,3
      FULL_TRANSITIVE     | ''
      """)
  void eachLevelAcceptsExactlyItsSchemas(CompatibilityLevel level, String accepted) {
    configure("", CompatibilityLevel.NONE, null);
    register("s", "{'enum':[1,2]}");
    register("s", "{'enum':[2,3]}");
    configure("s", level, null);
    SchemaState before = state;

    List<String> passed = new ArrayList<>();
    for (String values : "2;2,3;1,2,3;2,3,4;3;9".split(";", -1)) {
      String text = "{'title':'new','enum':[" + values + "]}";
      state = before;
      boolean isCompatible =
          registry.check(new Registry.Submission("s", definition(text), false, 0, 0), 0).isEmpty();
      assertThat(refused(() -> register("s", text)))
          .isEqualTo(isCompatible ? null : Cause.INCOMPATIBLE);
      if (isCompatible) {
        passed.add(values);
      }
    }
    assertThat(String.join(";", passed)).isEqualTo(accepted);
  }

  @Test
  void equalSchemasShareAnIdAndRegisteringAgainWritesNothing() {
    assertThat(register("a", "{'type':'null'}")).isEqualTo(new Subject.Version(1, 1, false));
    assertThat(register("b", "{ 'type': 'null' }")).isEqualTo(new Subject.Version(1, 1, false));
    assertThat(register("a", "{}")).isEqualTo(new Subject.Version(2, 2, false));
    assertThat(register("a", "{'type':'null'}").number()).isOne();
    assertThat(state.revision()).isEqualTo(3);
  }

  @Test
  void aNormalizedSchemaFindsAVersionThatIsNot() {
    register("a", "{'type':'null','title':'t'}");
    SchemaDefinition reordered = definition("{'title':'t','type':'null'}");

    assertThat(
            refused(
                () -> registry.lookUp(new Registry.Submission("a", reordered, false, 0, 0), false)))
        .isEqualTo(Cause.UNKNOWN_SCHEMA);
    assertThat(
            registry
                .register(new Registry.Submission("a", reordered, true, 0, 0))
                .version()
                .number())
        .isOne();
  }

  @Test
  void anIdKeepsItsMeaningAfterAPermanentDeletion() {
    register("a", "{'type':'null'}");
    purge("a");
    assertThat(state.schema(1)).isNull();
    assertThat(state.sizeBytes()).isEqualTo(SchemaLimits.ID_BYTES);

    assertThat(register("a", "{}")).isEqualTo(new Subject.Version(1, 2, false));
    assertThat(register("b", "{'type':'null'}").id()).isOne();
    purge("b");
    configure("c", null, RegistryMode.IMPORT);
    assertThat(refused(() -> importAs("c", 1, 1, "true"))).isEqualTo(Cause.NOT_PERMITTED);
  }

  @Test
  void deletesInTwoSteps() {
    register("a", "{'type':'null'}");
    register("a", "{}");
    configure("a", CompatibilityLevel.FULL, null);

    assertThat(refused(() -> registry.delete("a", 2, true)))
        .isEqualTo(Cause.VERSION_NOT_SOFT_DELETED);
    assertThat(registry.delete("a", Versions.LATEST, false)).containsExactly(2);
    assertThat(refused(() -> registry.delete("a", 2, false))).isEqualTo(Cause.VERSION_SOFT_DELETED);
    assertThat(refused(() -> registry.delete("a", 3, false))).isEqualTo(Cause.UNKNOWN_VERSION);
    assertThat(refused(() -> registry.delete("a", 0, true)))
        .isEqualTo(Cause.SUBJECT_NOT_SOFT_DELETED);
    assertThat(registry.delete("a", 0, false)).containsExactly(1);
    assertThat(refused(() -> registry.delete("a", 0, false))).isEqualTo(Cause.SUBJECT_SOFT_DELETED);
    assertThat(state.schema(2)).isNotNull();
    assertThat(state.settings()).isEmpty();
    assertThat(register("a", "{}")).isEqualTo(new Subject.Version(3, 2, false));
  }

  @Test
  void aReferencedVersionOutlivesItsReferrers() {
    SchemaReference reference = new SchemaReference("r", "a", 1);
    assertThat(refused(() -> register("b", "{'$ref':'r'}", reference)))
        .isEqualTo(Cause.INVALID_SCHEMA);
    register("a", "{}");
    register("b", "{'$ref':'r'}", reference);

    assertThat(refused(() -> registry.delete("a", 1, false))).isEqualTo(Cause.REFERENCED);
    registry.delete("b", 0, false);
    registry.delete("a", 0, false);
    assertThat(refused(() -> register("c", "{'$ref':'r'}", reference)))
        .isEqualTo(Cause.INVALID_SCHEMA);
    assertThat(refused(() -> registry.delete("a", 0, true))).isEqualTo(Cause.REFERENCED);
    registry.delete("b", 0, true);
    assertThat(registry.delete("a", 0, true)).containsExactly(1);
  }

  @Test
  void importsKeepIdsAndVersionsWithoutChecks() {
    assertThat(refused(() -> importAs("a", 5, 100, "{}"))).isEqualTo(Cause.NOT_PERMITTED);
    configure("", null, RegistryMode.IMPORT);

    assertThat(importAs("a", 5, 100, "{}")).isEqualTo(new Subject.Version(5, 100, false));
    assertThat(importAs("a", 6, 7, "{'required':true}").id()).isEqualTo(7);
    assertThat(importAs("b", 1, 101, "{}").id()).isEqualTo(101);
    assertThat(refused(() -> importAs("a", 5, 102, "true"))).isEqualTo(Cause.NOT_PERMITTED);
    assertThat(refused(() -> importAs("a", 7, Integer.MAX_VALUE, "true")))
        .isEqualTo(Cause.NOT_PERMITTED);
    assertThat(refused(() -> register("c", "true"))).isEqualTo(Cause.NOT_PERMITTED);
    configure("", null, null);
    assertThat(register("b", "{}").id()).isEqualTo(101);
    assertThat(register("c", "true").id()).isEqualTo(102);
  }

  @Test
  void aReadOnlySubjectOnlyConfirmsWhatItHas() {
    register("a", "{}");
    configure("a", null, RegistryMode.READWRITE);
    configure("", null, RegistryMode.READONLY_OVERRIDE);

    assertThat(register("a", "{}").id()).isOne();
    assertThat(refused(() -> register("a", "true"))).isEqualTo(Cause.NOT_PERMITTED);
    assertThat(refused(() -> registry.delete("a", 0, false))).isEqualTo(Cause.NOT_PERMITTED);
    assertThat(refused(() -> configure("a", CompatibilityLevel.NONE, RegistryMode.READWRITE)))
        .isEqualTo(Cause.NOT_PERMITTED);
    configure("", null, RegistryMode.READONLY);
    assertThat(register("a", "true").number()).isEqualTo(2);
  }

  static String noise(Random random, int bytes) {
    byte[] noise = new byte[bytes];
    random.nextBytes(noise);
    return "{'title':'" + Base64.getEncoder().encodeToString(noise) + "'}";
  }

  @Test
  void refusesMoreThanItsLimits() {
    Random random = new Random(1);
    assertThat(refused(() -> register("large", noise(random, 125_000)))).isEqualTo(Cause.TOO_LARGE);
    assertThat(
            refused(
                () ->
                    IntStream.range(0, 150)
                        .forEach(i -> register("s" + i, noise(random, 120_000)))))
        .isEqualTo(Cause.FULL);
    assertThat(state.sizeBytes())
        .isBetween(
            SchemaLimits.REGISTRY_BYTES_MAX - 125_000L, (long) SchemaLimits.REGISTRY_BYTES_MAX);
    purge("s0");
    assertThat(register("again", noise(random, 120_000)).number()).isOne();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "..", "a\nb", ":.context:a", "\ud800"})
  void refusesANameThatASubjectCannotHave(String name) {
    assertThat(refused(() -> register(name, "{}"))).isEqualTo(Cause.INVALID_SUBJECT);
  }

  @Test
  void plansAnImportWithReferencesFirstAndListsAllConflicts() {
    register("present", "{'const':1}");
    register("taken", "{'const':2}");
    List<ImportPlan.KnownId> known =
        List.of(ImportPlan.KnownId.of(state, 1), ImportPlan.KnownId.of(state, 2));
    SchemaReference toZ = new SchemaReference("r", "z", 3);
    List<ImportPlan.SourceVersion> source =
        new ArrayList<>(
            List.of(
                source("a", 1, 11, true, "{'$ref':'r'}", toZ),
                source("z", 3, 10, true, "{}"),
                source("present", 1, 1, false, "{ 'const':1}")));

    ImportPlan plan = ImportPlan.of(source, known);
    assertThat(plan.conflicts()).isEmpty();
    assertThat(plan.presentCount()).isOne();
    assertThat(plan.registrations()).map(ImportPlan.SourceVersion::id).containsExactly(10, 11);
    assertThat(plan.deletions()).map(SubjectVersion::subject).containsExactly("a", "z");

    source.add(source("b", 1, 2, false, "true"));
    source.add(source("c", 1, 12, false, "{"));
    source.add(source("d", 1, 13, false, "{}", new SchemaReference("r", "d", 1)));
    source.add(source("e", 1, 14, false, "{}", toZ));
    source.add(source("f", 1, 15, false, noise(new Random(1), 125_000)));
    source.add(source("taken", 1, 16, false, "{'const':2}"));
    assertThat(String.join("\n", ImportPlan.of(source, known).conflicts()))
        .hasLineCount(6)
        .containsSubsequence(
            "id 2 belongs to another",
            "not valid JSON",
            "nested more than",
            "which is deleted",
            "the limit is",
            "has id 2 here");
  }

  private static ImportPlan.SourceVersion source(
      String subject,
      int version,
      int id,
      boolean isDeleted,
      String text,
      SchemaReference... references) {
    return new ImportPlan.SourceVersion(
        new SubjectVersion(subject, version), id, null, isDeleted, definition(text, references));
  }
}
