package io.floe.multijvm;

import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Map;
import java.util.function.Function;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.jspecify.annotations.Nullable;

/// Builds a Kafka request from JSON with the field names of its schema. Other fields keep their
/// defaults. A topic id is written as the topic's name, and records as the value of one record.
final class ScriptedRequest {
  private static final JsonMapper JSON =
      JsonMapper.builder()
          .enable(JsonReadFeature.ALLOW_UNQUOTED_FIELD_NAMES, JsonReadFeature.ALLOW_SINGLE_QUOTES)
          .build();

  private final Function<String, Uuid> topicIds;

  ScriptedRequest(Function<String, Uuid> topicIds) {
    this.topicIds = topicIds;
  }

  ApiMessage build(ApiKeys api, String json) throws IOException, ReflectiveOperationException {
    return (ApiMessage) struct(api.messageType.newRequest().getClass(), JSON.readTree(json));
  }

  private Object struct(Class<?> type, JsonNode fields) throws ReflectiveOperationException {
    Object struct = type.getConstructor().newInstance();
    for (Map.Entry<String, JsonNode> field : fields.properties()) {
      Method setter =
          Arrays.stream(type.getMethods())
              .filter(method -> method.getName().equalsIgnoreCase("set" + field.getKey()))
              .findAny()
              .orElseThrow(() -> new NoSuchMethodException(type + " has no " + field.getKey()));
      setter.invoke(struct, value(setter.getGenericParameterTypes()[0], field.getValue()));
    }
    return struct;
  }

  private @Nullable Object value(Type type, JsonNode json) throws ReflectiveOperationException {
    if (json.isNull()) {
      return null;
    }
    if (json.isArray()) {
      return array(type, json);
    }
    Class<?> plain = (Class<?>) type;
    return switch (plain.getSimpleName()) {
      case "String" -> json.asText();
      case "boolean" -> json.asBoolean();
      case "byte", "Byte" -> Byte.valueOf(json.asText());
      case "short" -> Short.valueOf(json.asText());
      case "int", "Integer" -> json.asInt();
      case "long" -> json.asLong();
      case "double" -> json.asDouble();
      case "Uuid" -> topicIds.apply(json.asText());
      case "BaseRecords" ->
          MemoryRecords.withRecords(
              Compression.NONE, new SimpleRecord(json.asText().getBytes(StandardCharsets.UTF_8)));
      default -> struct(plain, json);
    };
  }

  /// A list, or one of the collection classes that Kafka generates for keyed items.
  @SuppressWarnings("unchecked")
  private Collection<Object> array(Type type, JsonNode json) throws ReflectiveOperationException {
    Collection<Object> items =
        type instanceof Class<?> keyed
            ? (Collection<Object>) keyed.getConstructor().newInstance()
            : new ArrayList<>();
    Type generic = type instanceof Class<?> keyed ? keyed.getGenericSuperclass() : type;
    for (JsonNode item : json) {
      items.add(value(((ParameterizedType) generic).getActualTypeArguments()[0], item));
    }
    return items;
  }
}
