package io.floe.storage.engine;

import io.floe.storage.StoreException;
import io.floe.storage.StoreSettings;
import io.floe.storage.io.StorageIo;
import io.floe.storage.io.StorageIoDecorator;
import io.floe.storage.io.channel.FileChannelIo;
import io.floe.storage.io.uring.UringIo;
import io.floe.storage.io.uring.UringUnavailableException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.ServiceLoader;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Chooses the implementation of [StorageIo] that a setting asks for and the machine can give.
public final class StorageIos {
  private static final Logger LOG = LoggerFactory.getLogger(StorageIos.class);
  private static final List<StorageIoDecorator> DECORATORS =
      ServiceLoader.load(StorageIoDecorator.class, StorageIos.class.getClassLoader()).stream()
          .map(ServiceLoader.Provider::get)
          .toList();

  /// How to get io_uring, so that tests can take it away.
  @FunctionalInterface
  interface UringSource {
    StorageIo open(int depth) throws UringUnavailableException;
  }

  private StorageIos() {}

  /// Opens the chosen implementation; the caller closes it.
  ///
  /// `AUTO` takes io_uring and falls back to the file channel, with one line of warning that says
  /// why and what would help.
  ///
  /// @param depth the largest number of operations in flight
  /// @throws StoreException if io_uring was demanded and is not there
  public static StorageIo open(StoreSettings.Io choice, int depth) throws StoreException {
    return open(choice, depth, UringIo::create);
  }

  /// Opens the chosen implementation for the files in `directory`, wrapped in every
  /// [StorageIoDecorator] on the class path. Outside tests there is none.
  public static StorageIo openFor(Path directory, StoreSettings.Io choice, int depth)
      throws StoreException {
    StorageIo io = open(choice, depth);
    try {
      for (StorageIoDecorator decorator : DECORATORS) {
        io = decorator.decorate(directory, io);
      }
      return io;
    } catch (IOException e) {
      io.close();
      throw new StoreException(
          StoreException.Category.IO, "cannot open " + directory + ": " + e.getMessage(), e);
    }
  }

  static StorageIo open(StoreSettings.Io choice, int depth, UringSource uring)
      throws StoreException {
    if (choice == StoreSettings.Io.FILE_CHANNEL) {
      return FileChannelIo.create(depth);
    }
    try {
      return uring.open(depth);
    } catch (UringUnavailableException e) {
      return fallBack(choice, depth, String.valueOf(e.getMessage()), e);
    } catch (RuntimeException | LinkageError e) {
      // An unknown liburing, say, or a JVM that denies native access.
      Throwable cause = e.getCause() == null ? e : e.getCause();
      return fallBack(choice, depth, "setting up a ring failed: " + cause, e);
    }
  }

  private static StorageIo fallBack(
      StoreSettings.Io choice, int depth, String reason, Throwable cause) throws StoreException {
    if (choice == StoreSettings.Io.IO_URING) {
      throw new StoreException(
          StoreException.Category.IO,
          "io_uring was requested but is not available: " + reason,
          cause);
    }
    LOG.atWarn()
        .addKeyValue("io", FileChannelIo.NAME)
        .addKeyValue("cause", reason)
        .log("io_uring is not available, falling back to file channels");
    return FileChannelIo.create(depth);
  }
}
