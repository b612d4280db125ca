package io.floe.simulation.tiering;

import io.floe.consensus.metadata.core.TieringCommand;
import io.floe.consensus.recovery.MetadataCopy;
import io.floe.consensus.tiering.Bucket;
import io.floe.consensus.tiering.TieringException;
import io.floe.consensus.tiering.TieringHost;
import io.floe.consensus.tiering.Workers;
import io.floe.model.metadata.MetadataState;
import io.floe.simulation.Processes;
import java.util.List;
import java.util.Map;

/// The bucket and the metadata as a process reaches them: each request takes time and may fail.
record RemoteCalls(
    Processes<TieringException> processes,
    MemoryBucket bucket,
    OneNodeMetadata log,
    TieringChecks checks)
    implements Bucket, TieringHost, Workers {
  @Override
  public void put(String key, byte[] bytes) throws TieringException {
    processes.request(
        () -> "put " + key,
        () -> {
          bucket.put(key, bytes);
          checks.stored(key, bytes);
          return true;
        });
  }

  @Override
  public byte[] get(String key, int sizeBytes) throws TieringException {
    return processes.request(() -> "get " + key, () -> bucket.get(key, sizeBytes));
  }

  @Override
  public void list(String prefix, Bucket.Visitor visitor) throws TieringException {
    for (Map.Entry<String, byte[]> object :
        processes.request(() -> "list " + prefix, () -> bucket.under(prefix)).entrySet()) {
      visitor.object(object.getKey(), object.getValue().length);
    }
  }

  @Override
  public void delete(String key) throws TieringException {
    processes.request(
        () -> "delete " + key,
        () -> {
          checks.deleting(key);
          bucket.delete(key);
          return true;
        });
  }

  @Override
  public <T> void forEach(List<T> items, Task<T> task) throws TieringException {
    for (T item : items) {
      task.run(item);
    }
  }

  @Override
  public MetadataState metadata() {
    return log.metadata();
  }

  @Override
  public MetadataCopy confirmedMetadata() throws TieringException {
    return processes.request(() -> "read the metadata", log::confirmedMetadata);
  }

  @Override
  public void commit(TieringCommand command) throws TieringException {
    processes.request(
        command::toString,
        () -> {
          log.commit(command);
          return true;
        });
  }

  @Override
  public boolean isSecured() {
    return false;
  }

  @Override
  public long nowMillis() {
    return log.nowMillis();
  }

  @Override
  public long random() {
    return log.random();
  }
}
