package io.floe.model.bytes;

import java.lang.invoke.MethodType;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Writes a record through its accessors, and reads it through its canonical constructor.
final class RecordFields<T extends Record> {
  /// @param index of its component
  private record Field(Format<Object> format, Method accessor, int index) {}

  private final Class<T> type;
  private final Field[] fields;
  private final Class<?>[] types;

  /// Looked up at the first read, because that links the class and a start reads few records.
  private volatile @Nullable Constructor<T> constructor;

  @SuppressWarnings("unchecked") // A format gets only values of the type that is checked here.
  RecordFields(Class<T> type, List<Format<?>> formats) {
    this.type = type;
    RecordComponent[] components = type.getRecordComponents();
    if (components.length != formats.size()) {
      throw new IllegalArgumentException(
          type.getName() + " has " + components.length + " components, not " + formats.size());
    }
    List<String> names = new ArrayList<>();
    for (RecordComponent component : components) {
      names.add(component.getName());
    }
    List<String> unnamed = new ArrayList<>(names);
    for (Format<?> format : formats) {
      if (format.component != null && !unnamed.remove(format.component)) {
        throw new IllegalArgumentException(
            type.getName() + "." + format.component + " is unknown or named twice");
      }
    }
    fields = new Field[components.length];
    types = new Class<?>[components.length];
    for (int i = 0; i < fields.length; i++) {
      Format<?> format = formats.get(i);
      int index = names.indexOf(format.component == null ? unnamed.remove(0) : format.component);
      types[index] = components[index].getType();
      if (!isAssignable(types[index], format.type())) {
        throw new IllegalArgumentException(
            type.getName() + "." + names.get(index) + " is no " + format.type().getSimpleName());
      }
      Method accessor = components[index].getAccessor();
      accessor.setAccessible(true);
      fields[i] = new Field((Format<Object>) format, accessor, index);
    }
  }

  /// @param given `Void` for a field that is always null
  private static boolean isAssignable(Class<?> component, Class<?> given) {
    return component.isPrimitive()
        ? MethodType.methodType(component).wrap().returnType() == given
        : given == Void.class || component.isAssignableFrom(given);
  }

  Format<T> format() {
    int bytesMin = 0;
    boolean hasCondition = false;
    for (Field field : fields) {
      bytesMin += field.format.bytesMin();
      hasCondition |= field.format.condition != null;
    }
    Format<T> format = Format.of(type, bytesMin, this::write, this::read);
    return hasCondition ? format.onlyFor(this::canWrite) : format;
  }

  private boolean canWrite(T value) {
    for (Field field : fields) {
      if (field.format.condition != null && !field.format.canWrite(get(field, value))) {
        return false;
      }
    }
    return true;
  }

  private void write(ByteWriter out, T value) {
    for (Field field : fields) {
      field.format.write(out, get(field, value));
    }
  }

  private Object get(Field field, T value) {
    try {
      return field.accessor.invoke(value);
    } catch (ReflectiveOperationException e) {
      throw unwrapped(e);
    }
  }

  private T read(ByteReader in) {
    Object[] values = new Object[fields.length];
    for (Field field : fields) {
      values[field.index] = field.format.read(in);
    }
    try {
      Constructor<T> known = constructor;
      if (known == null) {
        known = type.getDeclaredConstructor(types);
        known.setAccessible(true);
        constructor = known;
      }
      return known.newInstance(values);
    } catch (ReflectiveOperationException e) {
      throw unwrapped(e);
    }
  }

  private static RuntimeException unwrapped(ReflectiveOperationException e) {
    Throwable cause = e instanceof InvocationTargetException ? e.getCause() : e;
    if (cause instanceof Error error) {
      throw error;
    }
    return cause instanceof RuntimeException thrown ? thrown : new IllegalStateException(cause);
  }
}
