package io.floe.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CompletionCommandTest {
  @Test
  void bashCompletesCommandsAndOptions(@TempDir Path directory) throws Exception {
    Path script =
        Files.writeString(
            directory.resolve("floe.bash"), CompletionCommand.script(CompletionCommand.Shell.BASH));
    String ask =
        "source \"$0\"; COMP_LINE='floe topic trim --bef'; COMP_WORDS=($COMP_LINE); COMP_CWORD=3; _complete_floe; echo \"${COMPREPLY[@]}\"";
    Process bash = new ProcessBuilder("bash", "-c", ask, script.toString()).start();
    assertThat(new String(bash.getInputStream().readAllBytes(), UTF_8).strip())
        .isEqualTo("--before");
  }

  @Test
  void fishGetsEachOptionUnderItsCommand() {
    assertThat(CompletionCommand.script(CompletionCommand.Shell.FISH))
        .contains(
            "complete -c floe -n \"__floe_at 'group reset' arguments\" -l from-file -r -F -d 'Take lines of TOPIC,PARTITION,OFFSET, or the output of \\'floe");
  }
}
