package io.floe.gateway;

import java.io.IOException;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.security.ssl.SslPrincipalMapper;

/// Kafka's `ssl.principal.mapping.rules`, for the certificates of all listeners.
final class PrincipalMapping implements UnaryOperator<String> {
  private final SslPrincipalMapper mapper;

  PrincipalMapping(String rules) {
    mapper = SslPrincipalMapper.fromRules(rules);
  }

  @Override
  public String apply(String subject) {
    try {
      return mapper.getName(subject);
    } catch (IOException | IndexOutOfBoundsException e) {
      // The second is a replacement that refers to a group which the pattern lacks.
      throw new IllegalArgumentException("no rule applies", e);
    }
  }
}
