package io.floe.cli.config;

import io.floe.model.TextEncoding;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/// Reads a configuration file as text: in any [TextEncoding], with any line ends.
final class ConfigText {
  static final int BYTES_MAX = 1 << 20;

  private ConfigText() {}

  /// The text without a byte order mark, and with `\n` between its lines. A pipe can be read too.
  ///
  /// @throws InvalidConfigurationException that names the file
  static String read(Path file) {
    byte[] bytes = bytes(file);
    Charset charset = TextEncoding.detect(bytes).charset();
    CharBuffer decoded = CharBuffer.allocate(bytes.length);
    boolean isMalformed =
        charset.newDecoder().decode(ByteBuffer.wrap(bytes), decoded, true).isError();
    // The library would read a file with CR alone as one line, which is a comment in most files.
    String text = decoded.flip().toString().replace("\r\n", "\n").replace('\r', '\n');
    int nul = text.indexOf('\0');
    if (isMalformed || nul >= 0) {
      long line =
          1 + text.chars().limit(nul >= 0 ? nul : text.length()).filter(c -> c == '\n').count();
      throw new InvalidConfigurationException(
          "%s:%d: this is not %s text; save the file as UTF-8".formatted(file, line, charset));
    }
    return text.startsWith("\ufeff") ? text.substring(1) : text;
  }

  private static byte[] bytes(Path file) {
    if (Files.isDirectory(file)) {
      throw new InvalidConfigurationException(file + ": is a directory, not a configuration file");
    }
    try (InputStream in = Files.newInputStream(file)) {
      byte[] bytes = in.readNBytes(BYTES_MAX + 1);
      if (bytes.length > BYTES_MAX) {
        throw new InvalidConfigurationException(
            file + ": is larger than 1 MiB, the limit for a configuration file");
      }
      return bytes;
    } catch (NoSuchFileException e) {
      throw new InvalidConfigurationException(file + ": there is no such configuration file");
    } catch (AccessDeniedException e) {
      throw new InvalidConfigurationException(
          file + ": permission denied to user " + System.getProperty("user.name"));
    } catch (IOException e) {
      throw new InvalidConfigurationException(file + ": cannot be read: " + e.getMessage());
    }
  }
}
