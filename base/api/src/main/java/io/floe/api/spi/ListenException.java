package io.floe.api.spi;

import java.io.IOException;

/// A listener could not bind its address.
public final class ListenException extends IOException {
  private static final long serialVersionUID = 1L;

  private final String setting;

  /// @param setting the option or the section of settings that chooses the address
  public ListenException(String setting, String message, IOException cause) {
    super(message, cause);
    this.setting = setting;
  }

  public String setting() {
    return setting;
  }
}
