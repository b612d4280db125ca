package io.floe.examples.accounts;

import io.floe.client.embedded.EmbeddedFloe;
import io.floe.client.testkit.FloeTestKit;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/// Starts Floe and two nodes of a bank, books amounts while one of them leaves, and prints the
/// balances.
public final class Accounts {
  private Accounts() {}

  /// Runs it, with Floe's data in a temporary directory.
  public static void main(String[] args) throws SQLException, InterruptedException {
    try (FloeTestKit kit = FloeTestKit.start()) {
      run(kit.floe()).forEach(System.out::println);
    }
  }

  static List<String> run(EmbeddedFloe floe) throws SQLException, InterruptedException {
    floe.createTopic(
        "events",
        Balances.PARTITIONS,
        Map.of("floe.keys", "versioned", "floe.keys.partitioner", "pekko-slice"));
    floe.createTopic("snapshots", 1, Map.of("floe.keys", "versioned", "cleanup.policy", "compact"));
    Balances balances = new Balances("jdbc:h2:mem:balances;DB_CLOSE_DELAY=-1");
    List<String> lines = new ArrayList<>();
    try (Bank first = new Bank(floe.bootstrap(), null)) {
      balances.start(first.system());
      try (Bank second = new Bank(floe.bootstrap(), first.system().address())) {
        balances.start(second.system());
        lines.add(book(second, "ada", 100));
        lines.add(book(second, "bob", 50));
      }
      lines.add("the second node has left");
      lines.add(book(first, "ada", -30));
      lines.add(book(first, "bob", -80));
      while (!balances.read().equals(Map.of("Account|ada", 70L, "Account|bob", 50L))) {
        Thread.sleep(50);
      }
      lines.add("the projection has " + balances.read());
    }
    return lines;
  }

  private static String book(Bank bank, String account, long amount) {
    Account.Receipt receipt =
        bank.book(account, UUID.randomUUID().toString(), amount).toCompletableFuture().join();
    return "%s %+d: %s, balance %d"
        .formatted(account, amount, receipt.booked() ? "booked" : "refused", receipt.balance());
  }
}
