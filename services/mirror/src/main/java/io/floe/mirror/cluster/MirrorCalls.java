package io.floe.mirror.cluster;

import static io.floe.model.bytes.Formats.I64;
import static io.floe.model.bytes.Formats.TEXT;
import static io.floe.model.bytes.Formats.record;
import static io.floe.model.bytes.MessageFormats.REST;
import static io.floe.model.bytes.MessageFormats.REST_BUFFER;
import static io.floe.model.bytes.MessageFormats.optional;
import static io.floe.model.metadata.IdFormats.PARTITION;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.floe.api.peer.PeerCall;
import io.floe.api.peer.PeerService;
import io.floe.mirror.cluster.LocalCluster.Read;
import io.floe.model.PartitionId;
import io.floe.model.bytes.Format;
import io.floe.model.bytes.MalformedBytes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Optional;

/// The calls of [PeerService#MIRRORS].
final class MirrorCalls {
  private static final Duration REPORT_TIMEOUT = Duration.ofSeconds(3);
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  record Position(PartitionId partition, long offset) {}

  /// Its request is a mirror's name.
  static final PeerCall<String, NodeReport> REPORT =
      PeerCall.of(PeerService.MIRRORS, 1, TEXT, json(NodeReport.class), REPORT_TIMEOUT);

  /// Its response is empty if the node cannot read the partition now.
  static final PeerCall<Position, Optional<Read>> READ =
      PeerCall.of(
          PeerService.MIRRORS,
          2,
          record(Position.class, PARTITION, I64),
          optional(record(Read.class, I64, REST_BUFFER)),
          TIMEOUT);

  /// Since feature level 11.
  static final PeerCall<ShareStarts, ShareStarts.Response> SHARE_STARTS =
      PeerCall.of(
          PeerService.MIRRORS,
          3,
          json(ShareStarts.class),
          json(ShareStarts.Response.class),
          TIMEOUT);

  /// Loaded on first use, since most nodes have no mirror.
  private static final class Json {
    static final JsonMapper MAPPER =
        JsonMapper.builder().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES).build();

    static <T> T read(byte[] bytes, Class<T> type) {
      try {
        return MAPPER.readValue(bytes, type);
      } catch (IOException e) {
        throw new MalformedBytes("not a " + type.getSimpleName() + " in JSON", e);
      }
    }

    static byte[] write(Object value) {
      try {
        return MAPPER.writeValueAsBytes(value);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  private MirrorCalls() {}

  private static <T> Format<T> json(Class<T> type) {
    return REST.as(type, bytes -> Json.read(bytes, type), Json::write);
  }
}
