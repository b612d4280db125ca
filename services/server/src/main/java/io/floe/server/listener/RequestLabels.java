package io.floe.server.listener;

import io.floe.api.metrics.RequestMetrics;
import io.floe.api.wire.Reply;
import io.floe.api.wire.Request;

/// The values under which the native listener's requests are counted.
final class RequestLabels {
  static final String LISTENER = "native";
  static final String HELLO = "Hello";
  static final String TOPICS = "Topics";
  static final String PRODUCE = "Produce";
  static final String LOCATE = "Locate";
  static final String FETCH = "Fetch";
  static final String AWAIT = "Await";
  static final String INVALID_REQUEST = "INVALID_REQUEST";

  private RequestLabels() {}

  static String api(Request request) {
    return switch (request) {
      case Request.Hello _ -> HELLO;
      case Request.Authenticate _ -> "Authenticate";
      case Request.CheckTopic _ -> "CheckTopic";
      case Request.Topics _ -> TOPICS;
      case Request.ProducerId _ -> "ProducerId";
      case Request.Produce _ -> PRODUCE;
      case Request.Locate _ -> LOCATE;
      case Request.Fetch _ -> FETCH;
      case Request.Await _ -> AWAIT;
      case Request.Cancel _ -> "Cancel";
      case Request.Ping _ -> "Ping";
      case Request.Commit _ -> "Commit";
      case Request.Committed _ -> "Committed";
      case Request.Heartbeat _ -> "Heartbeat";
      case Request.InitTransactions _ -> "InitTransactions";
      case Request.CommitInTransaction _ -> "CommitInTransaction";
      case Request.EndTransaction _ -> "EndTransaction";
      case Request.ShareHeartbeat _ -> "ShareHeartbeat";
      case Request.ShareOpen _ -> "ShareOpen";
      case Request.ShareFetch _ -> "ShareFetch";
      case Request.ShareAwait _ -> "ShareAwait";
      case Request.ShareAcknowledge _ -> "ShareAcknowledge";
      case Request.ShareClose _ -> "ShareClose";
      case Request.DescribeKeys _ -> "DescribeKeys";
      case Request.ReadKey _ -> "ReadKey";
    };
  }

  static String denial(Reply.Denial denial) {
    return switch (denial) {
      case TLS, LOGIN -> "AUTHENTICATION_FAILED";
      case ACCESS -> "NOT_AUTHORIZED";
    };
  }

  static String error(Reply reply) {
    return switch (reply) {
      case Reply.AppendRefused refused -> refused.reason().name();
      case Reply.AppendUnknown _ -> "OUTCOME_UNKNOWN";
      case Reply.NotRead notRead -> notRead.error().name();
      case Reply.GroupRefused refused -> refused.error().name();
      case Reply.TransactionRefused refused -> refused.error().name();
      case Reply.ShareRefused refused -> refused.error().name();
      case Reply.Denied denied -> denial(denied.reason());
      case Reply.Failed _ -> "FAILED";
      case Reply.Conflict _ -> "VERSION_CONFLICT";
      case Reply.KeyNotRead not -> not.kind().name();
      default -> RequestMetrics.NO_ERROR;
    };
  }
}
