package io.floe.client;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.ObjectWriter;
import java.io.IOException;
import java.io.UncheckedIOException;

/// Keys and values as JSON, by Jackson. An application that uses this brings `jackson-databind`;
/// others need not have it.
///
/// Thread-safety: stateless; a mapper must not be changed any more once it was given. Errors: what
/// cannot be written fails the stream; what cannot be read fails it with
/// [ConsumerException.Undecodable].
public final class Json {
  private Json() {}

  /// JSON of one type.
  ///
  /// @param mapper how, with whatever modules the types need
  public static <T> Serializer<T> serializer(ObjectMapper mapper, Class<T> type) {
    ObjectWriter writer = mapper.writerFor(type);
    return (topic, value) -> {
      try {
        return writer.writeValueAsBytes(value);
      } catch (JsonProcessingException e) {
        throw new IllegalArgumentException(
            "a value for " + topic + " cannot be written as JSON: " + e.getOriginalMessage(), e);
      }
    };
  }

  public static <T> Serializer<T> serializer(Class<T> type) {
    return serializer(new ObjectMapper(), type);
  }

  /// JSON of one type.
  ///
  /// @param mapper how, with whatever modules the types need
  public static <T> Deserializer<T> deserializer(ObjectMapper mapper, Class<T> type) {
    ObjectReader reader = mapper.readerFor(type);
    return (topic, bytes) -> {
      try {
        return reader.readValue(bytes);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    };
  }

  public static <T> Deserializer<T> deserializer(Class<T> type) {
    return deserializer(new ObjectMapper(), type);
  }
}
