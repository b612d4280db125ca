package io.floe.actors.transaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.api.transaction.TransactionException;
import io.floe.consensus.transaction.TransactionAnswer;
import io.floe.consensus.transaction.TransactionRecord;
import io.floe.consensus.transaction.TransactionRequest;
import io.floe.model.PartitionId;
import io.floe.model.TopicId;
import io.floe.model.batch.BatchBuilder;
import io.floe.model.batch.BatchHeader;
import io.floe.model.batch.Compression;
import io.floe.model.bytes.ByteWriter;
import io.floe.model.bytes.Format;
import io.floe.model.transaction.Marker;
import io.floe.model.transaction.ProducerIdentity;
import io.floe.model.transaction.Resolution;
import io.floe.model.transaction.TransactionDescription;
import io.floe.model.transaction.TransactionError;
import io.floe.model.transaction.TransactionState;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class TransactionFormatsTest {
  private static final ProducerIdentity PRODUCER = new ProducerIdentity(0x11, (short) 0x12);
  private static final Marker MARKER = new Marker(PRODUCER, 0x13, true, 0x14);
  private static final PartitionId PARTITION = new PartitionId(new TopicId(new UUID(1, 2)), 3);
  private static final String PRODUCER_BYTES = "0000000000000011 0012";
  private static final String MARKER_BYTES = PRODUCER_BYTES + "00000013 01 00000014";
  private static final String PARTITION_BYTES = "0000000000000001 0000000000000002 00000003";
  private static final TransactionRequest INIT = new TransactionRequest.Init("t", 9, null);
  private static final TransactionRequest ADD =
      new TransactionRequest.Add("t", PRODUCER, 0, List.of(PARTITION));
  private static final TransactionRequest END =
      new TransactionRequest.End("t", PRODUCER, 0, true, false);
  private static final TransactionRequest VERIFY =
      new TransactionRequest.Verify("t", PRODUCER, PARTITION, true);
  private static final TransactionRequest RESOLVE = new TransactionRequest.Resolve(0x11, PARTITION);

  @Test
  void requestsHaveTheseBytes() {
    assertBytes(
        PeerMessages.MARKERS.request(),
        new PeerMessages.Markers(MARKER, List.of(PARTITION)),
        "01 00" + MARKER_BYTES + "00000001" + PARTITION_BYTES);
    assertRequest(decide(INIT), "01 01 00000007 000174 00000009 00");
    assertRequest(
        decide(new TransactionRequest.Init("t", 9, PRODUCER)),
        "01 01 00000007 000174 00000009 01" + PRODUCER_BYTES);
    assertRequest(
        decide(ADD), "01 02 00000007 000174" + PRODUCER_BYTES + "00000001" + PARTITION_BYTES);
    assertRequest(decide(END), "01 03 00000007 000174" + PRODUCER_BYTES + "01 00");
    assertRequest(
        decide(VERIFY), "01 04 00000007 000174" + PRODUCER_BYTES + PARTITION_BYTES + "01");
    assertRequest(decide(RESOLVE), "01 05 00000007 0000000000000011" + PARTITION_BYTES);
    assertRequest(
        new PeerMessages.ToCoordinator(7, new CoordinatorCall.Describe("t")),
        "01 06 00000007 000174");
    assertRequest(
        new PeerMessages.ToCoordinator(7, new CoordinatorCall.ListAfter("")),
        "01 07 00000007 0000");
  }

  @Test
  void answersHaveTheseBytes() {
    for (TransactionRequest request : List.of(INIT, END)) {
      assertAnswer(request, new TransactionAnswer.Identity(PRODUCER), "00 00" + PRODUCER_BYTES);
    }
    for (TransactionRequest request : List.of(ADD, VERIFY)) {
      assertAnswer(request, new TransactionAnswer.Included(9), "00 01 00000009");
    }
    assertAnswer(
        RESOLVE, new TransactionAnswer.Resolved(new Resolution.Ongoing(9)), "00 02 00000009");
    assertAnswer(
        RESOLVE,
        new TransactionAnswer.Resolved(new Resolution.Decided(MARKER)),
        "00 03" + MARKER_BYTES);
    assertAnswer(RESOLVE, new TransactionAnswer.Resolved(new Resolution.Unknown()), "00 04");
    assertBytes(
        PeerMessages.MARKERS.response(), List.of(PARTITION), "00 00000001" + PARTITION_BYTES);

    TransactionDescription description =
        new TransactionDescription("t", PRODUCER, TransactionState.EMPTY, 8, 9, List.of(PARTITION));
    String described =
        "00 00000001 000174"
            + PRODUCER_BYTES
            + "0005 454d505459 00000008 0000000000000009 00000001"
            + PARTITION_BYTES;
    assertBytes(
        PeerMessages.carrying(new CoordinatorCall.Describe("t")).response(),
        List.of(description),
        described);
    assertBytes(
        PeerMessages.carrying(new CoordinatorCall.ListAfter("t")).response(),
        List.of(description),
        described);
  }

  @Test
  void refusalKeepsItsErrorAndMessage() {
    var call = PeerMessages.carrying(new CoordinatorCall.Decide(INIT));
    for (TransactionError error : TransactionError.values()) {
      byte[] refusal = call.response().encode(new TransactionAnswer.Refused(error, "why"));
      assertThat(refusal)
          .isEqualTo(new ByteWriter().u8(1).text(error.name()).text("why").toBytes());
      assertThat(call.failure().apply(new TransactionException(error, "why"))).isEqualTo(refusal);
      assertThatThrownBy(() -> call.response().decode(refusal))
          .hasMessage("why")
          .isInstanceOfSatisfying(
              TransactionException.class, e -> assertThat(e.error()).isEqualTo(error));
    }
  }

  @Test
  void requestOfALaterVersionIsRefused() {
    assertThatThrownBy(() -> PeerMessages.MARKERS.request().decode(new byte[] {2}))
        .hasMessageContaining("transaction call has format version 2");
  }

  @Test
  void loadIgnoresABatchThatWasWrittenInALaterEpoch() throws IOException {
    ByteBuffer log = ByteBuffer.allocate(1_000);
    for (int offset = 0; offset < 4; offset++) {
      ByteBuffer batch =
          new StateBatches()
              .build(offset == 2 ? 4 : 5, List.of(new TransactionRecord.NextProducer(offset)), 0);
      BatchHeader.stamp(batch, 0, offset, 5);
      log.put(batch);
    }
    List<TransactionRecord> read = new ArrayList<>();
    StateBatches.read(log.flip(), 1, read::add);
    assertThat(read)
        .containsExactly(
            new TransactionRecord.NextProducer(1), new TransactionRecord.NextProducer(3));
  }

  @Test
  void loadStopsAtARecordOfALaterVersion() {
    ByteBuffer batch =
        new BatchBuilder(Compression.NONE, 100).begin(8).append(0, null, bytes("02")).build();
    assertThatThrownBy(() -> StateBatches.read(batch, 0, _ -> {}))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("offset 8: transaction state record has format version 2");
  }

  private static PeerMessages.ToCoordinator decide(TransactionRequest request) {
    return new PeerMessages.ToCoordinator(7, new CoordinatorCall.Decide(request));
  }

  private static void assertRequest(PeerMessages.ToCoordinator request, String hex) {
    var call = PeerMessages.carrying(request.call());
    assertBytes(call.request(), request, hex);
    assertThat(List.<Object>copyOf(PeerMessages.TO_COORDINATOR)).as("served").contains(call);
  }

  private static void assertAnswer(
      TransactionRequest request, TransactionAnswer answer, String hex) {
    assertBytes(PeerMessages.carrying(new CoordinatorCall.Decide(request)).response(), answer, hex);
  }

  private static <T> void assertBytes(Format<T> format, T value, String hex) {
    byte[] bytes = HexFormat.of().parseHex(hex.replace(" ", ""));
    assertThat(format.encode(value)).isEqualTo(bytes);
    assertThat(format.decode(bytes)).isEqualTo(value);
  }

  private static ByteBuffer bytes(String hex) {
    return ByteBuffer.wrap(HexFormat.of().parseHex(hex.replace(" ", "")));
  }
}
