package io.floe.gateway.kafka.session;

import java.util.List;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;

/// What one fetch asks for and how it is answered.
///
/// For each part the answer is made and offered to [#isWanted]; at the end [#finish] says what
/// stands in the answer's head. Both in the order of [#parts], by one thread.
public interface SessionFetch {

  /// The session that was named does not exist or is at another epoch.
  record Refused(Errors error) implements SessionFetch {
    @Override
    public List<FetchPart> parts() {
      return List.of();
    }

    @Override
    public boolean isWanted(FetchPart part, PartitionData answer, boolean hasRecords) {
      return false;
    }

    @Override
    public Head finish() {
      return new Head(error, NO_SESSION);
    }
  }

  /// Everything that was asked for is answered, and no session is kept.
  record Sessionless(List<FetchPart> parts) implements SessionFetch {
    public Sessionless {
      parts = List.copyOf(parts);
    }

    @Override
    public boolean isWanted(FetchPart part, PartitionData answer, boolean hasRecords) {
      return true;
    }

    @Override
    public Head finish() {
      return new Head(Errors.NONE, NO_SESSION);
    }
  }

  int NO_SESSION = 0;

  /// What is to be looked at, in the order in which bytes are given out.
  List<FetchPart> parts();

  /// Whether the answer goes to the client.
  ///
  /// @param hasRecords whether records go with it
  boolean isWanted(FetchPart part, PartitionData answer, boolean hasRecords);

  /// What stands in the answer's head; with an error no partition goes with it.
  Head finish();

  /// The head of the answer.
  record Head(Errors error, int sessionId) {}
}
