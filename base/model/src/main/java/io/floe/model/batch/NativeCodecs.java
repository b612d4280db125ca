package io.floe.model.batch;

import com.github.luben.zstd.util.Native;
import io.floe.model.TemporaryDirectories;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.xerial.snappy.Snappy;
import org.xerial.snappy.SnappyError;

/// Makes the native libraries of snappy and zstd loadable on hosts with a restricted temporary
/// directory.
///
/// Both unpack themselves into `java.io.tmpdir` at their first use, and snappy stays with its
/// slower Java code after a failure. If that directory is read-only or mounted `noexec`, they are
/// loaded here from a private directory elsewhere, which is removed at once. LZ4 falls back to Java
/// code by itself.
///
/// Thread-safety: any thread.
public final class NativeCodecs {
  private static boolean isPrepared;

  private NativeCodecs() {}

  /// To be called before either library is used; cheap after the first success.
  ///
  /// @param preferred places to try after `java.io.tmpdir` and before the usual alternatives
  /// @return false if no place allows programs to be written and run
  public static synchronized boolean prepare(Path... preferred) {
    if (isPrepared) {
      return true;
    }
    Path directory = createExecutable(TemporaryDirectories.standard());
    if (directory == null) {
      List<Path> places = new ArrayList<>(List.of(preferred));
      places.addAll(TemporaryDirectories.alternatives());
      for (int i = 0; directory == null && i < places.size(); i++) {
        directory = createExecutable(places.get(i));
      }
      if (directory == null) {
        return false;
      }
      load("org.xerial.snappy.tempdir", directory, () -> Snappy.getNativeLibraryVersion());
      load("ZstdTempFolder", directory, Native::load);
    }
    delete(directory);
    isPrepared = true;
    return true;
  }

  /// A new directory whose files can be executed, or null.
  private static @Nullable Path createExecutable(Path parent) {
    Path directory;
    try {
      directory = Files.createTempDirectory(parent, ".floe-native-");
    } catch (IOException e) {
      return null;
    }
    try {
      Path probe = Files.write(directory.resolve("probe"), new byte[1]);
      // access(2) denies execution on a noexec mount, whatever the file's mode.
      if (probe.toFile().setExecutable(true) && Files.isExecutable(probe)) {
        return directory;
      }
    } catch (IOException e) {
      // Full, for example: as unusable as a noexec mount.
    }
    delete(directory);
    return null;
  }

  private static void load(String directoryProperty, Path directory, Runnable loader) {
    if (System.getProperty(directoryProperty) != null) {
      // The user has chosen a place for this library.
      return;
    }
    System.setProperty(directoryProperty, directory.toString());
    try {
      loader.run();
    } catch (LinkageError | SnappyError e) {
      // No library for this platform. The codec reports that when it is used; the others work.
    } finally {
      System.clearProperty(directoryProperty);
    }
  }

  /// A loaded library needs its file no longer. What cannot be deleted does no harm.
  private static void delete(Path directory) {
    File[] files = directory.toFile().listFiles();
    for (File file : files == null ? new File[0] : files) {
      var unused = file.delete();
    }
    var unused = directory.toFile().delete();
  }
}
