package io.floe.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.cli.process.NodeProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Keys;

/// The console of a secured node in Chromium. With `-Dfloe.test.screenshots=DIR`, it saves the
/// pages that it visits.
@Tag("full")
final class ConsoleLoginMultiJvmTest {
  private static final String PASSWORD = "marker-password";

  /// Markup in a name must stay text.
  private static final String USER = "<b>alice</b>";

  @RegisterExtension final Nodes nodes = new Nodes();
  @TempDir Path directory;
  private Browser browser;
  private String url;

  @Test
  void anAdministratorSetsUpAUserWhoThenSeesOnlyWhatIsAllowed() throws Exception {
    try (Browser started = Browser.start(directory.resolve("profile"))) {
      browser = started;
      Path data = directory.resolve("data");
      NodeProcess node = nodes.start(data, "--secure", "--http", "127.0.0.1:0");
      url = node.awaitReady(Nodes.READY_LIMIT).httpUrl();
      assertThat(url).startsWith("https://");
      String adminPassword = Files.readString(data.resolve("security/admin.password")).strip();
      browser.resize(1280, 800);

      logInWithTheKeyboard(adminPassword);
      createUser();
      addAcls();
      changeQuotas();
      createTopic("orders");
      createTopic("hidden");
      browser.click("Sign out");
      browseAsARestrictedUser();
      loseTheSession(adminPassword);

      // A 403 here would be a request that the console should not have made.
      assertThat(browser.takeErrors()).allMatch(error -> error.contains("status of 401"));
      node.terminate(Nodes.STOP_LIMIT);
      assertThat(Files.readString(node.log())).doesNotContain(PASSWORD, adminPassword);
    }
  }

  private void logInWithTheKeyboard(String password) throws Exception {
    browser.open(url + "/#/users");
    browser.awaitText("h1", "Sign in");
    assertThat(browser.focused()).isEqualTo("User name");
    browser.press("admin", Keys.TAB, PASSWORD, Keys.ENTER);
    browser.awaitText("[role=alert]", "password");
    inspect("login");
    browser.press(password, Keys.ENTER);
    browser.awaitText("table", "admin", "SCRAM-SHA-512");
    assertThat(browser.text(".account")).isEqualTo("admin");
    assertThat(browser.script("return document.cookie")).isEqualTo("");
  }

  private void createUser() throws Exception {
    browser.click("Create user");
    browser.type("Name", USER);
    browser.type("Password", PASSWORD);
    browser.type("Repeat password", "other");
    browser.click("Create");
    browser.awaitText("dialog [role=alert]", "differ");
    browser.type("Repeat password", PASSWORD);
    browser.click("Create");
    browser.awaitText("table", USER);
    inspect("users");
  }

  private void addAcls() throws Exception {
    browser.click("ACLs");
    browser.awaitText("main", "No ACLs yet");
    assertThat(browser.text("main")).doesNotContain("not enforced");
    browser.click("Add ACL");
    browser.type("User", USER);
    browser.choose("Match", "Names with this prefix");
    browser.type("Name", "ord");
    browser.click("Read");
    browser.click("Write");
    inspect("add-acl");
    browser.click("Add");
    browser.awaitColumn("ACLs", "Operation", List.of("Allow Read", "Allow Write"));
    inspect("acls");
    browser.click("Delete: allow " + USER + " to write topic ord");
    browser.awaitText("dialog", "1 ACL would be deleted");
    browser.click("Delete ACL");
    browser.awaitColumn("ACLs", "Operation", List.of("Allow Read"));
  }

  private void changeQuotas() throws Exception {
    browser.click("Quotas");
    browser.click("Add quota");
    browser.type("Produce", "1048576");
    inspect("add-quota");
    browser.click("Add");
    browser.awaitText("table", "Each user", "MiB/s");
    inspect("quotas");
    browser.click("Edit the quota of each user");
    browser.type("Produce", "");
    browser.type("Partition changes", "2.5");
    browser.click("Save");
    browser.awaitColumn("Quotas", "Partition changes", List.of("2.5/s"));
    assertThat(browser.column("Quotas", "Produce")).containsExactly("not set");
    browser.click("Remove the quota of each user");
    browser.click("Remove quota");
    browser.awaitText("main", "No quotas yet");
  }

  private void createTopic(String name) throws Exception {
    browser.open(url + "/#/topics");
    browser.click("Create topic");
    browser.type("Name", name);
    browser.click("Create");
    browser.awaitText("main", "No records");
  }

  private void browseAsARestrictedUser() throws Exception {
    logIn(USER, PASSWORD);
    browser.awaitText("main", "That you may see", "No consumer groups");
    assertThat(browser.text(".navigation").lines())
        .containsExactly("Overview", "Topics", "Schemas", "Tables", "Groups", "Transactions");
    inspect("restricted-overview");
    browser.click("Topics");
    browser.awaitColumn("Topics", "Name", List.of("orders"));
    assertThat(browser.text("main")).doesNotContain("Create topic");
    browser.click("orders");
    browser.awaitText("main", "No records", "Live tail");
    assertThat(browser.text("main")).doesNotContain("Delete", "Add partitions");
    assertThat(browser.text("main .toolbar")).doesNotContain("Produce");
    browser.click("Settings");
    browser.awaitText("main", "No access");
    inspect("restricted-settings");
    browser.open(url + "/#/topics/orders/partitions/0");
    browser.awaitText("main", "Segment chain", "Leader epoch");
    assertThat(browser.text("main")).doesNotContain("Move leader", "Delete records");
    browser.open(url + "/#/users");
    browser.awaitText("main", "No access");
  }

  private void loseTheSession(String adminPassword) throws Exception {
    browser.click("Sign out");
    logIn("admin", adminPassword);
    browser.click("Users");
    browser.click("Change the password of admin");
    browser.type("Password", PASSWORD);
    browser.type("Repeat password", PASSWORD);
    browser.click("Change password");
    browser.awaitText(".login", "Your session has ended");
    logIn("admin", PASSWORD);
    browser.click("Delete " + USER);
    browser.awaitText("dialog", "Dry run");
    browser.type("Type “" + USER + "” to confirm", USER);
    browser.click("Delete user");
    browser.awaitColumn("Users", "Name", List.of("adminyou"));
  }

  private void logIn(String user, String password) throws Exception {
    browser.awaitText("h1", "Sign in");
    browser.type("User name", user);
    browser.type("Password", password);
    browser.click("Sign in");
    browser.awaitText(".account", user);
  }

  /// Checks that the page fits a wide and a narrow window.
  private void inspect(String page) throws Exception {
    String screenshots = System.getProperty("floe.test.screenshots");
    for (int width : List.of(375, 1280)) {
      browser.resize(width, 800);
      browser.preferColorScheme(width == 375 ? "dark" : "light");
      if (screenshots != null) {
        browser.saveScreenshot(Path.of(screenshots, page + "-" + width + ".png"));
      }
      assertThat(browser.script("return document.documentElement.scrollWidth <= innerWidth"))
          .as("%s fits %d pixels", page, width)
          .isEqualTo(true);
    }
  }
}
