package io.floe.cli.perf;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.cli.output.CommandFailure;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/// What `floe perf` refuses before it connects.
final class PerfOptionsTest {
  private static void assertRefused(Runnable command, String line, String message) {
    new CommandLine(command)
        .setCaseInsensitiveEnumValuesAllowed(true)
        .parseArgs(("t -b no-port " + line).split(" ", -1));
    assertThatThrownBy(command::run)
        .isInstanceOf(CommandFailure.class)
        .hasMessageContaining(message);
  }

  @ParameterizedTest
  @CsvSource({
    "--rate 0, --rate 0: must be from 1",
    "--duration 0, --duration 0: must be a duration above 0",
    "--duration 31d, at most 30 days",
    "--warm-up soon, --warm-up soon: must be a duration",
    "--record-size 1GiB, --record-size 1GiB: must be a size",
    "--batch-records 0, --batch-records 0: must be from 1",
    "--connections 1001, must be from 1 to 1000",
    "--idempotent --in-flight 6, must be at most 5 with --idempotent",
    "--batch-records 2147483647 --request-partitions 2147483647, --request-partitions: is",
    "--record-size 100KiB --connections 1000, --connections: is",
    "--histogram /dev/null/file, --histogram: cannot write"
  })
  void produce(String line, String message) {
    assertRefused(new PerfProduceCommand(), line, message);
  }

  @ParameterizedTest
  @CsvSource({
    "--fetch-size 0, --fetch-size 0: must be a size",
    "--connections 0, --connections 0: must be from 1"
  })
  void consume(String line, String message) {
    assertRefused(new PerfConsumeCommand(), line, message);
  }
}
