package io.floe.compatibility;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;
import org.jspecify.annotations.Nullable;

/// A zip file with a data directory and `contents.txt`, which lists what the directory holds.
///
/// The list is made from what the writer sent and what the release acknowledged. It is never read
/// back from Floe, so a bug that is shared by writing and reading cannot hide in it.
final class Fixture {
  private static final String CONTENTS = "contents.txt";
  private static final int LITERAL_BYTES_MAX = 48;

  private Fixture() {}

  static void pack(Path directory, List<String> contents, Path zip) throws IOException {
    try (ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(zip));
        Stream<Path> files = Files.walk(directory)) {
      out.setLevel(Deflater.BEST_COMPRESSION);
      out.putNextEntry(new ZipEntry(CONTENTS));
      out.write((String.join("\n", contents) + "\n").getBytes(StandardCharsets.UTF_8));
      for (Path file : files.sorted().skip(1).toList()) {
        boolean isDirectory = Files.isDirectory(file);
        ZipEntry entry = new ZipEntry(directory.relativize(file) + (isDirectory ? "/" : ""));
        entry.setLastModifiedTime(Files.getLastModifiedTime(file));
        out.putNextEntry(entry);
        if (!isDirectory) {
          Files.copy(file, out);
        }
      }
    }
  }

  /// Restores the files with their modification times, and returns the list of contents.
  static List<String> unpack(Path zip, Path directory) throws IOException {
    try (ZipFile in = new ZipFile(zip.toFile())) {
      for (ZipEntry entry : in.stream().toList()) {
        Path file = directory.resolve(entry.getName());
        if (entry.isDirectory()) {
          Files.createDirectories(file);
        } else {
          Files.copy(in.getInputStream(entry), file);
          Files.setLastModifiedTime(file, entry.getLastModifiedTime());
        }
      }
    }
    List<String> contents = Files.readAllLines(directory.resolve(CONTENTS));
    Files.delete(directory.resolve(CONTENTS));
    return contents;
  }

  /// One line of the list. Byte arrays appear in hexadecimal, long ones as their SHA-256 digest.
  static String line(@Nullable Object... words) {
    StringBuilder line = new StringBuilder();
    for (Object word : words) {
      line.append(line.isEmpty() ? "" : " ");
      line.append(word instanceof byte[] bytes ? describe(bytes) : word);
    }
    return line.toString();
  }

  /// The words of each line that begins with the word `kind`.
  static List<List<String>> select(List<String> contents, String kind) {
    return contents.stream()
        .filter(line -> line.startsWith(kind + " "))
        .map(line -> List.of(line.split(" ", -1)))
        .toList();
  }

  static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private static String describe(byte[] bytes) {
    if (bytes.length <= LITERAL_BYTES_MAX) {
      return "0x" + HexFormat.of().formatHex(bytes);
    }
    try {
      return "sha256:"
          + HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has SHA-256", e);
    }
  }
}
