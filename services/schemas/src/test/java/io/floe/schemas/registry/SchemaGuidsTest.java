package io.floe.schemas.registry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.model.schema.SchemaFormat;
import io.floe.model.schema.SchemaReference;
import io.floe.model.schema.SubjectVersion;
import io.floe.schemas.Examples;
import io.floe.schemas.SchemaGuids;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

final class SchemaGuidsTest {
  private static final UUID FOREIGN = new UUID(1, 2);

  private final MemoryRegistry node = new MemoryRegistry(SchemaFormat.JSON);
  private final SchemaGuids guids = new SchemaGuids();

  /// Records have these. The value is the MD5 of `{"$ref":"a.json"}a.jsona` and the bytes 0, 0, 0,
  /// 1.
  @Test
  void aGuidNeverChanges() {
    node.register("a", "{}");
    int id = node.register("b", "{ '$ref': 'a.json' }", new SchemaReference("a.json", "a", 1));

    assertThat(SchemaGuids.of(node.state, id)).hasToString("325c9445-55d1-f5f7-86a2-3702598eda40");
    assertThat(guids.ids(node.state, SchemaGuids.parse("325C944555D1F5F786A23702598EDA40")))
        .containsExactly(id);
  }

  @Test
  void aGuidIsFoundUntilItsSchemaIsDeletedPermanently() {
    assertThatThrownBy(() -> guids.ids(node.state, FOREIGN)).hasMessageContaining("no schema");
    int id = node.register("a", "{}");
    UUID guid = SchemaGuids.of(node.state, id);
    node.registry.delete("a", 0, false);
    assertThat(guids.ids(node.state, guid)).containsExactly(id);

    node.registry.delete("a", 0, true);
    assertThatThrownBy(() -> guids.ids(node.state, guid)).hasMessageContaining("no schema");
  }

  @Test
  void anImportedGuidIsServedAndKeepsItsMeaning() {
    Registry.Found one = node.importAs("a", 5, "{}");
    UUID computed = SchemaGuids.of(node.state, 5);
    node.registry.importGuid(one, computed);
    assertThat(node.state.importedGuids()).isEmpty();

    assertThat(SchemaGuids.of(node.registry.importGuid(one, FOREIGN).state(), 5))
        .isEqualTo(FOREIGN);
    assertThat(guids.ids(node.state, FOREIGN))
        .isEqualTo(guids.ids(node.state, computed))
        .containsExactly(5);
    assertThatThrownBy(() -> node.registry.importGuid(one, new UUID(3, 4)))
        .hasMessageContaining("id 5 has the GUID");
    assertThatThrownBy(() -> node.registry.importGuid(node.importAs("b", 6, "true"), FOREIGN))
        .hasMessageContaining("belongs to the schema with id 5");
    node.registry.importGuid(node.importAs("c", 7, "{}"), FOREIGN);
    assertThat(guids.ids(node.state, FOREIGN)).containsExactly(5, 7);
  }

  @Test
  void anImportSendsTheGuidsThatTheTargetMayLack() {
    node.register("here", "true");
    UUID ofEmpty = SchemaGuids.compute(Examples.json("{}").stored());

    ImportPlan plan =
        ImportPlan.of(
            List.of(
                source("here", 1, FOREIGN, "true"),
                source("plain", 2, ofEmpty, "{}"),
                source("foreign", 3, new UUID(3, 4), "false"),
                source("none", 4, null, "{'a':1}")),
            List.of(ImportPlan.KnownId.of(node.state, 1)));

    assertThat(plan.foreignGuids()).map(ImportPlan.SourceVersion::id).containsExactly(1, 3);
  }

  private ImportPlan.SourceVersion source(String subject, int id, UUID guid, String text) {
    return new ImportPlan.SourceVersion(
        new SubjectVersion(subject, 1), id, guid, false, node.definition(text));
  }
}
