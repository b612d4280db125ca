package io.floe.client;

import io.floe.actors.log.LogService;
import io.floe.actors.node.HostPort;
import io.floe.api.wire.Reply;
import io.floe.api.wire.Request;
import io.floe.api.wire.ShareSessions;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/// A node on which a share source opens a session. Equal values name the same node.
sealed interface ShareLeader {
  /// The way to the node for one session, which ends with it.
  ///
  /// Thread-safety: any thread; nothing blocks.
  interface Channel {
    /// Errors: the future fails with [ConnectionLostException] or [ClientSecurityException].
    CompletableFuture<Reply> ask(Request.Share request);

    /// Call it after the session has closed.
    void close();
  }

  /// Opens a channel to the leader.
  ///
  /// @param onLost receives the cause if the channel ends by itself; must not block
  Channel connect(Consumer<String> onLost);

  /// The node in this process.
  record Local(LogService node) implements ShareLeader {
    @Override
    public Channel connect(Consumer<String> onLost) {
      ShareSessions sessions =
          new ShareSessions(
              node.groups().shareGroups(), LogClient.CALLER, Integer.MAX_VALUE, Integer.MAX_VALUE);
      return new Channel() {
        @Override
        public CompletableFuture<Reply> ask(Request.Share request) {
          CompletableFuture<Reply> reply = new CompletableFuture<>();
          sessions.handle(request, reply::complete);
          return reply;
        }

        @Override
        public void close() {
          sessions.close();
        }
      };
    }
  }

  /// A node's native listener. A session stays on the connection that opened it.
  record Remote(Connections connections, HostPort address) implements ShareLeader {
    @Override
    public Channel connect(Consumer<String> onLost) {
      NodeConnection connection = connections.to(address);
      if (connection != null) {
        connection.retain(onLost);
      }
      return new Channel() {
        @Override
        public CompletableFuture<Reply> ask(Request.Share request) {
          return connection == null ? Connections.closed(address) : connection.ask(request);
        }

        @Override
        public void close() {
          if (connection != null) {
            connection.release(onLost);
          }
        }
      };
    }
  }
}
