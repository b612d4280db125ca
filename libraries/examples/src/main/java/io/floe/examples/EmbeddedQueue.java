package io.floe.examples;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.floe.embedded.EmbeddedCursor;
import io.floe.embedded.EmbeddedLog;
import io.floe.embedded.EmbeddedRecord;
import io.floe.embedded.EmbeddedTopic;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// A durable queue inside a process: no cluster, no network.
public final class EmbeddedQueue {
  private EmbeddedQueue() {}

  /// Runs it.
  ///
  /// @param args the directory; a temporary one without
  public static void main(String[] args) throws IOException {
    Path directory = args.length > 0 ? Path.of(args[0]) : Files.createTempDirectory("floe");
    fill(directory);
    System.out.println(bill(directory));
  }

  static void fill(Path directory) {
    try (EmbeddedLog log = EmbeddedLog.open(directory)) {
      EmbeddedTopic orders = log.topic("orders");
      // On the disk when it returns.
      orders.append("tea".getBytes(UTF_8));
      // Both or neither, whatever happens.
      orders.appendBatch(List.of("cup".getBytes(UTF_8), "saucer".getBytes(UTF_8)));
    }
  }

  /// What was not billed yet.
  static List<String> bill(Path directory) {
    List<String> billed = new ArrayList<>();
    try (EmbeddedLog log = EmbeddedLog.open(directory)) {
      EmbeddedCursor billing = log.topic("orders").cursor("billing");
      for (EmbeddedRecord order = billing.next(); order != null; order = billing.next()) {
        billed.add(order.text());
        // After the work: a crash before this line bills it again, and never forgets it.
        billing.commit();
      }
    }
    return billed;
  }
}
