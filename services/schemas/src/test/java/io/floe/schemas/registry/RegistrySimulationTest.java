package io.floe.schemas.registry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.model.metadata.FeatureLevel;
import io.floe.model.schema.RegistryMode;
import io.floe.model.schema.RegistrySettings;
import io.floe.model.schema.SchemaChange;
import io.floe.model.schema.SchemaLimits;
import io.floe.model.schema.SchemaRefusal;
import io.floe.model.schema.SchemaRefusal.Cause;
import io.floe.model.schema.SchemaRules;
import io.floe.model.schema.SchemaState;
import io.floe.model.schema.StoredSchema;
import io.floe.model.schema.Subject;
import io.floe.model.schema.SubjectVersion;
import io.floe.schemas.SchemaCache;
import io.floe.schemas.Versions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Clients race through lagging nodes, with deletions, imports and recoveries that lose changes.
///
/// Each schema is `{"maximum": n}`, so a version is backward compatible if its `n` is not lower.
final class RegistrySimulationTest {
  private static final int SEEDS = Boolean.getBoolean("floe.test.full") ? 1_000 : 40;
  private static final int OPERATIONS = 150;
  private static final SchemaCache CACHE = new SchemaCache();

  enum Bug {
    RACING_REGISTRATIONS_BOTH_PASS("a version reads its predecessor"),
    LAGGING_NODE_ANSWERS_ALONE("a completed registration is found"),
    DELETED_ID_IS_FORGOTTEN("an id keeps its meaning"),
    RECOVERY_SKIPS_NO_IDS("an id keeps its meaning");

    private final String invariant;

    Bug(String invariant) {
      this.invariant = invariant;
    }
  }

  @Test
  void keepsItsInvariants() {
    IntStream.range(0, SEEDS).forEach(seed -> new Run(seed, null).run());
  }

  @ParameterizedTest
  @EnumSource
  void catchesAPlantedBug(Bug bug) {
    assertThatThrownBy(() -> IntStream.range(0, SEEDS).forEach(seed -> new Run(seed, bug).run()))
        .isInstanceOf(AssertionError.class)
        .hasMessageContaining(bug.invariant);
  }

  private static final class Run implements RegistryStore {
    private final int seed;
    private final Bug bug;
    private final Random random;
    private final Registry registry = new Registry(this, CACHE);
    private final List<SchemaState> log = new ArrayList<>(List.of(SchemaState.EMPTY));
    private final Map<Integer, Integer> meanings = new HashMap<>();
    private int racing;

    Run(int seed, Bug bug) {
      this.seed = seed;
      this.bug = bug;
      this.random = new Random(seed);
    }

    void run() {
      for (int i = 0; i < OPERATIONS; i++) {
        if (random.nextInt(50) == 0) {
          SchemaState surviving = local();
          log.clear();
          log.add(
              bug == Bug.RECOVERY_SKIPS_NO_IDS
                  ? surviving
                  : surviving.skipping(SchemaLimits.RECOVERY_MARGIN));
        }
        operate();
      }
    }

    @Override
    public SchemaState local() {
      return log.get(Math.max(0, log.size() - 1 - random.nextInt(4)));
    }

    @Override
    public SchemaState latest() {
      return bug == Bug.LAGGING_NODE_ANSWERS_ALONE ? local() : log.getLast();
    }

    @Override
    public FeatureLevel featureLevel() {
      return FeatureLevel.HIGHEST;
    }

    @Override
    public boolean isAbandoned() {
      return false;
    }

    /// Other clients run while the command is on its way.
    @Override
    public boolean propose(SchemaChange change, long checkedRevision) {
      if (racing < 3 && random.nextBoolean()) {
        racing++;
        operate();
        racing--;
      }
      SchemaState before = log.getLast();
      try {
        SchemaChange decided =
            SchemaRules.decide(
                before,
                change,
                bug == Bug.RACING_REGISTRATIONS_BOTH_PASS ? before.revision() : checkedRevision);
        if (decided != null) {
          checkStep(before, decided);
          log.add(
              bug == Bug.DELETED_ID_IS_FORGOTTEN
                  ? withoutDeletedIds(before.apply(decided))
                  : before.apply(decided));
        }
        return true;
      } catch (SchemaRefusal _) {
        return false;
      }
    }

    private static SchemaState withoutDeletedIds(SchemaState state) {
      SchemaState.Draft draft = new SchemaState.Draft();
      draft.revision = state.revision();
      draft.settingsRevision = state.settingsRevision();
      state.settings().forEach(draft::putSettings);
      for (Subject subject : state.subjects().values()) {
        for (Subject.Version version : subject.all()) {
          draft.putId(version.id(), state.schema(version).fingerprint());
          draft.putSchema(version.id(), state.schema(version));
          draft.putVersion(subject.name(), subject.revision(), version);
        }
      }
      return draft.done();
    }

    private void checkStep(SchemaState before, SchemaChange change) {
      if (change instanceof SchemaChange.Register(String name, StoredSchema schema, int id, _)) {
        check(
            meanings.computeIfAbsent(id, _ -> maximum(schema)) == maximum(schema),
            "an id keeps its meaning");
        Subject subject = before.subjects().get(name);
        if (before.mode(name) != RegistryMode.IMPORT
            && subject != null
            && !subject.live().isEmpty()) {
          check(
              maximum(schema) >= maximum(before.schema(subject.live().getLast())),
              "a version reads its predecessor");
        }
      }
    }

    private static int maximum(StoredSchema schema) {
      return Integer.parseInt(schema.text().text().replaceAll("\\D", ""));
    }

    private void operate() {
      String subject = random.nextBoolean() ? "a" : "b";
      try {
        switch (random.nextInt(10)) {
          case 0, 1 -> registry.delete(subject, random.nextInt(2) - 1, random.nextBoolean());
          case 2 -> importAtAnIdOfThisCluster();
          default -> register(subject);
        }
      } catch (SchemaRefusal refusal) {
        check(refusal.kind() != Cause.STALE, "a change ends");
      }
    }

    private Registry.Submission submission(String subject, int maximum, int id) {
      return new Registry.Submission(
          subject, RegistryTest.definition("{'maximum':" + maximum + "}"), false, id, 0);
    }

    /// Nothing can protect the ids that a recovery has lost from an import.
    private void importAtAnIdOfThisCluster() {
      registry.change(
          "i",
          _ ->
              new SchemaChange.Configure("i", RegistrySettings.NONE.withMode(RegistryMode.IMPORT)));
      SchemaState state = log.getLast();
      List<Integer> ids = new ArrayList<>(state.fingerprints().keySet());
      ids.add(state.nextId() + random.nextInt(3));
      registry.register(submission("i", random.nextInt(200), ids.get(random.nextInt(ids.size()))));
    }

    private void register(String subject) {
      int maximum = random.nextInt(200);
      Subject.Version version = registry.register(submission(subject, maximum, 0)).version();
      check(meanings.get(version.id()) == maximum, "an id keeps its meaning");
      if (log.getLast().isLive(new SubjectVersion(subject, version.number()))) {
        try {
          registry.version(subject, version.number(), false);
          check(
              registry.version(subject, Versions.LATEST, false).version().number()
                  >= version.number(),
              "a completed registration is found");
        } catch (SchemaRefusal _) {
          check(false, "a completed registration is found");
        }
      }
    }

    private void check(boolean holds, String invariant) {
      assertThat(holds).as("seed %d: %s", seed, invariant).isTrue();
    }
  }
}
