package io.floe.testsupport.disk;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.CRC32;

/// A fingerprint of a directory tree, to show that an operation changed nothing in it.
public final class DirectoryContents {
  private DirectoryContents() {}

  /// The size and checksum of every file, by its relative path.
  public static SortedMap<String, String> of(Path directory) throws IOException {
    SortedMap<String, String> contents = new TreeMap<>();
    try (Stream<Path> paths = Files.walk(directory)) {
      for (Path file : paths.filter(Files::isRegularFile).toList()) {
        byte[] bytes = Files.readAllBytes(file);
        // Not CRC32C: that is the same for all data that ends with its own CRC32C.
        CRC32 crc = new CRC32();
        crc.update(bytes);
        contents.put(directory.relativize(file).toString(), bytes.length + "/" + crc.getValue());
      }
    }
    return contents;
  }
}
