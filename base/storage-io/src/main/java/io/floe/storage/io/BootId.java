package io.floe.storage.io;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;

/// The kernel's name of its own start. Where there is none each process takes the machine for a new
/// one: that doubts too much, never too little.
///
/// Source: `random(4)`, `/proc/sys/kernel/random/boot_id`.
final class BootId {
  static final String CURRENT = read(Path.of("/proc/sys/kernel/random/boot_id"));

  private BootId() {}

  static String read(Path file) {
    try {
      return Files.readString(file).strip();
    } catch (IOException e) {
      return UUID.randomUUID().toString();
    }
  }
}
