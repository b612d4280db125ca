package io.floe.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.actors.node.FreePorts;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.logging.Level;
import org.junit.jupiter.api.Assumptions;
import org.openqa.selenium.By;
import org.openqa.selenium.Keys;
import org.openqa.selenium.OutputType;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;
import org.openqa.selenium.interactions.Actions;
import org.openqa.selenium.logging.LogEntry;
import org.openqa.selenium.logging.LogType;
import org.openqa.selenium.logging.LoggingPreferences;

/// Headless Chromium from the `PATH`. It finds controls as a person does, by their labels, and
/// waits for them. While a dialog is open, only that dialog is searched.
final class Browser implements AutoCloseable {
  private static final String SCOPE =
      "const scope = document.querySelector('dialog[open]') ?? document.body;";

  private final ChromeDriver driver;

  private Browser(ChromeDriver driver) {
    this.driver = driver;
  }

  /// Starts the browser. Skips the test, and says so, if it is not installed.
  static Browser start(Path profile) throws IOException {
    Optional<Path> chromium = onPath("chromium").or(() -> onPath("chromium-browser"));
    Optional<Path> chromedriver = onPath("chromedriver");
    if (chromium.isEmpty() || chromedriver.isEmpty()) {
      String reason = "chromium and chromedriver are not both on the PATH";
      System.out.println("SKIPPED the browser tests: " + reason);
      Assumptions.abort(reason);
    }
    ChromeOptions options = new ChromeOptions().setBinary(chromium.orElseThrow().toFile());
    options.addArguments(
        "--headless",
        "--disable-gpu",
        "--disable-quic",
        "--no-first-run",
        "--disable-background-networking",
        "--disable-component-update",
        "--disable-sync",
        "--disable-dev-shm-usage",
        "--lang=en-US",
        "--user-data-dir=" + Files.createDirectories(profile));
    if (Files.getAttribute(profile, "unix:uid").equals(0)) {
      // Chromium does not start as root with its sandbox.
      options.addArguments("--no-sandbox");
    }
    // A secured node of a test has a CA of its own.
    options.setAcceptInsecureCerts(true);
    LoggingPreferences logging = new LoggingPreferences();
    logging.enable(LogType.BROWSER, Level.WARNING);
    options.setCapability(ChromeOptions.LOGGING_PREFS, logging);
    // With both paths given, Selenium neither runs its manager nor downloads anything.
    ChromeDriverService service =
        new ChromeDriverService.Builder()
            .usingDriverExecutable(chromedriver.orElseThrow().toFile())
            .usingPort(FreePorts.next())
            .build();
    return new Browser(new ChromeDriver(service, options));
  }

  private static Optional<Path> onPath(String program) {
    return Arrays.stream(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator))
        .map(directory -> Path.of(directory, program).toAbsolutePath())
        .filter(Files::isExecutable)
        .findFirst();
  }

  /// Loads a page anew, even if only the fragment differs from the present address.
  void open(String url) {
    leave();
    driver.get(url);
  }

  /// Leaves the page, which ends its requests.
  void leave() {
    driver.get("about:blank");
  }

  String url() {
    return String.valueOf(driver.getCurrentUrl());
  }

  void back() {
    driver.navigate().back();
  }

  void resize(int width, int height) {
    driver.executeCdpCommand(
        "Emulation.setDeviceMetricsOverride",
        Map.of("width", width, "height", height, "deviceScaleFactor", 1, "mobile", false));
  }

  /// Sets what the system prefers: `light` or `dark`.
  void preferColorScheme(String scheme) {
    driver.executeCdpCommand(
        "Emulation.setEmulatedMedia",
        Map.of("features", List.of(Map.of("name", "prefers-color-scheme", "value", scheme))));
  }

  Object script(String body, Object... arguments) {
    return driver.executeScript(body, arguments);
  }

  /// The visible text of the first element that matches, or an empty string.
  String text(String selector) {
    return (String)
        script("return document.querySelector(arguments[0])?.innerText ?? ''", selector);
  }

  void awaitText(String selector, String... parts) throws Exception {
    Eventually.eventually(() -> assertThat(text(selector)).contains(parts));
  }

  /// The cells under a heading, in the table with this label.
  List<String> column(String table, String heading) {
    Object cells =
        script(
            SCOPE
                + """
                const table = scope.querySelector(`table[aria-label="${arguments[0]}"]`);
                if (!table) return [];
                const index = [...table.rows[0].cells].findIndex((cell) => cell.textContent === arguments[1]);
                return [...table.tBodies[0].rows].map((row) => row.cells[index].textContent);
                """,
            table,
            heading);
    return ((List<?>) cells).stream().map(String::valueOf).toList();
  }

  void awaitColumn(String table, String heading, List<String> cells) throws Exception {
    Eventually.eventually(() -> assertThat(column(table, heading)).isEqualTo(cells));
  }

  /// Clicks the enabled button or link with this name.
  void click(String name) throws Exception {
    control(name, "button:not([aria-disabled=true]), a, [type=radio], [type=checkbox]").click();
  }

  /// Replaces the text in the field with this label.
  void type(String label, String text) throws Exception {
    control(label, "input, textarea").sendKeys(Keys.chord(Keys.CONTROL, "a"), Keys.DELETE, text);
  }

  void choose(String label, String option) throws Exception {
    control(label, "select").findElement(By.xpath("option[.='" + option + "']")).click();
  }

  /// Sets a field whose typed form depends on the locale, such as a date.
  void setValue(String label, String value) throws Exception {
    script("arguments[0].value = arguments[1]", control(label, "input"), value);
  }

  private WebElement control(String name, String selector) throws Exception {
    List<WebElement> found = new ArrayList<>();
    Eventually.eventually(
        () -> {
          Object element =
              script(
                  SCOPE
                      + """
                      return [...scope.querySelectorAll(arguments[1])].find((each) => each.checkVisibility()
                          && (each.ariaLabel ?? (each.labels?.[0] ?? each).textContent) === arguments[0]);
                      """,
                  name,
                  selector);
          assertThat(element).as("the control '%s'", name).isNotNull();
          found.add((WebElement) element);
        });
    return found.getFirst();
  }

  /// Sends keys to whatever has the focus.
  void press(CharSequence... keys) {
    new Actions(driver).sendKeys(keys).perform();
  }

  /// The accessible name of what has the focus.
  String focused() {
    return String.valueOf(driver.switchTo().activeElement().getAccessibleName());
  }

  /// Presses Tab until the control with this name has the focus.
  void tabTo(String name) {
    List<String> passed = new ArrayList<>();
    while (!focused().equals(name)) {
      assertThat(passed).as("the controls on the way to '%s'", name).hasSizeLessThan(60);
      passed.add(focused());
      press(Keys.TAB);
    }
  }

  /// The errors and warnings since the last call: uncaught exceptions, violations of the content
  /// security policy, failed requests, and what scripts logged.
  List<String> takeErrors() {
    return driver.manage().logs().get(LogType.BROWSER).getAll().stream()
        .map(LogEntry::getMessage)
        .toList();
  }

  void saveScreenshot(Path file) throws IOException {
    Files.write(file, driver.getScreenshotAs(OutputType.BYTES));
  }

  @Override
  public void close() {
    driver.quit();
  }
}
