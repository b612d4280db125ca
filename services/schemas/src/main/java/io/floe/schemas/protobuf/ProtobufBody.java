package io.floe.schemas.protobuf;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import io.floe.model.schema.SchemaRefusal;
import io.floe.schemas.format.Incompatibility;
import io.floe.schemas.format.MessageIndexes;
import io.floe.schemas.format.Messages;
import io.floe.schemas.format.Progress;
import io.floe.schemas.format.SchemaBody;
import io.floe.schemas.format.ShapeReader;
import io.floe.schemas.protobuf.ProtoPrinter.Layout;
import java.io.IOException;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A Protobuf schema. Its identity is the print of its linked descriptor, so a `.proto` file and
/// the descriptor that a serializer sends are the same schema. Comments are kept, but do not count.
public final class ProtobufBody implements SchemaBody {
  private static final String FILE_NAME = "default";
  private static final Pattern RULES = Pattern.compile("[{,] rules: \\{|\\.confluent\\.Rule\\b");

  /// What the sender has given.
  public enum Origin {
    /// Text in which every map is a `map<K, V>`.
    SOURCE,
    /// Text that declares a map's entry, as Java's serializer prints it.
    PRINTED,
    /// A descriptor that `protoc` has made.
    DESCRIPTOR,
    /// A descriptor that has lost its file's name, as Java's serializer sends it.
    UNNAMED_DESCRIPTOR
  }

  private final String text;
  private final Origin origin;
  private final ProtoCompiler.Compiled compiled;
  private final MessageIndexes indexes;

  /// The descriptor by which records name their messages.
  private final FileDescriptor served;

  private final ProtoRecords records;

  private ProtobufBody(
      String text, Origin origin, ProtoCompiler.Compiled compiled, FileDescriptor served) {
    this.text = text;
    this.origin = origin;
    this.compiled = compiled;
    this.indexes = MapEntries.indexes(compiled);
    this.served = served;
    this.records = new ProtoRecords(served);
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
      FileDescriptorProto sent = isBase64(given) ? descriptor(given) : null;
      String text =
          sent == null
              ? given
              : ProtoPrinter.print(imports.link(sent), Layout.DECLARED_ENTRIES, false);
      ProtoCompiler.Compiled compiled = ProtoCompiler.compile(FILE_NAME, text, imports);
      return new ProtobufBody(text, origin(sent, compiled), compiled, compiled.file());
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

  private static FileDescriptorProto descriptor(String base64) {
    FileDescriptorProto proto;
    try {
      proto = FileDescriptorProto.parseFrom(Base64.getDecoder().decode(base64.strip()));
    } catch (InvalidProtocolBufferException | IllegalArgumentException _) {
      throw Messages.invalid("it is neither Protobuf text nor a descriptor in base64");
    }
    if (proto.hasEdition()) {
      throw Messages.invalid("Protobuf editions are not supported");
    }
    return proto;
  }

  private static Origin origin(
      @Nullable FileDescriptorProto sent, ProtoCompiler.Compiled compiled) {
    if (sent != null) {
      return sent.getName().equals(FILE_NAME) ? Origin.UNNAMED_DESCRIPTOR : Origin.DESCRIPTOR;
    }
    long entries =
        ProtoImports.messages(compiled.file()).stream().filter(MapEntries::isEntry).count();
    return entries > compiled.impliedEntries().size() ? Origin.PRINTED : Origin.SOURCE;
  }

  public Origin origin() {
    return origin;
  }

  /// The same schema, whose descriptor and records count messages as its text declares them.
  public ProtobufBody withDeclaredIndexes() {
    try {
      return new ProtobufBody(text, origin, compiled, MapEntries.impliedLast(compiled));
    } catch (DescriptorValidationException e) {
      throw Messages.invalid(Messages.of(e));
    }
  }

  /// The part of a standard import that it uses and that release 0.3.0 lacks, or null.
  public @Nullable String recentImport() {
    for (String path : List.of("confluent/type/variant.proto", "confluent/types/decimal.proto")) {
      if (ProtoImports.usesBundled(file(), path)) {
        return path;
      }
    }
    return hasRules() ? "a rule of confluent/meta.proto" : null;
  }

  /// Whether it uses the rules of the standard import `confluent/meta.proto`.
  public boolean hasRules() {
    return ProtoImports.usesBundled(file(), "confluent/meta.proto")
        && RULES.matcher(identity()).find();
  }

  /// The text of its descriptor, without the rules in its options.
  public String textWithoutRules() {
    return ProtoPrinter.printWithoutRules(file());
  }

  private FileDescriptor file() {
    return compiled.file();
  }

  /// The descriptor in base64, which `format=serialized` asks for.
  public String serialized() {
    return Base64.getEncoder().encodeToString(served.toProto().toByteArray());
  }

  ProtoRecords records() {
    return records;
  }

  @Override
  public String text() {
    return text;
  }

  @Override
  public String identity() {
    return ProtoPrinter.print(file(), Layout.IMPLIED_ENTRIES, false)
        + String.join("\n", compiled.unresolvedOptions());
  }

  @Override
  public String shape(boolean isNormalized) {
    return ProtoPrinter.print(file(), Layout.BY_KIND, isNormalized)
        + compiled.unresolvedOptions().stream().sorted().toList();
  }

  @Override
  public MessageIndexes messageIndexes() {
    return indexes;
  }

  /// Keeps the declared indexes. A descriptor has no place for an option whose definition is
  /// unknown, so such a schema stays as it is, like one that declares only some of its entries.
  @Override
  public String normalizedText() {
    boolean countsEntries = !indexes.declared().equals(indexes.withoutEntries());
    if (!compiled.unresolvedOptions().isEmpty()
        || (countsEntries && !indexes.declared().equals(indexes.compiled()))) {
      return text;
    }
    return ProtoPrinter.print(
        file(), countsEntries ? Layout.DECLARED_ENTRIES : Layout.IMPLIED_ENTRIES, true);
  }

  /// The normalized text, in which no entry counts. Errors: `SchemaRefusal`.
  public String normalizedTextWithoutEntries() {
    if (indexes.declared().equals(indexes.withoutEntries())) {
      return normalizedText();
    }
    if (!compiled.unresolvedOptions().isEmpty()) {
      throw Messages.invalid(
          "its maps cannot be normalized without the definition of this option: "
              + compiled.unresolvedOptions().getFirst());
    }
    return ProtoPrinter.print(file(), Layout.IMPLIED_ENTRIES, true);
  }

  @Override
  public void validate() {
    ProtoRules.check(file());
  }

  @Override
  public List<Incompatibility> problemsReading(SchemaBody writer, Progress progress) {
    return ProtoCompatibility.problems(file(), ((ProtobufBody) writer).file(), progress);
  }

  @Override
  public void decode(byte[] payload, JsonGenerator out) throws IOException {
    records.decode(payload, out);
  }

  @Override
  public ShapeReader shapeReader() {
    return new ProtoShapes(records);
  }

  @Override
  public Encoder encoder(@Nullable String message) {
    return records.encoder(message);
  }

  @Override
  public JsonNode skeleton() {
    return new ProtoSkeleton().of(records.find(null));
  }
}
