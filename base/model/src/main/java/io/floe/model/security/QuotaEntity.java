package io.floe.model.security;

import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/// Whom a quota applies to: a user, a client id, both, or an IP address. A null component is not
/// part of the entity, and [#DEFAULT] is Kafka's default entity.
///
/// @param user without `User:`
public record QuotaEntity(@Nullable String user, @Nullable String clientId, @Nullable String ip)
    implements Comparable<QuotaEntity> {
  /// No name may be empty, as in Kafka.
  public static final String DEFAULT = "";

  private static final Comparator<@Nullable String> NAMES =
      Comparator.nullsFirst(Comparator.<String>naturalOrder());

  @Override
  public int compareTo(QuotaEntity other) {
    int order = NAMES.compare(user, other.user);
    order = order != 0 ? order : NAMES.compare(clientId, other.clientId);
    return order != 0 ? order : NAMES.compare(ip, other.ip);
  }
}
