package io.floe.schemas.protobuf;

import com.fasterxml.jackson.core.JsonGenerator;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import io.floe.model.schema.SchemaRefusal;
import io.floe.schemas.format.Messages;
import io.floe.schemas.format.SchemaBody;
import java.io.IOException;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A Protobuf schema. Its identity is the print of its linked descriptor, so a `.proto` file and
/// the descriptor that a serializer sends are the same schema. Comments are kept, but do not count.
public final class ProtobufBody implements SchemaBody {
  private static final String FILE_NAME = "default";

  private final String text;
  private final ProtoCompiler.Compiled compiled;
  private final ProtoRecords records;

  private ProtobufBody(String text, ProtoCompiler.Compiled compiled) {
    this.text = text;
    this.compiled = compiled;
    this.records = new ProtoRecords(compiled.file());
  }

  /// Errors: `SchemaRefusal`.
  ///
  /// @param given text, or a `FileDescriptorProto` in base64
  /// @param dependencies by the path with which they are imported
  public static ProtobufBody parse(String given, Map<String, ProtobufBody> dependencies) {
    ProtoImports imports =
        new ProtoImports(
            path -> dependencies.containsKey(path) ? dependencies.get(path).file() : null);
    try {
      String text = isBase64(given) ? textOfDescriptor(given, imports) : given;
      return new ProtobufBody(text, ProtoCompiler.compile(FILE_NAME, text, imports));
    } catch (SchemaRefusal refusal) {
      throw refusal;
    } catch (DescriptorValidationException | RuntimeException e) {
      throw Messages.invalid(
          Messages.of(e)
              .replaceFirst(
                  "^Syntax error in " + FILE_NAME + ":(\\d+):(\\d+)", "line $1, column $2"));
    }
  }

  /// Text has a semicolon or a brace, unless it is only a comment.
  private static boolean isBase64(String text) {
    return !text.startsWith("//")
        && text.strip()
            .chars()
            .allMatch(c -> Character.isLetterOrDigit(c) || "+/=".indexOf(c) >= 0);
  }

  private static String textOfDescriptor(String base64, ProtoImports imports)
      throws DescriptorValidationException {
    FileDescriptorProto proto;
    try {
      proto = FileDescriptorProto.parseFrom(Base64.getDecoder().decode(base64.strip()));
    } catch (InvalidProtocolBufferException | IllegalArgumentException _) {
      throw Messages.invalid("it is neither Protobuf text nor a descriptor in base64");
    }
    if (proto.hasEdition()) {
      throw Messages.invalid("Protobuf editions are not supported");
    }
    return ProtoPrinter.print(imports.link(proto), false);
  }

  private FileDescriptor file() {
    return compiled.file();
  }

  /// The descriptor in base64, which `format=serialized` asks for.
  public String serialized() {
    return Base64.getEncoder().encodeToString(file().toProto().toByteArray());
  }

  @Override
  public String text() {
    return text;
  }

  @Override
  public String identity() {
    return ProtoPrinter.print(file(), false) + String.join("\n", compiled.unresolvedOptions());
  }

  /// A descriptor has no place for an option whose definition is unknown, so such a schema stays.
  @Override
  public String normalizedText() {
    return compiled.unresolvedOptions().isEmpty() ? ProtoPrinter.print(file(), true) : text;
  }

  @Override
  public void validate() {
    ProtoRules.check(file());
  }

  @Override
  public List<String> problemsReading(SchemaBody writer) {
    return ProtoCompatibility.problems(file(), ((ProtobufBody) writer).file());
  }

  @Override
  public void decode(byte[] payload, JsonGenerator out) throws IOException {
    records.decode(payload, out);
  }

  @Override
  public Encoder encoder(@Nullable String message) {
    return records.encoder(message);
  }
}
