package io.floe.consensus.metadata.core;

import io.floe.consensus.BrokenInvariant;
import io.floe.model.PartitionId;
import io.floe.model.TopicId;
import io.floe.model.bytes.ByteReader;
import io.floe.model.bytes.ByteWriter;
import io.floe.model.bytes.MalformedBytes;
import io.floe.model.metadata.BrokerSettings;
import io.floe.model.metadata.CompactionState;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.ForcedGap;
import io.floe.model.metadata.IdFormats;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.MetadataState.Draft;
import io.floe.model.metadata.NodeRecord;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.RemoteSegment;
import io.floe.model.metadata.ReplicaAssignment;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import io.floe.model.metadata.StoredProducers;
import io.floe.model.metadata.TieringState;
import io.floe.model.metadata.TopicRecord;
import io.floe.model.metadata.WriterId;
import io.floe.model.mirror.MirrorState;
import io.floe.model.schema.SchemaState;
import io.floe.model.security.Acl;
import io.floe.model.security.QuotaEntity;
import io.floe.model.security.QuotaKind;
import io.floe.model.security.SecurityState;
import io.floe.model.security.UserRecord;
import io.floe.model.table.TableRecord;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;
import org.pcollections.PSortedSet;
import org.pcollections.PVector;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;
import org.pcollections.TreePVector;

/// The stored form of a whole state: a sequence of chunks, so that neither side ever holds it in
/// one array. Written by [#write], read by an [Assembler].
///
/// ```
///   0         1
///   +---------+-----------------------------------------------------
///   | version | pieces of this chunk …
///   | 1 – 14  |
///   +---------+-----------------------------------------------------
///
///   kind  piece       fields
///   1     head        u8 isFounded, text cluster id if so, i64 version, i64 next segment id,
///                     i32 next epoch, i64 next producer id
///   2     node        node
///   3     topic       uuid, text name, u16 replication factor, configs, i64 version
///   4     partition   i64 log start offset; the next index of the topic before it
///   5     segment     segment record; the next of the partition before it
///   6     end         i32 topics, i32 partitions, i32 segments; since version 8 also
///                     u8 hasHadUsers, i32 users, i32 ACLs, i32 quota entities; since version 12
///                     also i32 counted bytes of the schema registry; since version 13 also
///                     i32 mirrors, i32 tagged ACLs, i32 mirror topics, i32 mirror partitions;
///                     since version 14 also i32 tables, if there are any
///   7     gap         gap of the partition before it; since version 2
///   8     producers   producers at the start of the partition before it, i32 length, bytes; since
///                     version 3
///   9     group       text id, configs; since version 4
///   10    level       u16 feature level, if above 1; directly after the head; since version 7
///   11    assignment  of the partition before it; since version 7
///   12    user        user, see [SecurityCodec]; since version 8
///   13    acl         acl; since version 8
///   14    quotas      entity, quotas; since version 8
///   15    compaction  of the partition before it; since version 9
///   16    settings    broker settings; directly after the level; since version 10
///   17    tiering     state, see [TieringCodec]; since version 11
///   18    remote      of the segment before it, see [TieringCodec]; since version 11
///   19    schemas     see [SchemaCodec]; since version 12
///   20    mirrors     see [MirrorCodec]; since version 13
///   21    table       see [TableCodec]; since version 14
/// ```
///
/// Every piece begins with its kind (u8); the other forms are those of [MetadataFormats]. A chunk
/// holds whole pieces and is closed when it has 64 KiB; chunks come in order.
///
/// Thread-safety: [#write] may run on any thread, on any state, while newer ones are made.
public final class MetadataSnapshot {
  private static final int CHUNK_BYTES = 64 << 10;
  private static final int HEAD = 1;
  private static final int NODE = 2;
  private static final int TOPIC = 3;
  private static final int PARTITION = 4;
  private static final int SEGMENT = 5;
  private static final int END = 6;
  private static final int GAP = 7;
  private static final int PRODUCERS = 8;
  private static final int GROUP = 9;
  private static final int LEVEL = 10;
  private static final int ASSIGNMENT = 11;
  private static final int USER = 12;
  private static final int ACL = 13;
  private static final int QUOTAS = 14;
  private static final int COMPACTION = 15;
  private static final int BROKER_SETTINGS = 16;
  private static final int TIERING = 17;
  private static final int REMOTE = 18;
  private static final int SCHEMAS = 19;
  private static final int MIRRORS = 20;
  private static final int TABLE = 21;

  private final Consumer<byte[]> chunks;
  private final MetadataVersion version;
  private ByteWriter out;

  private MetadataSnapshot(Consumer<byte[]> chunks, MetadataVersion version) {
    this.chunks = chunks;
    this.version = version;
    out = newChunk();
  }

  /// Writes a state as chunks of little more than 64 KiB.
  public static void write(MetadataState state, Consumer<byte[]> chunks) {
    new MetadataSnapshot(chunks, versionOf(state)).write(state);
  }

  /// The lowest version that can say all of a state.
  private static MetadataVersion versionOf(MetadataState state) {
    if (SchemaCodec.needsVersion14(state.schemas()) || !state.tables().byName().isEmpty()) {
      return MetadataVersion.V14;
    }
    if (!state.mirrors().equals(MirrorState.NONE)) {
      return MetadataVersion.V13;
    }
    if (state.schemas().revision() > 0) {
      return MetadataVersion.V12;
    }
    if (state.featureLevel().isAtLeast(FeatureLevel.TIERING)) {
      return MetadataVersion.V11;
    }
    if (state.security().quotas().values().stream()
        .anyMatch(quotas -> quotas.containsKey(QuotaKind.REQUEST_TIME))) {
      return MetadataVersion.V10;
    }
    if (!state.brokerSettings().equals(BrokerSettings.EMPTY)) {
      return MetadataVersion.V10;
    }
    if (state.featureLevel().isAtLeast(FeatureLevel.COMPACTION)
        && (hasCompaction(state) || hasRevisions(state))) {
      return MetadataVersion.V9;
    }
    if (!state.security().equals(SecurityState.EMPTY)) {
      return MetadataVersion.V8;
    }
    if (state.featureLevel() != FeatureLevel.INITIAL) {
      return MetadataVersion.V7;
    }
    if (!state.configuredGroups().isEmpty()) {
      return MetadataVersion.V4;
    }
    MetadataVersion version = MetadataVersion.V1;
    for (NodeRecord node : state.nodes()) {
      version = version.max(MetadataFormats.versionOf(node));
    }
    for (TopicRecord topic : state.topics()) {
      for (PartitionRecord partition : topic.partitions()) {
        if (partition.producersAtStart() != null) {
          return MetadataVersion.V3;
        }
        if (!partition.gaps().isEmpty()) {
          version = MetadataVersion.V2;
        }
      }
    }
    return version;
  }

  private static boolean hasRevisions(MetadataState state) {
    return state.topics().stream()
        .flatMap(topic -> topic.partitions().stream())
        .flatMap(partition -> partition.chain().stream())
        .anyMatch(
            each -> each.state() instanceof SegmentState.Sealed sealed && sealed.revision() != 0);
  }

  private static boolean hasCompaction(MetadataState state) {
    return state.topics().stream()
        .flatMap(topic -> topic.partitions().stream())
        .anyMatch(partition -> !partition.compaction().equals(CompactionState.NONE));
  }

  private void write(MetadataState state) {
    ByteWriter head = piece(HEAD).u8(state.isFounded() ? 1 : 0);
    if (state.isFounded()) {
      head.text(state.clusterId());
    }
    head.i64(state.version()).i64(state.nextSegmentId());
    head.i32(state.nextEpoch()).i64(state.nextProducerId());
    if (state.featureLevel() != FeatureLevel.INITIAL) {
      MetadataFormats.LEVEL.write(piece(LEVEL), state.featureLevel());
    }
    if (!state.brokerSettings().equals(BrokerSettings.EMPTY)) {
      MetadataFormats.BROKER_SETTINGS.write(piece(BROKER_SETTINGS), state.brokerSettings());
    }
    if (!state.tiering().equals(TieringState.NONE)) {
      TieringCodec.STATE.write(piece(TIERING), state.tiering());
    }
    for (NodeRecord node : state.nodes()) {
      MetadataFormats.NODE_RECORD.write(piece(NODE), node);
    }
    for (String group : state.configuredGroups()) {
      MetadataFormats.CONFIGS.write(piece(GROUP).text(group), state.groupConfigs(group));
    }
    SecurityState security = state.security();
    write(security);
    if (version.isAtLeast(MetadataVersion.V12)) {
      SchemaCodec.writeState(state.schemas(), () -> piece(SCHEMAS));
    }
    if (version.isAtLeast(MetadataVersion.V13)) {
      MirrorEvent.describe(
          state.mirrors(), event -> MirrorCodec.EVENTS.write(piece(MIRRORS), event));
    }
    Collection<TableRecord> tables = state.tables().byName().values();
    tables.forEach(table -> TableCodec.TABLE.write(piece(TABLE), table));
    for (TopicRecord topic : state.topics()) {
      write(topic);
    }
    piece(END).i32(state.topicCount()).i32(state.partitionCount()).i32(state.segmentCount());
    if (version.isAtLeast(MetadataVersion.V8)) {
      out.flag(security.hasHadUsers()).i32(security.users().size());
      out.i32(security.acls().size()).i32(security.quotas().size());
    }
    if (version.isAtLeast(MetadataVersion.V12)) {
      out.i32((int) state.schemas().sizeBytes());
    }
    if (version.isAtLeast(MetadataVersion.V13)) {
      Arrays.stream(MirrorCodec.counts(state.mirrors())).forEach(out::i32);
    }
    if (!tables.isEmpty()) {
      out.i32(tables.size());
    }
    chunks.accept(out.toBytes());
  }

  private void write(SecurityState security) {
    security.users().values().forEach(user -> SecurityCodec.USER.write(piece(USER), user));
    security.acls().forEach(acl -> SecurityCodec.ACL.write(piece(ACL), acl));
    for (var quotas : security.quotas().entrySet()) {
      SecurityCodec.QUOTA_ENTITY.write(piece(QUOTAS), quotas.getKey());
      SecurityCodec.QUOTAS.write(out, quotas.getValue());
    }
  }

  private void write(TopicRecord topic) {
    IdFormats.TOPIC_ID.write(piece(TOPIC), topic.id());
    out.text(topic.name()).u16(topic.replicationFactor());
    MetadataFormats.CONFIGS.write(out, topic.configs());
    out.i64(topic.version());
    for (PartitionRecord partition : topic.partitions()) {
      piece(PARTITION).i64(partition.logStartOffset());
      for (ForcedGap gap : partition.gaps()) {
        MetadataFormats.GAP.write(piece(GAP), gap);
      }
      if (!partition.assignment().isAutomatic()) {
        MetadataFormats.ASSIGNMENT.write(piece(ASSIGNMENT), partition.assignment());
      }
      if (!partition.compaction().equals(CompactionState.NONE)) {
        MetadataFormats.COMPACTION.write(piece(COMPACTION), partition.compaction());
      }
      StoredProducers producers = partition.producersAtStart();
      if (producers != null) {
        MetadataFormats.PRODUCERS.write(piece(PRODUCERS), producers);
      }
      for (SegmentRecord segment : partition.chain()) {
        MetadataFormats.SEGMENT_RECORD.write(piece(SEGMENT), segment);
        RemoteSegment remote = segment.remote();
        if (remote != null) {
          TieringCodec.writeRemote(piece(REMOTE), remote);
        }
      }
    }
  }

  private ByteWriter piece(int kind) {
    if (out.sizeBytes() >= CHUNK_BYTES) {
      chunks.accept(out.toBytes());
      out = newChunk();
    }
    return out.u8(kind);
  }

  private ByteWriter newChunk() {
    return version.writer();
  }

  /// Puts a state together from its chunks, in order.
  ///
  /// Thread-safety: none. Errors: [MalformedBytes]; throw the assembler away then.
  public static final class Assembler {
    private final Draft draft = new Draft();

    /// There are few different ones. A million segments with their own would take hundreds of
    /// megabytes.
    private final Map<List<ReplicaId>, List<ReplicaId>> replicas = new HashMap<>();

    private final Map<WriterId, WriterId> writers = new HashMap<>();
    private PSortedMap<String, UserRecord> users = TreePMap.empty();
    private PSortedSet<Acl> acls = TreePSet.empty();
    private PSortedMap<QuotaEntity, PSortedMap<QuotaKind, Double>> quotas = TreePMap.empty();
    private final SchemaState.Draft schemas = new SchemaState.Draft();
    private boolean hasHead;
    private boolean hasEnd;
    private @Nullable OpenTopic topic;

    public Assembler() {}

    /// Takes the next chunk.
    public void add(byte[] chunk) {
      ByteReader in = MetadataVersion.reader(chunk);
      try {
        while (in.hasMore()) {
          readPiece(in, in.u8());
        }
      } catch (IllegalArgumentException invalid) {
        throw new MalformedBytes("metadata snapshot: " + invalid.getMessage(), invalid);
      }
    }

    /// The state; every chunk must have come.
    public MetadataState done() {
      if (!hasEnd) {
        throw new MalformedBytes("metadata snapshot has no end: a chunk is missing");
      }
      MetadataState state = draft.done();
      try {
        MetadataInvariants.checkState(state);
      } catch (BrokenInvariant broken) {
        throw new MalformedBytes("metadata snapshot: " + broken.getMessage(), broken);
      }
      return state;
    }

    private void readPiece(ByteReader in, int kind) {
      if (hasEnd || hasHead == (kind == HEAD)) {
        throw new MalformedBytes("metadata snapshot: piece " + kind + " is out of place");
      }
      switch (kind) {
        case HEAD -> readHead(in);
        case LEVEL -> draft.featureLevel = MetadataFormats.LEVEL.read(in);
        case BROKER_SETTINGS -> draft.putBrokerSettings(MetadataFormats.BROKER_SETTINGS.read(in));
        case NODE -> {
          draft.putNode(MetadataFormats.NODE_RECORD.read(in));
        }
        case GROUP -> draft.putGroupConfigs(in.text(), MetadataFormats.CONFIGS.read(in));
        case TOPIC -> {
          finishTopic();
          topic =
              new OpenTopic(
                  IdFormats.TOPIC_ID.read(in),
                  in.text(),
                  in.u16(),
                  MetadataFormats.CONFIGS.read(in),
                  in.i64());
        }
        case PARTITION -> openTopic().beginPartition(in.i64());
        case SEGMENT -> openTopic().addSegment(shared(MetadataFormats.SEGMENT_RECORD.read(in)));
        case REMOTE -> openTopic().addRemote(in);
        case TIERING -> draft.tiering = TieringCodec.STATE.read(in);
        case GAP -> openTopic().addGap(MetadataFormats.GAP.read(in));
        case PRODUCERS -> openTopic().addProducers(MetadataFormats.PRODUCERS.read(in));
        case ASSIGNMENT -> openTopic().addAssignment(MetadataFormats.ASSIGNMENT.read(in));
        case COMPACTION -> openTopic().addCompaction(MetadataFormats.COMPACTION.read(in));
        case USER -> {
          UserRecord user = SecurityCodec.USER.read(in);
          users = users.plus(user.name(), user);
        }
        case ACL -> acls = acls.plus(SecurityCodec.ACL.read(in));
        case QUOTAS ->
            quotas =
                quotas.plus(SecurityCodec.QUOTA_ENTITY.read(in), SecurityCodec.QUOTAS.read(in));
        case SCHEMAS -> SchemaCodec.readPiece(in, schemas);
        case MIRRORS -> draft.mirrors = MirrorCodec.EVENTS.read(in).applyTo(draft.mirrors);
        case TABLE -> draft.tables = draft.tables.with(TableCodec.TABLE.read(in));
        case END -> readEnd(in);
        default -> throw new MalformedBytes("metadata snapshot: unknown piece " + kind);
      }
    }

    private SegmentRecord shared(SegmentRecord segment) {
      SegmentState state = segment.state();
      if (state instanceof SegmentState.Sealed sealed) {
        state =
            new SegmentState.Sealed(
                sealed.endOffset(),
                sealed.digest(),
                shared(replicas, sealed.replicas()),
                sealed.damaged(),
                sealed.revision());
      }
      return new SegmentRecord(
          segment.id(),
          segment.epoch(),
          segment.baseOffset(),
          shared(writers, segment.writer()),
          shared(replicas, segment.replicas()),
          segment.ackQuorum(),
          state,
          segment.rewritten());
    }

    private static <T> T shared(Map<T, T> known, T value) {
      T first = known.putIfAbsent(value, value);
      return first == null ? value : first;
    }

    private void readHead(ByteReader in) {
      hasHead = true;
      draft.clusterId = in.u8() == 1 ? in.text() : null;
      draft.version = in.i64();
      draft.nextSegmentId = in.i64();
      draft.nextEpoch = in.i32();
      draft.nextProducerId = in.i64();
    }

    private void readEnd(ByteReader in) {
      finishTopic();
      hasEnd = true;
      MetadataState state = draft.done();
      checkCounts(in, state.topicCount(), state.partitionCount(), state.segmentCount());
      if (in.version() >= MetadataVersion.V8.number()) {
        draft.security = new SecurityState(users, acls, quotas, in.flag());
        checkCounts(in, users.size(), acls.size(), quotas.size());
      }
      if (in.version() >= MetadataVersion.V12.number()) {
        draft.schemas = schemas.done();
        checkCounts(in, (int) draft.schemas.sizeBytes());
      }
      if (in.version() >= MetadataVersion.V13.number()) {
        checkCounts(in, MirrorCodec.counts(draft.mirrors));
      }
      if (!draft.tables.byName().isEmpty()) {
        checkCounts(in, draft.tables.byName().size());
      }
      in.end();
    }

    private static void checkCounts(ByteReader in, int... counts) {
      for (int count : counts) {
        if (in.i32() != count) {
          throw new MalformedBytes("metadata snapshot: counts differ, a chunk is missing");
        }
      }
    }

    private OpenTopic openTopic() {
      if (topic == null) {
        throw new MalformedBytes("metadata snapshot: a partition without a topic");
      }
      return topic;
    }

    private void finishTopic() {
      if (topic != null) {
        TopicRecord record = topic.done();
        if (draft.topic(record.id()) != null) {
          throw new MalformedBytes("metadata snapshot: topic " + record.id() + " comes twice");
        }
        draft.addTopic(record);
        topic = null;
      }
    }
  }

  /// A topic of which not all pieces came yet.
  private static final class OpenTopic {
    private final TopicId id;
    private final String name;
    private final int replicationFactor;
    private final PSortedMap<String, String> configs;
    private final long version;
    private PVector<PartitionRecord> partitions = TreePVector.empty();
    private boolean hasPartition;
    private long logStartOffset;
    private PVector<SegmentRecord> chain = TreePVector.empty();
    private PVector<ForcedGap> gaps = TreePVector.empty();
    private @Nullable StoredProducers producers;
    private ReplicaAssignment assignment = ReplicaAssignment.AUTOMATIC;
    private CompactionState compaction = CompactionState.NONE;

    OpenTopic(
        TopicId id,
        String name,
        int replicationFactor,
        PSortedMap<String, String> configs,
        long version) {
      this.id = id;
      this.name = name;
      this.replicationFactor = replicationFactor;
      this.configs = configs;
      this.version = version;
    }

    void beginPartition(long logStart) {
      finishPartition();
      hasPartition = true;
      logStartOffset = logStart;
    }

    void addSegment(SegmentRecord segment) {
      if (!hasPartition) {
        throw new MalformedBytes("metadata snapshot: a segment without a partition");
      }
      chain = chain.plus(segment);
    }

    void addRemote(ByteReader in) {
      if (chain.isEmpty()) {
        throw new MalformedBytes("metadata snapshot: an object without a segment");
      }
      RemoteSegment first = chain.getFirst().remote();
      PartitionId partition =
          first == null ? new PartitionId(id, partitions.size()) : first.key().partition();
      chain =
          chain.with(
              chain.size() - 1,
              TieringCodec.withRemote(chain.getLast(), TieringCodec.readRemote(in, partition)));
    }

    void addGap(ForcedGap gap) {
      if (!hasPartition) {
        throw new MalformedBytes("metadata snapshot: a gap without a partition");
      }
      gaps = gaps.plus(gap);
    }

    void addProducers(StoredProducers stored) {
      if (!hasPartition) {
        throw new MalformedBytes("metadata snapshot: producers without a partition");
      }
      producers = stored;
    }

    void addAssignment(ReplicaAssignment assigned) {
      if (!hasPartition) {
        throw new MalformedBytes("metadata snapshot: an assignment without a partition");
      }
      assignment = assigned;
    }

    void addCompaction(CompactionState state) {
      if (!hasPartition) {
        throw new MalformedBytes("metadata snapshot: compaction without a partition");
      }
      compaction = state;
    }

    private void finishPartition() {
      if (hasPartition) {
        if (!chain.isEmpty()) {
          // Earlier programs left it where it was when a forced seal opened the first segment.
          logStartOffset = Math.max(logStartOffset, chain.get(0).baseOffset());
        }
        partitions =
            partitions.plus(
                new PartitionRecord(
                    partitions.size(),
                    logStartOffset,
                    chain,
                    gaps,
                    producers,
                    assignment,
                    compaction));
        compaction = CompactionState.NONE;
        assignment = ReplicaAssignment.AUTOMATIC;
        gaps = TreePVector.empty();
        producers = null;
        chain = TreePVector.empty();
      }
    }

    TopicRecord done() {
      finishPartition();
      return new TopicRecord(id, name, replicationFactor, configs, partitions, version);
    }
  }
}
