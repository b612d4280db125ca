package io.floe.consensus.metadata.core;

import io.floe.consensus.metadata.replica.ReplicatedMetadata;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.zip.CRC32;

/// Judges logs of commands. It also runs as a source file on the jars of an older release, so it
/// names no type that has moved since.
final class Verdicts {
  private Verdicts() {}

  /// Reads logs, one per line, and prints each command with its verdict.
  public static void main(String[] args) {
    var out = new PrintStream(System.out, false, StandardCharsets.UTF_8);
    new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))
        .lines()
        .forEach(log -> out.println(String.join("\n", of(List.of(log.split(" ", -1)))) + "\n"));
    out.flush();
  }

  /// One line for each command: its bytes, then the refusal or a checksum of the resulting state.
  static List<String> of(List<String> commandsInHex) {
    var state = new ReplicatedMetadata().state();
    List<String> lines = new ArrayList<>();
    for (String hex : commandsInHex) {
      CommandResult result;
      CRC32 stored = new CRC32();
      switch (MetadataMachine.decide(state, CommandCodec.decode(HexFormat.of().parseHex(hex)))) {
        case Decision.Refused refused -> result = new CommandResult.Refused(refused.refusal());
        case Decision.Accepted accepted -> {
          for (MetadataEvent event : accepted.events()) {
            state = MetadataMachine.apply(state, event);
          }
          result = new CommandResult.Applied(state.version());
          MetadataSnapshot.write(state, stored::update);
        }
      }
      stored.update(CommandCodec.encodeResult(result));
      String text = result.toString().replaceAll("\\p{Cntrl}", "?");
      lines.add(hex + " " + text + " " + Long.toHexString(stored.getValue()));
    }
    return lines;
  }
}
