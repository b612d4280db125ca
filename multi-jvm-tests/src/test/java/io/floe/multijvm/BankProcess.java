package io.floe.multijvm;

import io.floe.examples.accounts.Balances;
import io.floe.examples.accounts.Bank;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.locks.LockSupport;
import org.apache.pekko.actor.AddressFromURIString;

/// A node of the accounts example in a process of its own. It books random amounts until its input
/// ends, and prints `booked REFERENCE` for each receipt.
final class BankProcess implements AutoCloseable {
  static final int ACCOUNTS = 8;
  static final String NONE = "-";

  private final Process process;
  private final Path output;

  /// Starts it.
  ///
  /// @param seed the address of a node to join, or [#NONE]
  /// @param database the projection's, or [#NONE]
  BankProcess(Path directory, String name, String floe, String seed, String database)
      throws IOException {
    output = directory.resolve(name + ".log");
    process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Xmx256m",
                "--add-opens=java.base/jdk.internal.misc=ALL-UNNAMED",
                // Of two nodes, keep-majority would keep the one with the lower port.
                "-Dpekko.cluster.split-brain-resolver.active-strategy=keep-oldest",
                "-Dpekko.cluster.split-brain-resolver.stable-after=5s",
                "-Dpekko.cluster.sharded-daemon-process.keep-alive-interval=1s",
                "-cp",
                System.getProperty("java.class.path"),
                BankProcess.class.getName(),
                name,
                floe,
                seed,
                database)
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
  }

  /// What follows a word in the whole lines that begin with it.
  List<String> printed(String word) throws IOException {
    String text = Files.readString(output);
    return text.substring(0, text.lastIndexOf('\n') + 1)
        .lines()
        .filter(line -> line.startsWith(word + " "))
        .map(line -> line.substring(word.length() + 1))
        .toList();
  }

  boolean hasLogged(String text) throws IOException {
    return Files.readString(output).contains(text);
  }

  /// Stops booking. The node goes on.
  void pause() throws IOException {
    process.getOutputStream().write('\n');
    process.getOutputStream().flush();
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }

  public static void main(String[] args) throws Exception {
    Bank bank =
        new Bank(args[1], args[2].equals(NONE) ? null : AddressFromURIString.parse(args[2]));
    if (!args[3].equals(NONE)) {
      new Balances(args[3]).start(bank.system());
    }
    System.out.println("address " + bank.system().address());
    Thread booking = Thread.ofPlatform().daemon().start(() -> book(bank, args[0]));
    var _ = System.in.read();
    booking.interrupt();
    System.in.readAllBytes();
    Runtime.getRuntime().halt(0);
  }

  private static void book(Bank bank, String name) {
    Random random = new Random(name.hashCode());
    for (int number = 0; !Thread.currentThread().isInterrupted(); number++) {
      String reference = name + "/" + number;
      // Names that differ only at their end have adjacent slices, and so share one projection.
      bank.book(random.nextInt(ACCOUNTS) + "-account", reference, random.nextInt(-60, 50))
          .thenAccept(
              receipt -> {
                if (receipt.booked()) {
                  System.out.println("booked " + reference);
                }
              });
      LockSupport.parkNanos(25_000_000);
    }
  }
}
