package io.floe.gateway.kafka.protocol;

import org.jspecify.annotations.Nullable;

/// The rack that a producer names in its client id, as in `checkout,floe.rack=zone-a`. Kafka's
/// requests have no field for a producer's rack.
public final class ClientRack {
  static final String TAG = "floe.rack=";

  private ClientRack() {}

  /// Null without a tag, and empty if the tag is empty or is repeated with another value.
  public static @Nullable String of(@Nullable String clientId) {
    if (clientId == null || !clientId.contains(TAG)) {
      return null;
    }
    String rack = null;
    for (String part : clientId.split(",", -1)) {
      String field = part.strip();
      if (field.startsWith(TAG)) {
        String value = field.substring(TAG.length());
        rack = rack == null || rack.equals(value) ? value : "";
      }
    }
    return rack == null ? "" : rack;
  }

  public static @Nullable String of(Call<?> call) {
    return of(call.context().clientId());
  }
}
