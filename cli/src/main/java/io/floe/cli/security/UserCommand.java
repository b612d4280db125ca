package io.floe.cli.security;

import io.floe.adminclient.ClusterConnection;
import io.floe.adminclient.Profile;
import io.floe.adminclient.ProfileSecurity;
import io.floe.adminclient.RemoteException;
import io.floe.adminclient.UserAdmin;
import io.floe.cli.options.BootstrapOption;
import io.floe.cli.options.HelpOption;
import io.floe.cli.output.CommandFailure;
import io.floe.cli.output.Json;
import io.floe.cli.output.StandardOutput;
import io.floe.cli.output.Terminal;
import io.floe.cli.output.TextTable;
import io.floe.model.security.SecurityRules;
import io.floe.security.setup.ClientProfiles;
import io.floe.security.setup.PrivateFiles;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `floe user …`.
@Command(
    name = "user",
    description = "Create, list and delete users, and change their passwords.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      UserCommand.Create.class,
      UserCommand.Password.class,
      UserCommand.Delete.class,
      UserCommand.ListUsers.class,
    },
    footer = {"", "Examples:", "  floe user create alice", "  floe user list"})
public final class UserCommand {
  @Mixin HelpOption help = new HelpOption();

  /// What the commands on one user share.
  abstract static class OneUser implements Runnable {
    @Mixin HelpOption help = new HelpOption();

    @Mixin BootstrapOption node = new BootstrapOption();

    @Parameters(index = "0", paramLabel = "NAME", description = "The user, without 'User:'.")
    String name = "";

    @Option(names = "--json", description = "Print one JSON object.")
    boolean isJson;

    void report(String text, String field) {
      try (StandardOutput out = StandardOutput.open()) {
        if (isJson) {
          Json.line(
              out,
              json -> {
                json.writeStringField("user", name);
                json.writeBooleanField(field, true);
              });
        } else {
          out.line(text);
        }
      }
    }
  }

  /// What the commands that set a password share.
  abstract static class WithPassword extends OneUser {
    @Mixin PasswordInput password = new PasswordInput();

    @Option(
        names = "--write-profile",
        paramLabel = "FILE",
        description = "Also write a profile with which this user connects, with mode 0600.")
    @Nullable Path written;

    /// Fails before anything is changed.
    ///
    /// @param mayReplace whether the file may be an earlier profile of this user
    void check(boolean mayReplace) {
      String problem = SecurityRules.userNameProblem(name);
      if (problem != null) {
        throw CommandFailure.usage(problem);
      }
      if (written == null) {
        return;
      }
      if (!node.profile().usesSasl()) {
        throw CommandFailure.usage(
            "--write-profile needs a --profile for a listener that takes passwords");
      }
      if (Files.exists(written, LinkOption.NOFOLLOW_LINKS) && !(mayReplace && isOwn(written))) {
        throw new CommandFailure(
            "'" + written + "' exists; give --write-profile the name of a new file");
      }
      Path directory = written.toAbsolutePath().getParent();
      if (directory == null || !Files.isDirectory(directory) || !Files.isWritable(directory)) {
        throw new CommandFailure(
            "cannot write " + written + ": " + directory + " is not a writable directory");
      }
    }

    private boolean isOwn(Path file) {
      try {
        return isOwn(Profile.load(file));
      } catch (RemoteException _) {
        return false;
      }
    }

    boolean isOwn(Profile profile) {
      ProfileSecurity security = profile.security();
      return security != null && name.equals(security.user());
    }

    void writeProfile(String secret) {
      Path file = written;
      if (file != null) {
        Profile own = node.profile();
        String protocol = own.usesTls() ? "SASL_SSL" : "SASL_PLAINTEXT";
        String text = ClientProfiles.java(node.address(), protocol, own.trust(), name, secret);
        SetupFailures.run(() -> PrivateFiles.write(file, text));
      }
    }
  }

  @Command(
      name = "create",
      description = "Create a user with a password.",
      footer = {
        "",
        "Examples:",
        "  floe user create alice --write-profile alice.properties",
        "  floe user create alice --password-stdin < password.txt",
        "",
        "A new user has no rights; 'floe acl allow' grants them.",
      })
  static final class Create extends WithPassword {
    @Override
    public void run() {
      check(false);
      try (ClusterConnection cluster = node.connect()) {
        String secret = password.read();
        cluster.users().create(name, secret);
        report("created user " + name, "created");
        writeProfile(secret);
      }
    }
  }

  @Command(
      name = "password",
      description = "Change the password of a user.",
      footer = {
        "",
        "Examples:",
        "  floe user password alice",
        "  floe user password admin --write-profile admin.properties",
        "",
        "--write-profile may replace an earlier profile of the same user.",
      })
  static final class Password extends WithPassword {
    @Override
    public void run() {
      check(true);
      try (ClusterConnection cluster = node.connect()) {
        String secret = password.read();
        cluster.users().changePassword(name, secret);
        report("changed the password of user " + name, "changed");
        writeProfile(secret);
      }
      if (written == null && isOwn(node.profile())) {
        Terminal.standardError().note("put the new password into " + node.profile().file());
      }
    }
  }

  @Command(
      name = "delete",
      description = "Delete a user, and close its connections.",
      footer = {
        "",
        "Examples:",
        "  floe user delete alice",
        "",
        "Its ACLs and quotas stay, and would apply to a new user of that name.",
      })
  static final class Delete extends OneUser {
    @Override
    public void run() {
      ProfileSecurity own = node.profile().security();
      if (own != null && name.equals(own.user())) {
        throw new CommandFailure(
            "user " + name + " is the one of this profile; log in as another user to delete it");
      }
      try (ClusterConnection cluster = node.connect()) {
        cluster.users().delete(name);
      }
      report("deleted user " + name, "deleted");
    }
  }

  @Command(
      name = "list",
      description = "List the users that have a password.",
      footer = {"", "Examples:", "  floe user list", "  floe user list --json | jq .user"})
  static final class ListUsers implements Runnable {
    @Mixin HelpOption help = new HelpOption();

    @Mixin BootstrapOption node = new BootstrapOption();

    @Option(names = "--json", description = "Print one JSON object per user.")
    boolean isJson;

    @Override
    public void run() {
      try (ClusterConnection cluster = node.connect();
          StandardOutput out = StandardOutput.open()) {
        List<UserAdmin.User> users = cluster.users().list();
        if (isJson) {
          users.forEach(user -> json(out, user));
          return;
        }
        TextTable table = new TextTable("user", "mechanisms");
        users.forEach(user -> table.row(user.name(), String.join(",", user.mechanisms())));
        table.lines().forEach(out::line);
      }
    }

    private static void json(StandardOutput out, UserAdmin.User user) {
      Json.line(
          out,
          json -> {
            json.writeStringField("user", user.name());
            Json.strings(json, "mechanisms", user.mechanisms());
          });
    }
  }
}
