package io.floe.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.floe.cli.process.Launcher;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// The generated pages of `docs/reference` are current. `./floe dev docs` rewrites them.
final class ReferencePagesTest {
  private static void assertCurrent(String name, String generated) throws IOException {
    Path page = Launcher.home().resolve("docs/reference").resolve(name);
    if (Boolean.getBoolean("floe.docs.write")) {
      Files.writeString(page, generated);
    }
    assertThat(page).as("out of date: run ./floe dev docs").hasContent(generated);
  }

  @Test
  void commandLinePageIsCurrent() throws IOException {
    assertCurrent("cli.md", CommandReference.render());
  }

  @Test
  void configurationPageIsCurrent() throws IOException {
    assertCurrent("configuration.md", new ConfigurationReference(Launcher.home()).render());
  }

  @Test
  void configurationPageHasEverySetting() throws IOException {
    assertThat(ConfigFactory.defaultReference().withOnlyPath("floe").entrySet())
        // System properties, such as floe.root, are merged into the reference.
        .filteredOn(setting -> setting.getValue().origin().resource() != null)
        .map(Map.Entry::getKey)
        .containsExactlyInAnyOrderElementsOf(new ConfigurationReference(Launcher.home()).keys());
  }
}
