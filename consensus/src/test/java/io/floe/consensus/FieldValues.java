package io.floe.consensus;

import io.floe.consensus.metadata.core.MetadataSnapshot;
import io.floe.model.metadata.MetadataState;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/// Prints values with the name of every field, and remembers their classes. `toString` would leave
/// out keys and payloads.
public final class FieldValues {
  final Set<Class<?>> seen = new HashSet<>();

  public String of(Object value) {
    return switch (value) {
      case null -> "null";
      case String text -> '"' + text + '"';
      case byte[] bytes -> "0x" + HexFormat.of().formatHex(bytes);
      case Enum<?> constant -> constant.name();
      case Map<?, ?> map -> of(map.entrySet());
      case Map.Entry<?, ?> entry -> of(entry.getKey()) + ":" + of(entry.getValue());
      case Collection<?> all -> all.stream().map(this::of).toList().toString();
      case MetadataState state -> snapshot(state);
      default -> value.getClass().getName().startsWith("java.") ? value.toString() : fields(value);
    };
  }

  private String snapshot(MetadataState state) {
    StringBuilder chunks = new StringBuilder();
    MetadataSnapshot.write(state, chunk -> chunks.append(of(chunk)));
    return chunks.toString();
  }

  private String fields(Object value) {
    seen.add(value.getClass());
    List<Field> fields =
        Arrays.stream(value.getClass().getDeclaredFields())
            .filter(field -> !Modifier.isStatic(field.getModifiers()))
            .toList();
    if (fields.size() == 1 && fields.getFirst().getName().equals("value")) {
      return of(get(fields.getFirst(), value));
    }
    return fields.stream()
        .map(field -> field.getName() + "=" + of(get(field, value)))
        .collect(Collectors.joining(" ", value.getClass().getSimpleName() + "(", ")"));
  }

  private static Object get(Field field, Object owner) {
    try {
      field.setAccessible(true);
      return field.get(owner);
    } catch (IllegalAccessException e) {
      throw new LinkageError(field.toString(), e);
    }
  }
}
