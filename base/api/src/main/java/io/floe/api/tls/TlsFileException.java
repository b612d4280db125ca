package io.floe.api.tls;

import java.io.Serial;
import java.nio.file.Path;

/// A certificate or key file cannot be used. The message names the file and the cause.
public final class TlsFileException extends IllegalArgumentException {
  @Serial private static final long serialVersionUID = 1;

  private final String file;

  public TlsFileException(Path file, String problem) {
    super(file + ": " + problem);
    this.file = file.toString();
  }

  public String file() {
    return file;
  }
}
