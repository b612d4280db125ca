package io.floe.cli.debug;

import io.floe.cli.http.HttpOption;
import io.floe.cli.options.HelpOption;
import io.floe.cli.output.CommandFailure;
import io.floe.cli.output.ExitCodes;
import io.floe.cli.output.StandardOutput;
import io.floe.cli.output.Terminal;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `floe debug bundle`.
@Command(
    name = "bundle",
    description = "Collect what a bug report needs from every node into a zip file.",
    sortOptions = false,
    footer = {
      "",
      "Examples:",
      "  floe debug bundle",
      "  floe debug bundle --http 10.0.0.2:9640 --output incident.zip",
      "",
      "It holds findings, nodes, topics and groups, and each node's metrics, threads,",
      "recent log lines and settings. It holds no records, and secrets are redacted.",
      "What cannot be collected is listed, and the exit code is still 0.",
    })
final class BundleCommand implements Callable<Integer> {
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmssX").withZone(ZoneOffset.UTC);

  @Mixin HelpOption help = new HelpOption();

  @Option(
      names = {"-o", "--output"},
      paramLabel = "FILE",
      description = "A new file, or - for standard output (default: floe-debug-TIME.zip).")
  @Nullable Path output;

  @Mixin HttpOption http = new HttpOption();

  @Override
  public Integer call() {
    Instant now = Instant.now();
    String name = "floe-debug-" + TIME.format(now);
    Path file = output == null ? Path.of(name + ".zip") : output;
    boolean isStandardOutput = file.toString().equals("-");
    if (!isStandardOutput) {
      requireNew(file);
    }
    Bundle bundle = Bundle.collect(http.client(), now);
    Terminal terminal = Terminal.standardError();
    bundle.missing().forEach((part, reason) -> terminal.warn("missing " + part + ": " + reason));
    try (StandardOutput out = StandardOutput.open()) {
      if (isStandardOutput) {
        bundle.write(out, name);
      } else {
        save(bundle, name, file);
        out.line(file.toString());
      }
    } catch (IOException e) {
      String reason = e instanceof AccessDeniedException ? "permission denied" : e.getMessage();
      throw new CommandFailure("cannot write " + file + ": " + reason, e);
    }
    return ExitCodes.OK;
  }

  /// Fails before the collection, which can take a while.
  private static void requireNew(Path file) {
    if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
      throw new CommandFailure("'" + file + "' exists; give --output the name of a new file");
    }
    Path directory = file.toAbsolutePath().getParent();
    if (directory != null && !Files.isDirectory(directory)) {
      throw new CommandFailure("cannot write " + file + ": there is no directory " + directory);
    }
  }

  private static void save(Bundle bundle, String name, Path file) throws IOException {
    OutputStream out =
        Channels.newOutputStream(
            Files.newByteChannel(
                file,
                Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
                PosixFilePermissions.asFileAttribute(
                    PosixFilePermissions.fromString("rw-------"))));
    try {
      bundle.write(out, name);
    } catch (IOException e) {
      Files.deleteIfExists(file);
      throw e;
    }
  }
}
