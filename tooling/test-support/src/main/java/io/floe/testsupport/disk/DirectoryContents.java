package io.floe.testsupport.disk;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.CRC32;

/// What a directory tree contains.
public final class DirectoryContents {
  private DirectoryContents() {}

  /// The sorted files of a tree that a running store may change. [Files#walk] would fail on a file
  /// that is renamed or deleted during the walk.
  public static List<Path> files(Path directory) {
    List<Path> files = new ArrayList<>();
    try (Stream<Path> entries = Files.list(directory)) {
      for (Path entry : entries.sorted().toList()) {
        if (Files.isDirectory(entry)) {
          files.addAll(files(entry));
        } else {
          files.add(entry);
        }
      }
    } catch (NoSuchFileException deleted) {
      return List.of();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return files;
  }

  /// The size and checksum of every file by its relative path, to show that nothing has changed.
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
