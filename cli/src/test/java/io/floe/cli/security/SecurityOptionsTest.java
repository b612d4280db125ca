package io.floe.cli.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.cli.output.CommandFailure;
import io.floe.model.security.Acl;
import io.floe.model.security.Permission;
import java.io.ByteArrayInputStream;
import java.nio.charset.Charset;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/// What the commands on users, ACLs and quotas decide before they connect.
final class SecurityOptionsTest {
  private static String password(String input) {
    return PasswordInput.read(new ByteArrayInputStream(input.getBytes(UTF_8)));
  }

  private static AclOptions options(String line) {
    return CommandLine.populateCommand(new AclOptions(), line.split(" ", -1));
  }

  private static List<Acl> acls(String line) {
    return options(line).acls(Permission.ALLOW, true);
  }

  @Test
  void aPasswordIsOneLineWithoutItsLineBreak() {
    assertThat(Stream.of(" é x ", " é x \n", " é x \r\n").map(SecurityOptionsTest::password))
        .containsOnly(" é x ");
    assertThat(password("x".repeat(1024) + "\r\n")).hasSize(1024);
    assertThatThrownBy(() -> password("\n")).hasMessageContaining("empty");
    assertThatThrownBy(() -> password("a\nb\n")).hasMessageContaining("one line");
    assertThatThrownBy(() -> password("x".repeat(1025))).hasMessageContaining("1024 bytes");
  }

  @Test
  void combinesEveryOperationWithEveryResource() {
    assertThat(
            acls("--user User:a --operation Read,DESCRIBE_CONFIGS --topic t --group g --host ::1"))
        .hasSize(4)
        .allMatch(acl -> acl.principal().equals("User:a") && acl.host().equals("0:0:0:0:0:0:0:1"));
  }

  @Test
  void listsWhatAppliesThroughWildcardsAndPrefixes() {
    List<Acl> applying =
        Stream.of(
                "--user a --operation read --topic orders",
                "--user * --operation all --topic *",
                "--user a --operation read --topic ord --prefix")
            .flatMap(line -> acls(line).stream())
            .toList();
    List<Acl> all =
        Stream.of(
                applying,
                acls("--user b --operation read --topic orders"),
                acls("--user a --operation write --topic orders"),
                acls("--user a --operation read --topic ord --group orders"))
            .flatMap(List::stream)
            .toList();

    assertThat(options("--user a --operation read --topic orders").select(all)).isEqualTo(applying);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "acl allow --user a --topic t | give --user, --operation",
        "acl allow --user a --operation raed --topic t | must be one of all, read",
        "acl deny --user a --operation write --group g | write does not apply to --group",
        "acl deny --user a --operation read --topic team-* | is no pattern",
        "acl deny --user a --operation read --topic a,b | repeat --topic",
        "acl deny --user a,b --operation read --topic t | repeat --user",
        "acl allow --user a --operation alter --cluster --prefix | --prefix needs",
        "quota set --produce 1MB | give --user",
        "quota set --user a | give --produce",
        "quota set --user= --fetch 1MB | the name is empty",
        "quota set --user a --fetch fast | must be a size",
        "user create * --password-stdin | cannot be '*'",
        "user create a --write-profile a.properties --profile= | needs a --profile",
        "security init --out x | either --nodes or --kubernetes",
        "security init --out x --nodes a --days 0 | between 1 and 3650",
        "security init --out x --kubernetes floe | full name of a Service",
      })
  void refusesWhatCouldNeverWork(String line, String reason) {
    List<String> words = List.of(line.split(" ", -1));
    Object family =
        switch (words.getFirst()) {
          case "acl" -> new AclCommand();
          case "quota" -> new QuotaCommand();
          case "user" -> new UserCommand();
          default -> new SecurityCommand();
        };
    Runnable command =
        new CommandLine(family)
            .parseArgs(words.stream().skip(1).toArray(String[]::new))
            .asCommandLineList()
            .getLast()
            .getCommand();

    assertThatThrownBy(command::run)
        .isInstanceOf(CommandFailure.class)
        .hasMessageContaining(reason);
  }

  @Test
  void aPasswordLosesItsByteOrderMark() {
    for (String charset : List.of("UTF-8", "UTF-16LE")) {
      byte[] piped = "\ufeff\"é\"\r\n".getBytes(Charset.forName(charset));

      assertThat(PasswordInput.read(new ByteArrayInputStream(piped))).isEqualTo("\"é\"");
    }
  }
}
