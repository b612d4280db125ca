package io.floe.actors.metadata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.api.admin.ClusterView;
import io.floe.consensus.metadata.core.MetadataCommand.RaiseFeatureLevel.Supporter;
import io.floe.consensus.metadata.quorum.Bootstrap;
import io.floe.consensus.metadata.quorum.LevelRange;
import io.floe.consensus.metadata.quorum.MembershipChanges;
import io.floe.consensus.metadata.quorum.QuorumMessage;
import io.floe.consensus.raft.core.DurableEvent;
import io.floe.consensus.raft.core.DurableState;
import io.floe.consensus.raft.core.MemberId;
import io.floe.consensus.raft.core.Membership;
import io.floe.consensus.raft.core.Payload;
import io.floe.model.NodeId;
import io.floe.model.ProcessIncarnation;
import io.floe.model.StoreIncarnation;
import io.floe.model.bytes.MalformedBytes;
import io.floe.model.metadata.ReplicaId;
import java.io.IOException;
import java.io.InputStream;
import java.io.NotSerializableException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class RaftSerializerTest {
  private static final String FROM = "host:65535";
  private static final MemberId MEMBER = new MemberId(new NodeId(7), new StoreIncarnation(-9));
  private static final String CLUSTER = "AAAAAAAAAAAAAAAAAAAAAA";
  private final RaftSerializer serializer = new RaftSerializer();

  static Stream<MetadataProtocol> messages() {
    return Stream.<Object>of(
            new QuorumMessage.Raft(FROM, Payload.of(new byte[] {1, 2, 3})),
            new QuorumMessage.Forwarded(Payload.of(new byte[] {4})),
            new QuorumMessage.OpenSession(FROM, -5),
            new QuorumMessage.OpenSession("[::1]:2", 5),
            new QuorumMessage.SessionOpened(6, 7),
            new QuorumMessage.ForwardedChange(
                FROM, 8, MembershipChanges.Kind.TRANSFER_LEADERSHIP, new NodeId(9)),
            new QuorumMessage.ChangeAnswered(10, false, "no, sagt Zoë"),
            new QuorumMessage.ChangeAnswered(11, true, ""),
            new QuorumMessage.Probe(FROM, "data", MEMBER, null, 0, LevelRange.THIS_RELEASE),
            new QuorumMessage.Probe(FROM, "data", MEMBER, CLUSTER, 77, LevelRange.THIS_RELEASE),
            new QuorumMessage.ProbeAnswered(
                new Bootstrap.Answer(
                    "a:1", MEMBER, null, true, "", false, LevelRange.THIS_RELEASE, 0),
                null),
            new QuorumMessage.ProbeAnswered(
                new Bootstrap.Answer(
                    "a:1", MEMBER, CLUSTER, false, "in use", true, LevelRange.THIS_RELEASE, 0),
                MEMBER),
            new QuorumMessage.SupportAsked(FROM, -3),
            new QuorumMessage.SupportTold(-3, MEMBER.node(), new LevelRange(2, 9), null),
            new QuorumMessage.SupportTold(
                -3,
                MEMBER.node(),
                new LevelRange(1, 2),
                new Supporter(
                    new ReplicaId(MEMBER.node(), MEMBER.incarnation()), new ProcessIncarnation(4))),
            new QuorumMessage.RaiseAsked(FROM, 5, 9),
            new QuorumMessage.RaiseRefused(5, "no"),
            new MetadataProtocol.ViewAsked(FROM, 12),
            new MetadataProtocol.ViewTold(13, new ClusterView(null, 1, 2, List.of())),
            new MetadataProtocol.ViewTold(
                14,
                new ClusterView(
                    new NodeId(7),
                    3,
                    4,
                    List.of(
                        new ClusterView.Member(MEMBER.node(), MEMBER.incarnation(), true, 5),
                        new ClusterView.Member(
                            new NodeId(8), new StoreIncarnation(2), false, -1)))),
            new MetadataProtocol.AskApplied(FROM, 15, 16),
            new MetadataProtocol.AppliedReached(17, new NodeId(18)))
        .map(
            m ->
                m instanceof QuorumMessage remote
                    ? new MetadataProtocol.Remote(remote)
                    : (MetadataProtocol) m);
  }

  @ParameterizedTest
  @MethodSource("messages")
  void whatIsSentArrives(MetadataProtocol message) throws NotSerializableException {
    byte[] bytes = serializer.toBinary(message);
    assertThat(serializer.fromBinary(bytes, serializer.manifest(message))).isEqualTo(message);
  }

  /// A message that cannot be read is lost, whatever is wrong with it; nothing else may happen.
  @ParameterizedTest
  @MethodSource("messages")
  void whatIsCutOrOfAnotherVersionIsRefused(MetadataProtocol message) {
    String manifest = serializer.manifest(message);
    byte[] bytes = serializer.toBinary(message);
    byte[] newer = bytes.clone();
    newer[0] = 99;
    assertThatThrownBy(() -> serializer.fromBinary(newer, manifest))
        .isInstanceOf(NotSerializableException.class)
        .hasMessageContaining("version 99");
    for (int length = 0; length < bytes.length; length++) {
      byte[] cut = Arrays.copyOf(bytes, length);
      try {
        Object read = serializer.fromBinary(cut, manifest);
        // Of opaque bytes any number is a message, and the first release sends no levels.
        assertThat(manifest).isIn("peer", "command", "probe", "answer");
        assertThat(serializer.manifest(read)).isEqualTo(manifest);
      } catch (NotSerializableException expected) {
        assertThat(expected).hasMessageContaining(manifest);
      }
    }
  }

  /// A line has a manifest, bytes and their message. Never change the bytes of a line.
  @Test
  void everyMessageKeepsItsGoldenBytes() throws IOException {
    Set<Class<?>> seen = new HashSet<>();
    try (InputStream in = getClass().getResourceAsStream("quorum-messages.txt")) {
      for (String line : new String(in.readAllBytes(), StandardCharsets.UTF_8).lines().toList()) {
        String[] parts = line.split(" ", 3);
        byte[] bytes = HexFormat.of().parseHex(parts[1]);
        Object read = serializer.fromBinary(bytes, parts[0]);
        Object message = read instanceof MetadataProtocol.Remote remote ? remote.message() : read;
        assertThat(message).hasToString(parts[2]);
        assertThat(serializer.manifest(read)).isEqualTo(parts[0]);
        assertThat(serializer.toBinary(read)).as(line).isEqualTo(bytes);
        seen.add(message.getClass());
      }
    }
    assertThat(seen).contains(QuorumMessage.class.getPermittedSubclasses());
  }

  @Test
  void writesTextAsModifiedUtf8() throws NotSerializableException {
    var refused = new MetadataProtocol.Remote(new QuorumMessage.RaiseRefused(1, "é\0😀"));
    byte[] bytes = HexFormat.of().parseHex("01" + "0000000000000001" + "000ac3a9c080eda0bdedb880");
    assertThat(serializer.toBinary(refused)).isEqualTo(bytes);
    assertThat(serializer.fromBinary(bytes, "unraised")).isEqualTo(refused);
  }

  @Test
  void takesWhatCarriesNoLevelsForTheFirstRelease() throws NotSerializableException {
    var probe = new QuorumMessage.Probe(FROM, "data", MEMBER, null, 0, LevelRange.FIRST_RELEASE);
    byte[] bytes = serializer.toBinary(new MetadataProtocol.Remote(probe));
    assertThat(serializer.fromBinary(Arrays.copyOf(bytes, bytes.length - 4), "probe"))
        .isEqualTo(new MetadataProtocol.Remote(probe));

    var question = new MetadataProtocol.Remote(new QuorumMessage.SupportAsked(FROM, -3));
    assertThat(serializer.manifest(question)).isEqualTo("ask");
    assertThat(serializer.toBinary(question))
        .isEqualTo(serializer.toBinary(new MetadataProtocol.AskApplied(FROM, -3, -1)));
    byte[] reply = serializer.toBinary(new MetadataProtocol.AppliedReached(-3, MEMBER.node()));
    assertThat(serializer.fromBinary(reply, "reached"))
        .isEqualTo(
            new MetadataProtocol.Remote(
                new QuorumMessage.SupportTold(-3, MEMBER.node(), LevelRange.FIRST_RELEASE, null)));
  }

  @Test
  void writesAnAddressAsItsBareHostAndItsPort() {
    var open = new MetadataProtocol.Remote(new QuorumMessage.OpenSession("[::1]:258", 7));
    assertThat(serializer.toBinary(open))
        .containsExactly(1, 0, 3, ':', ':', '1', 1, 2, 0, 0, 0, 0, 0, 0, 0, 7);
  }

  @Test
  void whatIsStoredIsReadAgainOrRefused() throws NotSerializableException {
    RaftBatch batch = new RaftBatch(List.of(new DurableEvent.HardState(3, MEMBER)));
    byte[] bytes = serializer.toBinary(batch);
    assertThat(((RaftBatch) serializer.fromBinary(bytes, "batch")).events())
        .isEqualTo(batch.events());
    assertThatThrownBy(() -> serializer.fromBinary(Arrays.copyOf(bytes, bytes.length - 1), "batch"))
        .isInstanceOf(MalformedBytes.class);
    DurableState state = new DurableState();
    DurableState.founding(Membership.ofVoters(List.of(MEMBER))).forEach(state::apply);
    Object read = serializer.fromBinary(serializer.toBinary(new RaftLogState(state)), "log");
    assertThat(((RaftLogState) read).durable()).hasToString(state.toString());
  }

  @Test
  void whatIsNotKnownIsRefused() {
    assertThatThrownBy(() -> serializer.fromBinary(new byte[] {1}, "other"))
        .isInstanceOf(NotSerializableException.class);
    assertThatThrownBy(() -> serializer.manifest("text"))
        .isInstanceOf(IllegalArgumentException.class);
  }
}
