package io.floe.schemas.protobuf;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.ExtensionRegistry;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import com.squareup.wire.schema.internal.parser.OptionElement;
import io.floe.schemas.format.FormatLimits;
import io.floe.schemas.format.Messages;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Sets the options of a descriptor from Wire's elements, by way of Protobuf's text format.
///
/// A custom option without a definition is no error, because Confluent's registry accepts it.
final class ProtoOptions {
  private record Pending(Message.Builder owner, String scope, OptionElement option) {}

  private final List<Pending> pending = new ArrayList<>();

  /// @param owner the builder of a descriptor that has a field `options`
  /// @param scope in which the names of custom options are looked up
  void add(Message.Builder owner, String scope, List<OptionElement> options) {
    options.forEach(
        option ->
            pending.add(
                new Pending(owner, scope.startsWith(".") ? scope.substring(1) : scope, option)));
  }

  /// The extensions that a file defines or imports.
  static ExtensionRegistry extensions(FileDescriptor file) {
    ExtensionRegistry registry = ExtensionRegistry.newInstance();
    for (FileDescriptor each : ProtoImports.closure(file)) {
      List<FieldDescriptor> fields = new ArrayList<>(each.getExtensions());
      ProtoImports.messages(each).forEach(message -> fields.addAll(message.getExtensions()));
      for (FieldDescriptor field : fields) {
        if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
          registry.add(field, DynamicMessage.getDefaultInstance(field.getMessageType()));
        } else {
          registry.add(field);
        }
      }
    }
    return registry;
  }

  /// Sets the options, and returns the text of those that have no definition.
  List<String> interpret(FileDescriptor draft) {
    List<String> unresolved = new ArrayList<>();
    ExtensionRegistry registry =
        pending.isEmpty() ? ExtensionRegistry.getEmptyRegistry() : extensions(draft);
    for (Pending each : pending) {
      OptionElement option = each.option();
      String text = new Printer(registry, each.scope()).option(option, 1);
      if (option.isParenthesized() && resolve(registry, each.scope(), option.getName()) == null) {
        unresolved.add(each.scope() + " " + text);
        continue;
      }
      FieldDescriptor field = each.owner().getDescriptorForType().findFieldByName("options");
      DynamicMessage.Builder parsed = DynamicMessage.newBuilder(field.getMessageType());
      try {
        TextFormat.merge(text, registry, parsed);
        each.owner().getFieldBuilder(field).mergeFrom(parsed.buildPartial().toByteString());
      } catch (IOException e) {
        throw Messages.invalid(
            "option %s of '%s': %s"
                .formatted(
                    option.getName(),
                    each.scope(),
                    Messages.of(e).replaceFirst("^\\d+:\\d+: ", "")));
      }
    }
    return List.copyOf(unresolved);
  }

  /// The full name of an extension, searched from the innermost scope outwards; null if it has
  /// none.
  private static @Nullable String resolve(ExtensionRegistry registry, String scope, String name) {
    for (String outer = name.startsWith(".") ? "" : scope;
        ;
        outer = outer.substring(0, Math.max(0, outer.lastIndexOf('.')))) {
      String full = outer.isEmpty() ? name.replaceFirst("^\\.", "") : outer + "." + name;
      if (registry.findImmutableExtensionByName(full) != null) {
        return full;
      }
      if (outer.isEmpty()) {
        return null;
      }
    }
  }

  private record Printer(ExtensionRegistry registry, String scope) {
    String option(OptionElement option, int depth) {
      if (depth > FormatLimits.PROTOBUF_DEPTH_MAX) {
        throw Messages.invalid(
            "the name of an option has more than " + FormatLimits.PROTOBUF_DEPTH_MAX + " parts");
      }
      String name =
          option.isParenthesized()
              ? "["
                  + Objects.requireNonNullElse(
                      resolve(registry, scope, option.getName()), option.getName())
                  + "]"
              : option.getName();
      boolean isWord =
          option.getValue() instanceof String && option.getKind() != OptionElement.Kind.STRING;
      return name + ": " + (isWord ? option.getValue() : value(option.getValue(), depth));
    }

    private String value(Object value, int depth) {
      return switch (value) {
        case OptionElement nested -> "{ " + option(nested, depth + 1) + " }";
        case OptionElement.OptionPrimitive word -> word.getValue().toString();
        case List<?> items ->
            items.stream()
                .map(item -> value(item, depth))
                .collect(Collectors.joining(", ", "[", "]"));
        case Map<?, ?> fields ->
            fields.entrySet().stream()
                .map(field -> field.getKey() + ": " + value(field.getValue(), depth))
                .collect(Collectors.joining(", ", "{ ", " }"));
        default -> ProtoPrinter.quote(value.toString());
      };
    }
  }
}
