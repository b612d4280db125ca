package io.floe.http.v1.records;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The JSON form of records.
final class RecordView {
  private RecordView() {}

  static Map<String, @Nullable Object> of(RecordCopy record) {
    Map<String, @Nullable Object> view = new LinkedHashMap<>();
    view.put("partition", record.partition());
    view.put("offset", record.offset());
    view.put("timestamp", record.timestamp() == -1 ? null : record.timestamp());
    view.put("timestampType", record.isLogAppendTime() ? "log-append-time" : "create-time");
    view.put("compression", record.compression().name().toLowerCase(Locale.ROOT));
    put(view, "key", record.key());
    put(view, "value", record.value());
    view.put("headers", record.headers().stream().map(RecordView::of).toList());
    view.put("headerCount", record.headerCount());
    if (record.decodedKey() != null) {
      view.put("decodedKey", record.decodedKey());
    }
    if (record.decodedValue() != null) {
      view.put("decodedValue", record.decodedValue());
    }
    return view;
  }

  private static Map<String, @Nullable Object> of(RecordCopy.Header header) {
    Map<String, @Nullable Object> view = new LinkedHashMap<>();
    put(view, "key", header.key());
    put(view, "value", header.value());
    return view;
  }

  private static void put(Map<String, @Nullable Object> view, String name, @Nullable Field field) {
    view.put(name, field == null ? null : encode(field));
    view.put(name + "Encoding", field == null ? null : field.isText() ? "text" : "base64");
    view.put(name + "SizeBytes", field == null ? null : field.sizeBytes());
    view.put(name + "Truncated", field != null && field.bytes().length < field.sizeBytes());
  }

  private static String encode(Field field) {
    return field.isText()
        ? new String(field.bytes(), StandardCharsets.UTF_8)
        : Base64.getEncoder().encodeToString(field.bytes());
  }
}
