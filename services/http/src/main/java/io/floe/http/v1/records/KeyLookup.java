package io.floe.http.v1.records;

import io.floe.http.registry.ReadableSchemas;
import io.floe.http.rest.ApiResponse;
import io.floe.http.rest.Call;
import io.floe.http.rest.Problem;
import io.floe.model.batch.Compression;
import io.floe.model.keys.KeyLayout;
import io.floe.model.keys.KeyPage;
import io.floe.model.keys.KeyQuery;
import io.floe.model.keys.Versions;
import io.floe.model.metadata.TopicConfigs;
import io.floe.model.metadata.TopicRecord;
import io.floe.model.security.QuotaKind;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Answers one request for a key's latest record or its history.
final class KeyLookup {
  static final String[] PARAMETERS = {
    "key",
    "keyEncoding",
    "partition",
    "history",
    "from",
    "fromVersion",
    "cursor",
    "limit",
    "truncateBytes",
    "decode"
  };

  private static final int LIMIT_DEFAULT = 100;
  private static final int BYTES_ENOUGH = 1 << 20;
  private static final Pattern CURSOR = Pattern.compile("([0-9]{1,9}):([0-9]{1,18})");

  /// @param cursor continues the history; null at its end
  record Response(List<Map<String, @Nullable Object>> items, @Nullable String cursor) {}

  private record Found(long timestamp, Map<String, @Nullable Object> view) {}

  private final Call call;
  private final TopicRecord topic;
  private final KeyLayout layout;
  private final byte[] key;
  private final List<Integer> partitions;
  private final RecordPicker picker;
  private long readBytes;

  private KeyLookup(Call call) {
    this.call = call;
    topic = call.topic();
    layout = KeyLayout.of(topic);
    key = key(call);
    int named = (int) call.queryNumber("partition", 0, layout.partitions() - 1, -1);
    partitions = named < 0 ? layout.partitionsOf(key) : List.of(named);
    boolean decodes = call.queryFlag("decode");
    int truncateBytes =
        (int) call.queryNumber("truncateBytes", 0, Integer.MAX_VALUE, Integer.MAX_VALUE);
    picker =
        new RecordPicker(
            new ReadOptions(
                false,
                1,
                2 * TopicConfigs.BATCH_BYTES_MAX,
                truncateBytes,
                null,
                Long.MAX_VALUE,
                null,
                decodes,
                null),
            decodes ? ReadableSchemas.decoder(call) : null);
  }

  static ApiResponse get(Call call) {
    KeyLookup lookup = new KeyLookup(call);
    call.requireWithin(QuotaKind.FETCH_BYTES);
    Response response = call.queryFlag("history") ? lookup.history() : lookup.latest();
    call.charge(QuotaKind.FETCH_BYTES, lookup.readBytes);
    return ApiResponse.ok(response);
  }

  private static byte[] key(Call call) {
    String key = call.query("key");
    if (key == null) {
      throw Problem.invalid("key", "is required");
    }
    try {
      return switch (Objects.requireNonNullElse(call.query("keyEncoding"), "text")) {
        case "text" -> key.getBytes(StandardCharsets.UTF_8);
        case "base64" -> Base64.getDecoder().decode(key);
        default -> throw Problem.invalid("keyEncoding", "must be text or base64");
      };
    } catch (IllegalArgumentException _) {
      throw Problem.invalid("key", "is not valid base64");
    }
  }

  private Response latest() {
    for (String name : List.of("from", "fromVersion", "cursor", "limit")) {
      if (call.query(name) != null) {
        throw Problem.invalid(name, "applies only with history");
      }
    }
    KeyQuery query = KeyQuery.latest(key);
    Optional<Found> latest =
        partitions.stream()
            .flatMap(
                partition ->
                    records(partition, LeaderKeyRead.ask(call, topic, partition, query)).stream())
            .max(Comparator.comparingLong(Found::timestamp));
    return new Response(latest.map(Found::view).stream().toList(), null);
  }

  private Response history() {
    int limit = (int) call.queryNumber("limit", 1, KeyQuery.LIMIT_MAX, LIMIT_DEFAULT);
    long from = call.queryNumber("from", 0, Long.MAX_VALUE, 0);
    long fromVersion = call.queryNumber("fromVersion", 0, Long.MAX_VALUE, 0);
    if (call.query("from") != null && partitions.size() > 1) {
      throw Problem.invalid("from", "needs a partition, because an offset belongs to one");
    }
    if (call.query("fromVersion") != null && !layout.isVersioned()) {
      throw Problem.invalid("fromVersion", "applies only to a topic with floe.keys=versioned");
    }
    int first = 0;
    String cursor = call.query("cursor");
    if (cursor != null) {
      Matcher place = CURSOR.matcher(cursor);
      first = place.matches() ? partitions.indexOf(Integer.valueOf(place.group(1))) : -1;
      if (first < 0) {
        throw Problem.invalid("cursor", "is not one of this request's responses");
      }
      from = Long.parseLong(place.group(2));
    }
    List<Map<String, @Nullable Object>> items = new ArrayList<>();
    for (int partition : partitions.subList(first, partitions.size())) {
      if (items.size() == limit || readBytes >= BYTES_ENOUGH) {
        return new Response(items, partition + ":0");
      }
      KeyPage page =
          LeaderKeyRead.ask(
              call,
              topic,
              partition,
              KeyQuery.history(key, from, fromVersion, limit - items.size()));
      records(partition, page).forEach(found -> items.add(found.view()));
      if (page.hasMore()) {
        return new Response(items, partition + ":" + page.nextOffset());
      }
      from = 0;
    }
    return new Response(items, null);
  }

  private List<Found> records(int partition, KeyPage page) {
    readBytes += page.batches().remaining();
    return page.map(
        (record, _) -> {
          Map<String, @Nullable Object> view =
              RecordView.of(
                  Objects.requireNonNull(picker.pick(partition, record, Compression.NONE)));
          if (layout.isVersioned()) {
            view.put("version", Versions.of(record));
          }
          return new Found(record.timestamp(), view);
        });
  }
}
