package io.floe.schemas.protobuf;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.MethodDescriptorProto;
import com.google.protobuf.DescriptorProtos.ServiceDescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Descriptors.ServiceDescriptor;
import com.google.protobuf.TextFormat;
import com.squareup.wire.Syntax;
import com.squareup.wire.schema.Field.Label;
import com.squareup.wire.schema.Location;
import com.squareup.wire.schema.internal.parser.EnumConstantElement;
import com.squareup.wire.schema.internal.parser.EnumElement;
import com.squareup.wire.schema.internal.parser.ExtendElement;
import com.squareup.wire.schema.internal.parser.ExtensionsElement;
import com.squareup.wire.schema.internal.parser.FieldElement;
import com.squareup.wire.schema.internal.parser.MessageElement;
import com.squareup.wire.schema.internal.parser.OneOfElement;
import com.squareup.wire.schema.internal.parser.ProtoFileElement;
import com.squareup.wire.schema.internal.parser.ReservedElement;
import com.squareup.wire.schema.internal.parser.RpcElement;
import com.squareup.wire.schema.internal.parser.ServiceElement;
import com.squareup.wire.schema.internal.parser.TypeElement;
import io.floe.schemas.format.Messages;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kotlin.ranges.IntRange;

/// Turns Protobuf text into the descriptor that `protoc` would make of it.
///
/// It links twice. The first descriptor resolves the names of types and options, and the second has
/// them in full, as clients expect.
final class ProtoCompiler {
  /// @param unresolvedOptions those whose definition the file does not import
  /// @param impliedEntries the full names of the map entries that the text does not declare
  record Compiled(
      FileDescriptor file, List<String> unresolvedOptions, Set<String> impliedEntries) {}

  private static final int NUMBER_MAX = (1 << 29) - 1;
  private static final Pattern MAP = Pattern.compile("map<([^,]+), (.+)>");

  private static final Map<String, FieldDescriptorProto.Type> SCALARS =
      Stream.of(
              "double float int32 int64 uint32 uint64 sint32 sint64 fixed32 fixed64 sfixed32 sfixed64 bool string bytes"
                  .split(" ", -1))
          .collect(
              Collectors.toUnmodifiableMap(
                  name -> name,
                  name ->
                      FieldDescriptorProto.Type.valueOf("TYPE_" + name.toUpperCase(Locale.ROOT))));

  private static final Comparator<Location> IN_TEXT_ORDER =
      Comparator.comparingInt(Location::getLine).thenComparingInt(Location::getColumn);

  private final FileDescriptorProto.Builder file = FileDescriptorProto.newBuilder();
  private final ProtoOptions options = new ProtoOptions();
  private final Set<String> impliedEntries = new HashSet<>();
  private final boolean isProto3;

  /// A part of a message. Their order in the text decides the indexes of fields and nested types.
  private record Member(Location location, Runnable add) {}

  private ProtoCompiler(boolean isProto3) {
    this.isProto3 = isProto3;
  }

  static Compiled compile(String name, String text, ProtoImports imports)
      throws DescriptorValidationException {
    ProtoFileElement source = ProtoSource.parse(name, text);
    ProtoCompiler compiler = new ProtoCompiler(source.getSyntax() == Syntax.PROTO_3);
    compiler.addFile(source);
    FileDescriptor draft = imports.link(compiler.file.setName(name).build());
    compiler.qualify(draft);
    List<String> unresolved = compiler.options.interpret(draft);
    return new Compiled(
        imports.link(compiler.file.build()), unresolved, Set.copyOf(compiler.impliedEntries));
  }

  private void addFile(ProtoFileElement source) {
    String scope = Objects.requireNonNullElse(source.getPackageName(), "");
    if (!scope.isEmpty()) {
      file.setPackage(scope);
    }
    if (isProto3) {
      file.setSyntax("proto3");
    }
    file.addAllDependency(source.getImports());
    source
        .getPublicImports()
        .forEach(path -> file.addPublicDependency(file.getDependencyCount()).addDependency(path));
    source
        .getWeakImports()
        .forEach(path -> file.addWeakDependency(file.getDependencyCount()).addDependency(path));
    options.add(file, scope, source.getOptions());
    for (TypeElement type : source.getTypes()) {
      if (type instanceof MessageElement message) {
        addMessage(file.addMessageTypeBuilder(), message, scope);
      } else {
        addEnum(file.addEnumTypeBuilder(), (EnumElement) type, scope);
      }
    }
    addExtensions(source.getExtendDeclarations(), file::addExtensionBuilder, scope);
    source.getServices().forEach(service -> addService(service, scope));
  }

  private void addMessage(DescriptorProto.Builder message, MessageElement source, String outer) {
    String scope = outer + "." + source.getName();
    if (!source.getGroups().isEmpty()
        || source.getOneOfs().stream().anyMatch(each -> !each.getGroups().isEmpty())) {
      throw Messages.invalid(
          "message " + source.getName() + " has a group; groups are not supported");
    }
    options.add(message.setName(source.getName()), scope, source.getOptions());
    members(message, source, scope).stream()
        .sorted(Comparator.comparing(Member::location, IN_TEXT_ORDER))
        .forEach(member -> member.add().run());
    for (FieldDescriptorProto.Builder field : message.getFieldBuilderList()) {
      if (field.getProto3Optional()) {
        field.setOneofIndex(message.getOneofDeclCount());
        message.addOneofDeclBuilder().setName("_" + field.getName());
      }
    }
    addExtensions(source.getExtendDeclarations(), message::addExtensionBuilder, scope);
    for (ExtensionsElement extensions : source.getExtensions()) {
      for (Object value : extensions.getValues()) {
        message
            .addExtensionRangeBuilder()
            .setStart(range(value).getFirst())
            .setEnd(range(value).getLast() + 1);
      }
    }
    for (Object value : reserved(source.getReserveds())) {
      if (value instanceof String name) {
        message.addReservedName(name);
      } else {
        message
            .addReservedRangeBuilder()
            .setStart(range(value).getFirst())
            .setEnd(range(value).getLast() + 1);
      }
    }
  }

  private List<Member> members(
      DescriptorProto.Builder message, MessageElement source, String scope) {
    List<Member> members = new ArrayList<>();
    for (FieldElement field : source.getFields()) {
      members.add(new Member(field.getLocation(), () -> addMember(message, field, scope)));
    }
    for (OneOfElement oneof : source.getOneOfs()) {
      members.add(new Member(oneof.getLocation(), () -> addOneof(message, oneof, scope)));
    }
    for (TypeElement type : source.getNestedTypes()) {
      members.add(
          new Member(
              type.getLocation(),
              type instanceof MessageElement nested
                  ? () -> addMessage(message.addNestedTypeBuilder(), nested, scope)
                  : () -> addEnum(message.addEnumTypeBuilder(), (EnumElement) type, scope)));
    }
    return members;
  }

  private void addOneof(DescriptorProto.Builder message, OneOfElement source, String scope) {
    int index = message.getOneofDeclCount();
    options.add(
        message.addOneofDeclBuilder().setName(source.getName()), scope, source.getOptions());
    source
        .getFields()
        .forEach(field -> addField(message.addFieldBuilder().setOneofIndex(index), field, scope));
  }

  private void addMember(DescriptorProto.Builder message, FieldElement source, String scope) {
    FieldDescriptorProto.Builder field = message.addFieldBuilder();
    addField(field, source, scope);
    Matcher map = MAP.matcher(source.getType());
    if (map.matches()) {
      DescriptorProto.Builder entry =
          message.addNestedTypeBuilder().setName(camelCase("_" + source.getName()) + "Entry");
      entry.getOptionsBuilder().setMapEntry(true);
      impliedEntries.add(
          (scope.startsWith(".") ? scope.substring(1) : scope) + "." + entry.getName());
      define(entry.addFieldBuilder(), "key", 1, map.group(1));
      define(entry.addFieldBuilder(), "value", 2, map.group(2));
      field.setLabel(FieldDescriptorProto.Label.LABEL_REPEATED).setTypeName(entry.getName());
    }
  }

  private void addExtensions(
      List<ExtendElement> sources, Supplier<FieldDescriptorProto.Builder> next, String scope) {
    for (ExtendElement source : sources) {
      source
          .getFields()
          .forEach(field -> addField(next.get().setExtendee(source.getName()), field, scope));
    }
  }

  private void addField(FieldDescriptorProto.Builder field, FieldElement source, String scope) {
    define(field, source.getName(), source.getTag(), source.getType());
    if (source.getLabel() == Label.REPEATED) {
      field.setLabel(FieldDescriptorProto.Label.LABEL_REPEATED);
    } else if (source.getLabel() == Label.REQUIRED) {
      field.setLabel(FieldDescriptorProto.Label.LABEL_REQUIRED);
    } else if (source.getLabel() == Label.OPTIONAL && isProto3) {
      field.setProto3Optional(true);
    }
    if (source.getJsonName() != null) {
      field.setJsonName(source.getJsonName());
    }
    String value = source.getDefaultValue();
    if (value != null) {
      boolean isBytes = source.getType().equals("bytes");
      field.setDefaultValue(
          isBytes ? TextFormat.escapeBytes(value.getBytes(StandardCharsets.ISO_8859_1)) : value);
    }
    options.add(field, scope + "." + source.getName(), source.getOptions());
  }

  private static void define(
      FieldDescriptorProto.Builder field, String name, int number, String type) {
    if (number > NUMBER_MAX) {
      throw Messages.invalid("field " + name + ": its number is above " + NUMBER_MAX);
    }
    field
        .setName(name)
        .setNumber(number)
        .setJsonName(camelCase(name))
        .setLabel(FieldDescriptorProto.Label.LABEL_OPTIONAL);
    FieldDescriptorProto.Type scalar = SCALARS.get(type);
    if (scalar != null) {
      field.setType(scalar);
    } else {
      field.setTypeName(type);
    }
  }

  private void addEnum(EnumDescriptorProto.Builder type, EnumElement source, String scope) {
    options.add(
        type.setName(source.getName()), scope + "." + source.getName(), source.getOptions());
    for (EnumConstantElement constant : source.getConstants()) {
      options.add(
          type.addValueBuilder().setName(constant.getName()).setNumber(constant.getTag()),
          scope + "." + constant.getName(),
          constant.getOptions());
    }
    for (Object value : reserved(source.getReserveds())) {
      if (value instanceof String name) {
        type.addReservedName(name);
      } else {
        // Wire reads `max` as the highest number of a field.
        int last = range(value).getLast();
        type.addReservedRangeBuilder()
            .setStart(range(value).getFirst())
            .setEnd(last == NUMBER_MAX ? Integer.MAX_VALUE : last);
      }
    }
  }

  private void addService(ServiceElement source, String outer) {
    String scope = outer + "." + source.getName();
    ServiceDescriptorProto.Builder service = file.addServiceBuilder().setName(source.getName());
    options.add(service, scope, source.getOptions());
    for (RpcElement rpc : source.getRpcs()) {
      MethodDescriptorProto.Builder method = service.addMethodBuilder().setName(rpc.getName());
      method.setInputType(rpc.getRequestType()).setClientStreaming(rpc.getRequestStreaming());
      method.setOutputType(rpc.getResponseType()).setServerStreaming(rpc.getResponseStreaming());
      options.add(method, scope + "." + rpc.getName(), rpc.getOptions());
    }
  }

  private static List<Object> reserved(List<ReservedElement> statements) {
    return statements.stream().flatMap(each -> each.getValues().stream()).toList();
  }

  private static IntRange range(Object value) {
    return value instanceof Integer number ? new IntRange(number, number) : (IntRange) value;
  }

  /// A field's default JSON name.
  static String camelCase(String name) {
    StringBuilder camel = new StringBuilder();
    for (int i = 0; i < name.length(); i++) {
      if (name.charAt(i) != '_') {
        camel.append(
            i > 0 && name.charAt(i - 1) == '_'
                ? Character.toUpperCase(name.charAt(i))
                : name.charAt(i));
      }
    }
    return camel.toString();
  }

  private void qualify(FileDescriptor draft) {
    draft
        .getMessageTypes()
        .forEach(each -> qualify(file.getMessageTypeBuilder(each.getIndex()), each));
    draft.getExtensions().forEach(each -> qualify(file.getExtensionBuilder(each.getIndex()), each));
    for (ServiceDescriptor service : draft.getServices()) {
      for (MethodDescriptor method : service.getMethods()) {
        file.getServiceBuilder(service.getIndex())
            .getMethodBuilder(method.getIndex())
            .setInputType("." + method.getInputType().getFullName())
            .setOutputType("." + method.getOutputType().getFullName());
      }
    }
  }

  private static void qualify(DescriptorProto.Builder message, Descriptor draft) {
    draft
        .getNestedTypes()
        .forEach(each -> qualify(message.getNestedTypeBuilder(each.getIndex()), each));
    draft.getFields().forEach(each -> qualify(message.getFieldBuilder(each.getIndex()), each));
    draft
        .getExtensions()
        .forEach(each -> qualify(message.getExtensionBuilder(each.getIndex()), each));
  }

  private static void qualify(FieldDescriptorProto.Builder field, FieldDescriptor draft) {
    if (field.hasTypeName()) {
      field.setType(draft.getType().toProto()).setTypeName(ProtoPrinter.typeName(draft));
    }
    if (field.hasExtendee()) {
      field.setExtendee("." + draft.getContainingType().getFullName());
    }
  }
}
