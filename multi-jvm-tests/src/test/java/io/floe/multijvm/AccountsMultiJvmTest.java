package io.floe.multijvm;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.floe.adminclient.ConsumeOptions;
import io.floe.adminclient.ConsumedRecords;
import io.floe.adminclient.RemoteRecord;
import io.floe.examples.accounts.Balances;
import io.floe.examples.accounts.Bank;
import io.floe.multijvm.cluster.ClusterOptions;
import io.floe.multijvm.cluster.TestCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.h2.tools.Server;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/// The accounts example while Floe's nodes and its own are killed, and while a second cluster of it
/// writes the same accounts.
@Tag("full")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
final class AccountsMultiJvmTest {
  private static final Duration WAIT = Duration.ofMinutes(2);

  @RegisterExtension final ClusterFixture fixture = new ClusterFixture();

  private final List<BankProcess> banks = new ArrayList<>();

  @AfterEach
  void stopBanks() {
    banks.forEach(BankProcess::close);
  }

  private BankProcess start(String floe, String seed, String database) throws IOException {
    BankProcess bank =
        new BankProcess(fixture.directory(), "bank-" + banks.size(), floe, seed, database);
    banks.add(bank);
    awaitBookings(bank);
    return bank;
  }

  private static void awaitBookings(BankProcess bank) throws IOException {
    int before = bank.printed("booked").size();
    await()
        .atMost(WAIT)
        .failFast(() -> bank.hasLogged("Exception in thread \"main\""))
        .until(() -> bank.printed("booked").size() > before + 100);
  }

  @Test
  void everyBalanceIsTheSumOfEventsThatAreStoredOnce() throws Exception {
    TestCluster cluster = fixture.onLoopback(ClusterOptions.of(3));
    cluster.form(3);
    try (var connection = cluster.connect(1)) {
      connection
          .topics()
          .create(
              "events",
              Balances.PARTITIONS,
              3,
              Map.of(
                  "floe.keys",
                  "versioned",
                  "floe.keys.partitioner",
                  "pekko-slice",
                  "segment.bytes",
                  "32768"));
      connection
          .topics()
          .create("snapshots", 1, 3, Map.of("floe.keys", "versioned", "cleanup.policy", "compact"));
    }
    String floe = Stream.of(1, 2, 3).map(cluster::nativeClients).collect(Collectors.joining(","));
    System.setProperty("h2.bindAddress", "127.0.0.1");
    Server database = Server.createTcpServer("-tcpPort", "0").start();
    String url = "jdbc:h2:tcp://127.0.0.1:" + database.getPort() + "/mem:balances";
    try (var _ = java.sql.DriverManager.getConnection("jdbc:h2:mem:balances")) {
      BankProcess first = start(floe, BankProcess.NONE, url);
      String seed = first.printed("address").getFirst();
      BankProcess second = start(floe, seed, url);
      BankProcess intruder = start(floe, BankProcess.NONE, BankProcess.NONE);
      for (int node = 1; node <= 3; node++) {
        cluster.kill(node);
        awaitBookings(first);
        cluster.launch(node);
        cluster.awaitAllReady();
      }
      assertThat(intruder.hasLogged("another incarnation has written")).isTrue();
      intruder.close();
      second.close();
      await().atMost(WAIT).until(() -> first.hasLogged("SBR took decision DownUnreachable"));
      BankProcess third = start(floe, seed, url);
      first.pause();
      third.pause();
      Balances projection = new Balances(url);
      await()
          .atMost(WAIT)
          .pollInterval(Duration.ofSeconds(1))
          .untilAsserted(() -> check(cluster, floe, projection));
    } finally {
      database.stop();
    }
  }

  private void check(TestCluster cluster, String floe, Balances projection) throws Exception {
    List<String> booked = new ArrayList<>();
    for (BankProcess bank : banks) {
      booked.addAll(bank.printed("booked"));
    }
    SortedMap<String, Long> sums = new TreeMap<>();
    List<String> stored = new ArrayList<>();
    try (var connection = cluster.connect(1);
        ConsumedRecords records =
            connection.consume(ConsumeOptions.earliest("events").withUntilEnd(true))) {
      while (records.hasNext()) {
        RemoteRecord record = records.next();
        JsonNode event = new ObjectMapper().readTree(record.value());
        stored.add(event.path("reference").asText());
        assertThat(
                sums.merge(
                    new String(record.key(), UTF_8), event.path("amount").asLong(), Long::sum))
            .as("no account is ever overdrawn")
            .isNotNegative();
      }
    }
    assertThat(stored).doesNotHaveDuplicates().containsAll(booked);
    assertThat(projection.read()).hasSize(BankProcess.ACCOUNTS).isEqualTo(sums);
    try (Bank recovered = new Bank(floe, null)) {
      sums.forEach(
          (id, sum) ->
              assertThat(
                      recovered
                          .book(id.substring(id.indexOf('|') + 1), "", 0)
                          .toCompletableFuture()
                          .join()
                          .balance())
                  .isEqualTo(sum));
    }
    System.out.printf(
        "RESULT %d bookings were acknowledged and %d stored%n", booked.size(), stored.size());
  }
}
