package io.floe.adminclient;

import io.floe.adminclient.RemoteException.Kind;
import io.floe.model.SettingText;
import io.floe.model.TextEncoding;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.regex.Pattern;

/// The settings in a properties file, and the line of each.
///
/// Errors: [RemoteException] of kind INVALID, which quotes nothing from the file.
final class ProfileFile {
  private static final int BYTES_MAX = 1 << 20;

  /// Settings in which enclosing quotes cannot be part of the value, as they can in a password.
  private static final Pattern NEVER_QUOTED =
      Pattern.compile(
          "bootstrap\\.servers|security\\.protocol|(ssl|sasl)\\.(?!.*(password|secret)).*");

  private final Path path;
  private final Map<String, String> values = new LinkedHashMap<>();
  private final Map<String, Integer> lineNumbers = new HashMap<>();

  private ProfileFile(Path path) {
    this.path = path;
  }

  static ProfileFile read(Path path) {
    ProfileFile file = new ProfileFile(path);
    List<String> lines = file.decode(file.bytes()).lines().toList();
    for (int next = 0; next < lines.size(); ) {
      int first = next++;
      // Files may have been concatenated, each with its byte order mark.
      StringBuilder entry = new StringBuilder(lines.get(first).replaceFirst("^\ufeff", ""));
      boolean isComment = entry.toString().stripLeading().matches("(?s)[#!].*");
      while (!isComment && next < lines.size() && isContinued(lines.get(next - 1))) {
        entry.append('\n').append(lines.get(next++));
      }
      file.add(entry.toString(), first + 1);
    }
    return file;
  }

  private static boolean isContinued(String line) {
    int end = line.length();
    while (end > 0 && line.charAt(end - 1) == '\\') {
      end--;
    }
    return (line.length() - end) % 2 == 1;
  }

  private void add(String entry, int lineNumber) {
    if (entry.indexOf('\0') >= 0) {
      throw invalid("line " + lineNumber + " is not text; save the file as UTF-8");
    }
    Properties one = new Properties();
    try {
      one.load(new StringReader(entry));
    } catch (IOException | IllegalArgumentException _) {
      throw invalid(
          "line " + lineNumber + ": a \\u escape is malformed; write a backslash as \\\\");
    }
    for (String key : one.stringPropertyNames()) {
      String value = one.getProperty(key).strip();
      values.put(key, NEVER_QUOTED.matcher(key).matches() ? SettingText.plain(value) : value);
      lineNumbers.put(key, lineNumber);
    }
  }

  private byte[] bytes() {
    byte[] bytes;
    try (InputStream in = Files.newInputStream(path)) {
      bytes = in.readNBytes(BYTES_MAX + 1);
    } catch (NoSuchFileException _) {
      throw invalid("there is no such file");
    } catch (AccessDeniedException _) {
      throw invalid("permission denied to user " + System.getProperty("user.name"));
    } catch (IOException e) {
      throw invalid("it cannot be read: " + e.getMessage());
    }
    if (bytes.length > BYTES_MAX) {
      throw invalid("it is larger than 1 MiB");
    }
    return bytes;
  }

  /// Kafka's tools read ISO 8859-1. Editors write Unicode, which is therefore tried first.
  private String decode(byte[] bytes) {
    TextEncoding encoding = TextEncoding.detect(bytes);
    Charset charset = encoding.charset();
    ByteBuffer undecoded = ByteBuffer.wrap(bytes);
    try {
      return charset.newDecoder().decode(undecoded).toString();
    } catch (CharacterCodingException _) {
      if (charset.equals(StandardCharsets.UTF_8) && !encoding.hasByteOrderMark()) {
        return new String(bytes, StandardCharsets.ISO_8859_1);
      }
      long line = (new String(bytes, 0, undecoded.position(), charset) + "?").lines().count();
      throw invalid("line " + line + " is not valid " + charset + "; save the file as UTF-8");
    }
  }

  Path path() {
    return path;
  }

  /// In the order of the file. Of a repeated key the last value counts, as in Kafka's tools.
  Map<String, String> values() {
    return values;
  }

  /// A remark that begins with the line of `key`, if the file has it.
  String at(String key, String remark) {
    Integer line = lineNumbers.get(key);
    return line == null ? remark : "line " + line + ": " + remark;
  }

  RemoteException invalid(String key, String problem) {
    return invalid(at(key, problem));
  }

  RemoteException invalid(String problem) {
    return new RemoteException("profile " + path + ": " + problem, Kind.INVALID);
  }
}
