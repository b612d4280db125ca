package io.floe.consensus.metadata.core;

import static io.floe.consensus.metadata.core.MetadataVersion.V1;
import static io.floe.consensus.metadata.core.MetadataVersion.V13;
import static io.floe.consensus.metadata.core.MetadataVersion.V7;
import static io.floe.model.bytes.Formats.U8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.model.metadata.FeatureLevel;
import java.util.List;
import org.junit.jupiter.api.Test;

class VersionedUnionTest {
  private sealed interface Command {}

  private record Old(int size) implements Command {}

  private sealed interface Feature extends Command {}

  private record Added() implements Feature {}

  private static VersionedUnion.Builder<Command> oldCommands() {
    return VersionedUnion.of(Command.class)
        .add(1, c -> c.size() == 0 ? V1 : V7, Old.class, V7.added(U8, 0));
  }

  @Test
  void aForgottenCommandGetsNoVersion() {
    assertThatThrownBy(() -> oldCommands().build())
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("Added has no format");
  }

  @Test
  void aCommandHasTheVersionAndLevelOfItsDeclaration() {
    VersionedUnion<Command> commands = oldCommands().add(2, V13, Added.class).build();

    assertThat(commands.encode(new Old(0))).containsExactly(1, 1);
    assertThat(commands.encode(new Old(5))).containsExactly(7, 1, 5);
    assertThat(commands.encode(new Added())).containsExactly(13, 2);
    assertThat(commands.versionOf(new Added()).level()).isEqualTo(FeatureLevel.MIRRORS);
  }

  @Test
  void versionsCountFromOneAndTheirLevelsNeverFall() {
    List<MetadataVersion> versions = List.of(MetadataVersion.values());
    for (int i = 0; i < versions.size(); i++) {
      assertThat(versions.get(i).number()).isEqualTo(i + 1);
    }
    assertThat(versions.stream().map(MetadataVersion::level).toList()).isSorted();
  }
}
