package io.floe.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// Where a benchmark that draws charts puts them.
public final class ChartOption {
  @Option(names = "--charts", paramLabel = "DIR", description = "Also draw SVG charts into DIR.")
  @Nullable Path directory;

  /// Fails before the run, not after it, if the directory cannot be made.
  public void prepare() throws IOException {
    if (directory != null) {
      Files.createDirectories(directory);
    }
  }

  public void write(String name, String svg) throws IOException {
    if (directory != null) {
      Files.writeString(directory.resolve(name + ".svg"), svg);
    }
  }
}
