package io.floe.api.admin.tunnel;

/// The private request of the Kafka listener that calls a route of the admin API. ADR 48 fixes its
/// encoding.
public final class FloeRoute {
  /// The label `api` in the metrics.
  public static final String NAME = "FloeRoute";

  /// Far above the keys of Kafka's own requests.
  public static final short API_KEY = 30_000;

  public static final short VERSION = 0;

  /// The version of Kafka's request header, which has a client id and no tagged fields.
  public static final short HEADER_VERSION = 1;

  /// ApiVersions lists the request only for a client with this software name, so that no other
  /// client sees a key that it does not know.
  public static final String CLIENT_SOFTWARE = "floe";

  private FloeRoute() {}
}
