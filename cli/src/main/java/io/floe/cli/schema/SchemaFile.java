package io.floe.cli.schema;

import io.floe.cli.output.CommandFailure;
import io.floe.cli.output.Terminal;
import io.floe.http.registry.SchemaGuess;
import io.floe.http.registry.SchemaJson;
import io.floe.model.TextEncoding;
import io.floe.model.schema.SchemaFormat;
import io.floe.model.schema.SchemaReference;
import io.floe.model.schema.SchemaRefusal;
import io.floe.schemas.SchemaDefinition;
import io.floe.schemas.format.FormatLimits;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The arguments that name a subject and a schema's file.
final class SchemaFile {
  /// UTF-16 takes two bytes for a character, and UTF-8 up to three.
  private static final int BYTES_MAX = 3 * FormatLimits.TEXT_CHARS_MAX;

  @Parameters(
      index = "0",
      paramLabel = "SUBJECT",
      description = "The subject, such as orders-value.")
  String subject = "";

  @Parameters(
      index = "1",
      paramLabel = "FILE",
      description = "An .avsc, .proto or .json file; '-' for standard input.")
  String file = "";

  @Option(
      names = "--format",
      paramLabel = "FORMAT",
      description = "avro, protobuf or json (default: by the file's extension).")
  @Nullable SchemaFormat format;

  @Option(
      names = {"-r", "--reference"},
      paramLabel = "NAME=SUBJECT:VERSION",
      description =
          "A registered schema that this one uses as the Avro type, Protobuf import or JSON $ref NAME;"
              + " may be repeated. Without a version it is the latest.")
  List<String> references = List.of();

  @Option(names = "--normalize", description = "Ignore the order of keys, fields and references.")
  boolean normalizes;

  /// The file, before any connection is made.
  SchemaDefinition read() {
    references.forEach(SchemaFile::split);
    SchemaFormat named = format();
    String text = text();
    SchemaDefinition wrapped;
    try {
      wrapped = SchemaGuess.unwrap(text);
    } catch (SchemaRefusal e) {
      throw new CommandFailure("the file holds a registry's version, but " + e.getMessage(), e);
    }
    if (wrapped != null) {
      if (format != null && format != wrapped.format()) {
        Terminal.standardError()
            .warn(file + ": holds a schema in " + wrapped.format() + ", so --format is ignored");
      }
      return wrapped;
    }
    String doubt =
        named == SchemaFormat.JSON
            ? SchemaGuess.doubtAsJsonSchema(text, "add --format avro")
            : null;
    if (doubt != null) {
      Terminal.standardError().warn(file + ": " + doubt);
    }
    return new SchemaDefinition(named, text, List.of());
  }

  /// The body of a request.
  Map<String, Object> body(SchemaDefinition read, RegistryClient registry) {
    List<SchemaReference> resolved =
        new ArrayList<>(references.isEmpty() ? read.references() : List.of());
    for (String reference : references) {
      Map.Entry<String, VersionName> parts = split(reference);
      int version = registry.get(parts.getValue().path()).path("version").asInt();
      resolved.add(new SchemaReference(parts.getKey(), parts.getValue().subject(), version));
    }
    return SchemaJson.of(new SchemaDefinition(read.format(), read.text(), resolved));
  }

  /// The path of the subject's versions, with the start of a query.
  String versions() {
    return RegistryClient.subject(subject) + "/versions?normalize=" + normalizes;
  }

  private static Map.Entry<String, VersionName> split(String reference) {
    int equals = reference.indexOf('=');
    if (equals < 1 || equals == reference.length() - 1) {
      throw CommandFailure.usage("--reference " + reference + ": is not NAME=SUBJECT:VERSION");
    }
    return Map.entry(
        reference.substring(0, equals), VersionName.parse(reference.substring(equals + 1)));
  }

  private SchemaFormat format() {
    if (format != null) {
      return format;
    }
    return switch (file.substring(file.lastIndexOf('.') + 1).toLowerCase(Locale.ROOT)) {
      case "avsc", "avro" -> SchemaFormat.AVRO;
      case "proto" -> SchemaFormat.PROTOBUF;
      case "json" -> SchemaFormat.JSON;
      default ->
          throw CommandFailure.usage(
              file + ": does not end with .avsc, .proto or .json; give --format");
    };
  }

  private String text() {
    try (InputStream in = file.equals("-") ? System.in : Files.newInputStream(Path.of(file))) {
      byte[] bytes = in.readNBytes(BYTES_MAX + 1);
      if (bytes.length > BYTES_MAX) {
        throw new CommandFailure(
            file + ": a schema may have at most " + FormatLimits.TEXT_CHARS_MAX + " characters");
      }
      TextEncoding encoding =
          TextEncoding.detect(
              Arrays.copyOf(bytes, Math.min(bytes.length, TextEncoding.HEAD_BYTES)));
      return encoding.charset().newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
    } catch (CharacterCodingException e) {
      throw new CommandFailure(file + ": is not UTF-8 or UTF-16 text (convert it with iconv)", e);
    } catch (NoSuchFileException e) {
      throw new CommandFailure(file + ": no such file", e);
    } catch (AccessDeniedException e) {
      throw new CommandFailure(file + ": permission denied", e);
    } catch (IOException | InvalidPathException e) {
      throw new CommandFailure(file + ": " + e.getMessage(), e);
    }
  }
}
