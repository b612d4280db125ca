package io.floe.model.bytes;

import java.lang.invoke.MethodType;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.util.List;

/// Writes a record through its accessors, and reads it through its canonical constructor.
final class RecordFields<T extends Record> {
  private final Class<T> type;
  private final List<Format<?>> fields;
  private final Method[] accessors;
  private final Constructor<T> constructor;

  RecordFields(Class<T> type, List<Format<?>> fields) {
    this.type = type;
    this.fields = fields;
    RecordComponent[] components = type.getRecordComponents();
    if (components.length != fields.size()) {
      throw new IllegalArgumentException(
          type.getName() + " has " + components.length + " components, not " + fields.size());
    }
    accessors = new Method[components.length];
    Class<?>[] types = new Class<?>[components.length];
    for (int i = 0; i < components.length; i++) {
      types[i] = components[i].getType();
      Class<?> given = fields.get(i).type();
      if (!MethodType.methodType(types[i]).wrap().returnType().isAssignableFrom(given)) {
        throw new IllegalArgumentException(
            type.getName() + "." + components[i].getName() + " is no " + given.getSimpleName());
      }
      accessors[i] = components[i].getAccessor();
      accessors[i].setAccessible(true);
    }
    try {
      constructor = type.getDeclaredConstructor(types);
    } catch (NoSuchMethodException e) {
      throw new IllegalStateException(e);
    }
    constructor.setAccessible(true);
  }

  Format<T> format() {
    return Format.of(
        type, fields.stream().mapToInt(Format::bytesMin).sum(), this::write, this::read);
  }

  @SuppressWarnings("unchecked") // The constructor has checked the types.
  private void write(ByteWriter out, T value) {
    try {
      for (int i = 0; i < accessors.length; i++) {
        ((Format<Object>) fields.get(i)).write(out, accessors[i].invoke(value));
      }
    } catch (ReflectiveOperationException e) {
      throw unwrapped(e);
    }
  }

  private T read(ByteReader in) {
    Object[] values = new Object[accessors.length];
    for (int i = 0; i < values.length; i++) {
      values[i] = fields.get(i).read(in);
    }
    try {
      return constructor.newInstance(values);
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
