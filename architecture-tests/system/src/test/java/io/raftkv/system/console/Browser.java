package io.raftkv.system.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.openqa.selenium.By;
import org.openqa.selenium.ElementClickInterceptedException;
import org.openqa.selenium.Keys;
import org.openqa.selenium.NotFoundException;
import org.openqa.selenium.OutputType;
import org.openqa.selenium.StaleElementReferenceException;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;
import org.openqa.selenium.logging.LogEntry;
import org.openqa.selenium.logging.LogType;
import org.openqa.selenium.logging.LoggingPreferences;
import org.openqa.selenium.support.ui.WebDriverWait;

/** A headless Chromium from Debian. Tests find elements as people do: by words, not by markup. */
final class Browser implements AutoCloseable {
  private static final Path CHROMIUM = Path.of("/usr/bin/chromium");
  private static final Path DRIVER = Path.of("/usr/bin/chromedriver");
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  /** Selenium's logger. It warns at each start about a version of a protocol that we do not use. */
  private static final Logger SELENIUM = Logger.getLogger("org.openqa.selenium");

  /** The beginning of the browser's own message about a response with an error status. */
  private static final String FAILED_REQUEST = "Failed to load resource";

  private static final String VISIBLE_TEXT = "return document.body.innerText";

  /**
   * The script that finds a visible button or link by its text, in the open dialog if there is one.
   */
  private static final String FIND_BUTTON =
      """
      const place = document.querySelector('dialog[open]') ?? document;
      return [...place.querySelectorAll('button, a, summary')]
          .filter((found) => found.checkVisibility())
          .find((found) => found.innerText.trim() === arguments[0]
              || found.ariaLabel === arguments[0]
              || (found.matches('summary') && found.innerText.startsWith(`${arguments[0]} `)));
      """;

  /**
   * The script that finds a field by its label. Of fields with one hidden label, it takes the last.
   */
  private static final String FIND_FIELD =
      """
      const place = document.querySelector('dialog[open]') ?? document;
      const label = [...place.querySelectorAll('label')]
          .find((found) => found.checkVisibility() && found.innerText.trim() === arguments[0]);
      return label?.control
          ?? [...place.querySelectorAll(`[aria-label="${CSS.escape(arguments[0])}"]`)].at(-1);
      """;

  /**
   * The script that finds what a reader cannot see whole: parts beyond the window, buttons that
   * another part cuts off or that leave their card, and text in columns of a few letters.
   */
  private static final String FIND_MISFITS =
      """
      const width = document.documentElement.clientWidth;
      const place = document.querySelector('dialog[open]') ?? document.body;
      const beyond = (box, left, right) => box.left < left - 1 || box.right > right + 1;
      const isCut = (node, box) => {
        for (let part = node.parentElement; part; part = part.parentElement) {
          const { left, right } = part.getBoundingClientRect();
          const holds = part.matches('.card') || getComputedStyle(part).overflowX !== 'visible';
          if (holds && beyond(box, left, right)) {
            return true;
          }
        }
        return false;
      };
      const found = [...place.querySelectorAll('*')]
          .filter((node) => node.checkVisibility() && !node.closest('svg, .unseen-words, .skip'))
          .filter((node) => {
            const box = node.getBoundingClientRect();
            return beyond(box, 0, width)
                || (node.matches('button, .button, input, select') && isCut(node, box))
                || (node.matches('th, td, .key-text') && box.width < 100 && box.height > 150);
          })
          .map((node) => `${node.tagName} ${node.textContent.trim().slice(0, 40)}`);
      return document.documentElement.scrollWidth > width ? ['the page', ...found] : found;
      """;

  /** The script that responds to some of the page's requests in the server's place. */
  private static final String STUB_RESPONSES =
      """
      const [answers] = arguments;
      const ask = window.fetch;
      window.fetch = (url, ...more) => {
        const answer = answers[new URL(url).pathname];
        return answer === undefined ? ask(url, ...more) : Promise.resolve(new Response(answer));
      };
      """;

  /** The script that returns the colour of a paragraph that begins with the words. */
  private static final String FIND_COLOUR =
      """
      const found = [...document.querySelectorAll('p')]
          .find((paragraph) => paragraph.innerText.startsWith(arguments[0]));
      return getComputedStyle(found).color;
      """;

  /** The script that checks the rules of WCAG 2.2 up to level AA, as far as a program can. */
  private static final String CHECK_ACCESSIBILITY =
      """
      const tags = ['wcag2a', 'wcag2aa', 'wcag21a', 'wcag21aa', 'wcag22aa', 'best-practice'];
      axe.run(document, { runOnly: tags }).then(({ violations }) => arguments[0](
          violations.map(({ id, nodes }) => `${id}: ${nodes.map((node) => node.html).join(' ')}`)));
      """;

  private final ChromeDriver driver;
  private final WebDriverWait wait;

  private Browser(ChromeDriver driver) {
    this.driver = driver;
    this.wait = new WebDriverWait(driver, TIMEOUT, Duration.ofMillis(50));
    wait.ignoring(StaleElementReferenceException.class)
        .ignoring(ElementClickInterceptedException.class);
  }

  /** Starts a browser. Without Chromium the test is skipped. */
  static Browser start() {
    SELENIUM.setLevel(Level.SEVERE);
    assumeTrue(
        Files.exists(DRIVER),
        "the web console is not tested: apt-get install chromium chromium-driver");
    ChromeOptions options = new ChromeOptions();
    options.setBinary(CHROMIUM.toFile());
    // A container does not allow the sandbox, and the tests open only our own pages.
    options.addArguments("--headless=new", "--no-sandbox", "--disable-dev-shm-usage");
    options.addArguments("--window-size=1280,900", "--disable-gpu");
    LoggingPreferences logs = new LoggingPreferences();
    logs.enable(LogType.BROWSER, Level.ALL);
    options.setCapability("goog:loggingPrefs", logs);
    ChromeDriverService service =
        new ChromeDriverService.Builder()
            .usingDriverExecutable(new File(DRIVER.toString()))
            .usingAnyFreePort()
            .build();
    return new Browser(new ChromeDriver(service, options));
  }

  /** Opens an address without the stored data of earlier visits. */
  void openInNewSession(String address) {
    driver.get(address);
    driver.executeScript("sessionStorage.clear()");
    driver.get(address);
  }

  /** Opens an address. The page is not loaded again if only the part after # differs. */
  void open(String address) {
    driver.get(address);
  }

  /** Waits until the address ends with this text. The page changes it after its content. */
  void awaitAddressEndsWith(String end) {
    until(
        "come to an address that ends with " + end,
        () -> String.valueOf(driver.getCurrentUrl()).endsWith(end));
  }

  /** Waits until the page shows this text. */
  void awaitText(String text) {
    until("see '" + text + "'", () -> text().contains(text));
  }

  /** Waits until the page no longer shows this text. */
  void awaitNoText(String text) {
    until("be rid of '" + text + "'", () -> !text().contains(text));
  }

  String text() {
    return String.valueOf(driver.executeScript(VISIBLE_TEXT));
  }

  /** Returns whether the page shows a button or link with these words now. */
  boolean hasButton(String words) {
    return driver.executeScript(FIND_BUTTON, words) != null;
  }

  /** Waits for the button or link with these words, and presses it. */
  void press(String words) {
    use(FIND_BUTTON, words, WebElement::click);
  }

  /** Tells the page that its tab was hidden or shown again. */
  void setTabVisible(boolean visible) {
    driver.executeScript(
        """
        Object.defineProperty(document, 'hidden', { value: !arguments[0], configurable: true });
        document.dispatchEvent(new Event('visibilitychange'));
        """,
        visible);
  }

  /** Moves the page's clock forward. */
  void advanceClock(Duration time) {
    driver.executeScript(
        "const now = Date.now; Date.now = () => now() + arguments[0];", time.toMillis());
  }

  /** Sets the page's time zone. An empty name means the machine's. */
  void setTimeZone(String name) {
    driver.executeCdpCommand("Emulation.setTimezoneOverride", Map.of("timezoneId", name));
  }

  /** Returns the value that the page has stored under this name for its session. */
  String stored(String name) {
    return String.valueOf(
        driver.executeScript("return sessionStorage.getItem(arguments[0])", name));
  }

  /** Replaces the content of the field with this label. */
  void fill(String label, String text) {
    use(
        FIND_FIELD,
        label,
        field -> {
          field.clear();
          field.sendKeys(text);
        });
  }

  /** Ticks the box with this label, or removes its tick. */
  void tick(String label) {
    use(FIND_FIELD, label, WebElement::click);
  }

  /** Chooses a file in the field with this label. */
  void upload(String label, Path file) {
    use(FIND_FIELD, label, field -> field.sendKeys(file.toString()));
  }

  /**
   * Presses a button, and waits until the browser has saved the file under the page's name for it.
   */
  Path download(String words, Path file) {
    driver.executeCdpCommand(
        "Browser.setDownloadBehavior",
        Map.of("behavior", "allow", "downloadPath", String.valueOf(file.getParent())));
    press(words);
    until("get " + file, () -> file.toFile().length() > 0);
    return file;
  }

  /** Chooses the field's first option that begins with these words. */
  void choose(String label, String words) {
    use(
        FIND_FIELD,
        label,
        field ->
            field.findElements(By.tagName("option")).stream()
                .filter(option -> option.getText().startsWith(words))
                .findFirst()
                .orElseThrow(() -> new NotFoundException(words))
                .click());
  }

  /** Finds an element and acts on it. Does both again if the page replaces it in between. */
  private void use(String script, String words, Consumer<WebElement> action) {
    until(
        "use '" + words + "'",
        () -> {
          action.accept(find(script, words));
          return true;
        });
  }

  private WebElement find(String script, String words) {
    if (driver.executeScript(script, words) instanceof WebElement element) {
      return element;
    }
    throw new NotFoundException(words); // until() tries again
  }

  /** Repeats the step until it succeeds, because the page may still be changing. */
  private <T> T until(String what, Supplier<T> step) {
    return wait.withMessage(() -> "cannot " + what + " in: " + text() + "\nIts log: " + log())
        .until(_ -> step.get());
  }

  /** Types into the element that has the focus. */
  void type(CharSequence... keys) {
    driver.switchTo().activeElement().sendKeys(keys);
  }

  /** Presses the tab key until the element with these words has the focus, or fails. */
  void tabTo(String words) {
    for (int i = 0; i < 40; i++) {
      type(Keys.TAB);
      WebElement focused = driver.switchTo().activeElement();
      if (words.equals(focused.getText().strip()) || words.equals(focused.getAccessibleName())) {
        return;
      }
    }
    throw new AssertionError("the keyboard does not lead to " + words);
  }

  /** Sets the width of the window in pixels. */
  void resize(int width) {
    driver.executeCdpCommand(
        "Emulation.setDeviceMetricsOverride",
        Map.of("width", width, "height", 900, "deviceScaleFactor", 1, "mobile", false));
  }

  /** Checks that the window is wide enough for the whole page. */
  void assertFits() {
    assertEquals(
        List.of(), driver.executeScript(FIND_MISFITS), String.valueOf(driver.getCurrentUrl()));
  }

  /** Gives the page these responses, by path, instead of the server's, until it is loaded again. */
  void stubResponses(Map<String, String> responses) {
    driver.executeScript(STUB_RESPONSES, responses);
  }

  /** Leaves the page's POST requests unsent and without a response, until it is loaded again. */
  void holdPosts(String path) {
    driver.executeScript(
        """
        const ask = window.fetch;
        const released = new Promise((release) => (window.releasePosts = release));
        window.fetch = (url, options) => {
          if (options.method !== 'POST' || url.pathname !== arguments[0]) {
            return ask(url, options);
          }
          (document.querySelector('dialog') ?? document.querySelector('main')).append('POST is held');
          return released.then(() => ask(url, options));
        };
        """,
        path);
  }

  void releasePosts() {
    driver.executeScript("window.releasePosts()");
  }

  /** Lets the server answer the page's next request with this method, but loses the response. */
  void loseNextResponse(String method) {
    driver.executeScript(
        """
        const ask = window.fetch;
        window.fetch = async (url, options) => {
          const response = await ask(url, options);
          if (options.method !== arguments[0]) {
            return response;
          }
          window.fetch = ask;
          throw new TypeError('Failed to fetch');
        };
        """,
        method);
  }

  /** Saves a picture of the window in {@code target/screenshots}, for people to look at. */
  void screenshot(String name) throws IOException {
    setTheme("light");
    Path folder = Files.createDirectories(Path.of("target", "screenshots"));
    Files.write(folder.resolve(name + ".png"), driver.getScreenshotAs(OutputType.BYTES));
  }

  /** Opens the row of a list that has this text. */
  void openRow(String text) {
    use(
        "return [...document.querySelectorAll('tr')].find((row) => row.innerText.includes(arguments[0]))?.querySelector('.opener')",
        text,
        WebElement::click);
  }

  void reload() {
    driver.navigate().refresh();
  }

  /** Returns the colour of the paragraph that begins with these words, in the light theme. */
  String colour(String words) {
    setTheme("light");
    return String.valueOf(driver.executeScript(FIND_COLOUR, words));
  }

  private void setTheme(String theme) {
    driver.executeCdpCommand(
        "Emulation.setEmulatedMedia",
        Map.of("features", List.of(Map.of("name", "prefers-color-scheme", "value", theme))));
  }

  /** Checks the page for barriers in the light and the dark theme. */
  void assertAccessible() throws IOException {
    try (InputStream axe = ClassLoader.getSystemResourceAsStream("axe.min.js")) {
      driver.executeScript(
          new String(Objects.requireNonNull(axe).readAllBytes(), StandardCharsets.UTF_8));
    }
    for (String theme : List.of("light", "dark")) {
      setTheme(theme);
      assertEquals(
          List.of(),
          driver.executeAsyncScript(CHECK_ACCESSIBILITY),
          theme + " " + String.valueOf(driver.getCurrentUrl()));
    }
  }

  /** Checks that the page's content security policy blocked nothing, and that no script failed. */
  void assertNoErrors() {
    List<String> errors =
        log().stream().filter(message -> !message.contains(FAILED_REQUEST)).toList();
    assertEquals(List.of(), errors);
  }

  /** Returns the browser's messages since the last call. */
  private List<String> log() {
    return driver.manage().logs().get(LogType.BROWSER).getAll().stream()
        .map(LogEntry::getMessage)
        .toList();
  }

  @Override
  public void close() {
    driver.quit();
  }
}
