package io.floe.distribution;

import io.floe.cli.Floe;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import picocli.AutoComplete;

/// Adds the SBOM, the licence files and the completion script to an archive's top folder.
///
/// Arguments: the directory of `libraries.conf`, the top folder, and Floe's version. `FLOE_HOME`
/// must be the top folder, so that the completion offers the commands of an archive.
public final class GeneratedFiles {
  private GeneratedFiles() {}

  public static void main(String[] args) throws IOException {
    Path licenses = Path.of(args[0]);
    Path root = Path.of(args[1]);
    List<Library> libraries;
    try (Stream<Path> files = Files.list(root.resolve("lib"))) {
      libraries =
          files
              .filter(file -> file.toString().endsWith(".jar"))
              .sorted()
              .map(new LibraryCatalog(licenses)::identify)
              .toList();
    } catch (IllegalArgumentException e) {
      System.err.println("floe: " + e.getMessage());
      System.exit(1);
      return;
    }
    Sbom.write(root.resolve("sbom.cdx.json"), args[2], libraries);
    new LicenseFiles(licenses).write(root.resolve("licenses"), libraries);
    Files.writeString(
        Files.createDirectories(root.resolve("share/completion")).resolve("floe.bash"),
        AutoComplete.bash("floe", Floe.commandLine()));
  }
}
