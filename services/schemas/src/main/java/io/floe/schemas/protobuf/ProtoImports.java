package io.floe.schemas.protobuf;

import com.google.protobuf.AnyProto;
import com.google.protobuf.ApiProto;
import com.google.protobuf.DescriptorProtos;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DurationProto;
import com.google.protobuf.EmptyProto;
import com.google.protobuf.FieldMaskProto;
import com.google.protobuf.SourceContextProto;
import com.google.protobuf.StructProto;
import com.google.protobuf.TimestampProto;
import com.google.protobuf.TypeProto;
import com.google.protobuf.WrappersProto;
import io.floe.schemas.format.Messages;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Resolves imports: to references, and to the standard files that clients leave out of them.
/// Nothing else is ever opened.
final class ProtoImports {
  private static final Pattern BUNDLED =
      Pattern.compile(
          "google/type/[a-z_]+\\.proto|confluent/(meta|types?/decimal|type/variant)\\.proto");

  private static final Map<String, FileDescriptor> WELL_KNOWN =
      Stream.of(
              AnyProto.getDescriptor(),
              ApiProto.getDescriptor(),
              DescriptorProtos.getDescriptor(),
              DurationProto.getDescriptor(),
              EmptyProto.getDescriptor(),
              FieldMaskProto.getDescriptor(),
              SourceContextProto.getDescriptor(),
              StructProto.getDescriptor(),
              TimestampProto.getDescriptor(),
              TypeProto.getDescriptor(),
              WrappersProto.getDescriptor())
          .collect(Collectors.toUnmodifiableMap(FileDescriptor::getName, file -> file));

  private static final Map<String, FileDescriptor> COMPILED = new ConcurrentHashMap<>();

  private final Function<String, @Nullable FileDescriptor> references;

  ProtoImports(Function<String, @Nullable FileDescriptor> references) {
    this.references = references;
  }

  FileDescriptor link(FileDescriptorProto proto) throws DescriptorValidationException {
    List<FileDescriptor> imported = new ArrayList<>();
    Set<String> paths = new HashSet<>();
    for (String path : proto.getDependencyList()) {
      if (!paths.add(path)) {
        throw Messages.invalid("\"" + path + "\" is imported twice");
      }
      imported.add(resolve(path));
    }
    return FileDescriptor.buildFrom(proto, imported.toArray(FileDescriptor[]::new));
  }

  private FileDescriptor resolve(String path) throws DescriptorValidationException {
    FileDescriptor known = WELL_KNOWN.get(path);
    if (known != null) {
      return known;
    }
    FileDescriptor referenced = references.apply(path);
    if (referenced != null) {
      // The importer chooses the name of a referenced file.
      return FileDescriptor.buildFrom(
          referenced.toProto().toBuilder().setName(path).build(),
          referenced.getDependencies().toArray(FileDescriptor[]::new));
    }
    FileDescriptor bundled = BUNDLED.matcher(path).matches() ? bundled(path) : null;
    if (bundled == null) {
      throw Messages.invalid("import \"" + path + "\" is not the name of one of its references");
    }
    return bundled;
  }

  private static @Nullable FileDescriptor bundled(String path)
      throws DescriptorValidationException {
    FileDescriptor file = COMPILED.get(path);
    if (file != null) {
      return file;
    }
    try (InputStream in =
        ProtoImports.class.getResourceAsStream(path.startsWith("google/") ? "/" + path : path)) {
      if (in == null) {
        return null;
      }
      String text = new String(in.readAllBytes(), StandardCharsets.UTF_8);
      file = ProtoCompiler.compile(path, text, new ProtoImports(_ -> null)).file();
      return Objects.requireNonNullElse(COMPILED.putIfAbsent(path, file), file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Whether a file imports, directly or not, Floe's own copy of a standard file.
  static boolean usesBundled(FileDescriptor file, String path) {
    FileDescriptor bundled = COMPILED.get(path);
    return bundled != null && closure(file).contains(bundled);
  }

  /// A file and everything that it imports, directly or not.
  static List<FileDescriptor> closure(FileDescriptor file) {
    List<FileDescriptor> all = new ArrayList<>(List.of(file));
    Set<FileDescriptor> seen = new HashSet<>(all);
    for (int i = 0; i < all.size(); i++) {
      all.get(i).getDependencies().stream().filter(seen::add).forEach(all::add);
    }
    return all;
  }

  /// The messages of a file, including nested ones.
  static List<Descriptor> messages(FileDescriptor file) {
    List<Descriptor> all = new ArrayList<>(file.getMessageTypes());
    for (int i = 0; i < all.size(); i++) {
      all.addAll(all.get(i).getNestedTypes());
    }
    return all;
  }
}
