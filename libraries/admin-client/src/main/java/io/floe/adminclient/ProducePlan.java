package io.floe.adminclient;

import io.floe.model.batch.BatchHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.Readable;
import org.jspecify.annotations.Nullable;

/// Sends a [ProduceLoad]. Each connection goes round its leader's partitions.
///
/// At a fixed rate, each connection has its own schedule, and a latency counts from when the
/// request was due. A server that stalls therefore cannot hide it by holding back later requests.
final class ProducePlan implements LoadPlan {
  private static final short INIT_VERSION = 1;

  private final String topic;
  private final ProduceLoad load;
  private final ByteBuffer batch;

  /// The partitions without an acknowledgement, if the run ends when there are none.
  private final @Nullable BitSet missing;

  private List<Producer> producers = List.of();

  ProducePlan(String topic, ProduceLoad load, @Nullable BitSet missing) {
    this.topic = topic;
    this.load = load;
    this.missing = missing;
    batch = ProduceTemplate.batchOf(load);
  }

  @Override
  public boolean isWanted(int partition) {
    return missing == null || missing.get(partition);
  }

  @Override
  public boolean isDone() {
    return missing != null && missing.isEmpty();
  }

  @Override
  public List<LoadClient> connect(List<Integer> partitions, LoadLeader leader) throws IOException {
    int[] indexes = partitions.stream().mapToInt(Integer::intValue).toArray();
    List<LoadClient> clients = new ArrayList<>();
    for (int i = 0; i < load.connections(); i++) {
      int first = (int) ((long) i * indexes.length / load.connections());
      Producer producer = new Producer(leader, indexes, first);
      if (load.isIdempotent() && !producer.tryInit()) {
        break;
      }
      clients.add(producer);
    }
    return clients;
  }

  /// The new connections take over the backlog of the old ones, and send in turn.
  @Override
  public void begin(List<LoadClient> clients, long nowNanos) {
    long lateNanos = producers.stream().mapToLong(old -> nowNanos - old.dueNanos).max().orElse(0);
    if (clients.isEmpty() || load.recordsPerSecond() == 0) {
      return;
    }
    producers = clients.stream().map(Producer.class::cast).toList();
    for (int i = 0; i < producers.size(); i++) {
      Producer producer = producers.get(i);
      double spacingNanos =
          1e9 * producer.batches * load.batchRecords() / (double) load.recordsPerSecond();
      producer.intervalNanos = Math.round(spacingNanos * producers.size());
      producer.dueNanos = nowNanos - lateNanos + Math.round(spacingNanos * i);
    }
  }

  private final class Producer implements LoadClient {
    private final LoadLeader leader;
    private final LoadChannel channel;
    private final int[] partitions;
    private final int[] sequences;
    private final int batches;
    private final ProduceTemplate request;

    /// When the requests in flight were due, as a ring.
    private final long[] startNanos = new long[load.inFlight()];

    private long producerId = BatchHeader.NO_PRODUCER_ID;
    private short epoch;
    private int next;
    private long sent;
    private long answered;
    private long intervalNanos;
    private long dueNanos;

    Producer(LoadLeader leader, int[] partitions, int first) throws IOException {
      this.leader = leader;
      this.partitions = partitions;
      channel = leader.open();
      sequences = new int[partitions.length];
      batches = Math.min(load.partitionsPerRequest(), partitions.length);
      request = new ProduceTemplate(channel, topic, batch, batches);
      next = first;
    }

    boolean tryInit() throws IOException {
      var init = new InitProducerIdRequestData().setTransactionalId(null);
      var response = new InitProducerIdResponseData(channel.call(init, INIT_VERSION), INIT_VERSION);
      if (response.errorCode() != Errors.NONE.code()) {
        leader.failed(Errors.forCode(response.errorCode()), null);
        return false;
      }
      producerId = response.producerId();
      epoch = response.producerEpoch();
      return true;
    }

    @Override
    public LoadChannel channel() {
      return channel;
    }

    @Override
    public int inFlight() {
      return (int) (sent - answered);
    }

    @Override
    public long send(long nowNanos) throws IOException {
      boolean isPaced = load.recordsPerSecond() > 0;
      while (inFlight() < load.inFlight() && !channel.isSending()) {
        if (isPaced && dueNanos - nowNanos > 0) {
          return dueNanos - nowNanos;
        }
        startNanos[(int) (sent++ % startNanos.length)] = isPaced ? dueNanos : System.nanoTime();
        dueNanos += intervalNanos;
        sendNext();
      }
      return Long.MAX_VALUE;
    }

    private void sendNext() throws IOException {
      long nowMillis = System.currentTimeMillis();
      for (int i = 0; i < batches; i++) {
        request.address(i, partitions[next], nowMillis, producerId, epoch, sequences[next]);
        sequences[next] = (sequences[next] + load.batchRecords()) & Integer.MAX_VALUE;
        next = (next + 1) % partitions.length;
      }
      channel.send(request.bytes());
    }

    @Override
    public void received(Readable response, long nowNanos) {
      long records = 0;
      for (var ofTopic : new ProduceResponseData(response, ProduceTemplate.VERSION).responses()) {
        for (var part : ofTopic.partitionResponses()) {
          if (part.errorCode() != Errors.NONE.code()) {
            leader.failed(Errors.forCode(part.errorCode()), part.errorMessage());
            continue;
          }
          records += load.batchRecords();
          if (missing != null) {
            missing.clear(part.index());
          }
        }
      }
      long latencyNanos = nowNanos - startNanos[(int) (answered++ % startNanos.length)];
      leader.answered(records, records * load.recordBytes(), latencyNanos);
    }
  }
}
