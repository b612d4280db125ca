package io.floe.gateway.kafka.protocol;

import io.floe.gateway.network.Exchange;
import io.floe.gateway.network.Session;
import org.apache.kafka.common.network.ClientInformation;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.requests.RequestHeader;

/// Tells who sent a request.
public final class RequestContexts {
  private RequestContexts() {}

  /// Gives the exchange's caller the header's client id, and returns the same identity in Kafka's
  /// form. Runs on the network thread.
  public static RequestContext identify(Exchange exchange, RequestHeader header) {
    Session session = exchange.session();
    exchange.identify(header.clientId());
    return new RequestContext(
        header,
        exchange.connectionId(),
        exchange.clientAddress(),
        session.principal(),
        new ListenerName(exchange.listener()),
        session.listener().protocol(),
        ClientInformation.EMPTY,
        false);
  }
}
