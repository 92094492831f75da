package dev.ritsem.service.console;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/** Chromium without a window, driven through its DevTools protocol. */
final class Browser implements AutoCloseable, WebSocket.Listener {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final long LIMIT_S = 180;
  private static final long POLL_MS = 20;
  private static final String LISTENING = "DevTools listening on ";

  /**
   * These only cost processor time here: keeping pages that were left, preparing for the next page,
   * and the toolbar of a window that nobody sees. Chromium ignores names that it does not know.
   */
  private static final String UNUSED_FEATURES =
      "BackForwardCache,RenderDocument,SpareRendererForSitePerProcess,PreloadTopChromeWebUI,"
          + "InitialWebUI,WebUIOmniboxPopup,WebUIOmniboxAimPopup,WebUIReloadButton";

  private final Process process;
  private final WebSocket socket;
  private final Map<Integer, CompletableFuture<JsonNode>> calls = new ConcurrentHashMap<>();
  private final AtomicInteger lastCall = new AtomicInteger();
  private final StringBuilder message = new StringBuilder();

  /** Errors in the console of the page, and files that it could not load. */
  private final List<String> errors = new ArrayList<>();

  private String session = "";

  private Browser(Process process, URI devTools) {
    this.process = process;
    this.socket =
        HttpClient.newHttpClient().newWebSocketBuilder().buildAsync(devTools, this).join();
  }

  /** The browser's program; empty if this machine has none. */
  static Optional<Path> find() {
    return Stream.of(System.getenv("PATH").split(File.pathSeparator))
        .flatMap(folder ->
            Stream.of("chromium", "chromium-browser", "google-chrome")
                .map(name -> Path.of(folder, name)))
        .filter(Files::isExecutable)
        .findFirst();
  }

  static Browser start(Path program, Path directory, String... options) throws IOException {
    List<String> command =
        new ArrayList<>(
            List.of(
                program.toString(),
                "--headless",
                "--disable-gpu",
                "--disable-quic",
                "--no-first-run",
                "--disable-background-networking",
                "--disable-component-update",
                "--disable-sync",
                "--disable-extensions",
                "--disable-component-extensions-with-background-pages",
                "--disable-features=" + UNUSED_FEATURES,
                "--remote-debugging-port=0",
                "--user-data-dir=" + directory));
    command.addAll(List.of(options));
    if (System.getProperty("user.name").equals("root")) {
      // Chromium's sandbox refuses to run as root.
      command.add("--no-sandbox");
    }
    Process process = new ProcessBuilder(command).start();
    BufferedReader lines =
        new BufferedReader(new InputStreamReader(process.getErrorStream(), StandardCharsets.UTF_8));
    String line = lines.readLine();
    while (line != null && !line.startsWith(LISTENING)) {
      line = lines.readLine();
    }
    if (line == null) {
      throw new IOException("Chromium ended at its start");
    }
    Thread drain = new Thread(() -> lines.lines().forEach(_ -> {}), "chromium-messages");
    drain.setDaemon(true);
    drain.start();
    Browser browser = new Browser(process, URI.create(line.substring(LISTENING.length())));
    browser.openPage();
    return browser;
  }

  private void openPage() {
    String target =
        call("Target.createTarget", Map.of("url", "about:blank")).path("targetId").asText();
    session =
        call("Target.attachToTarget", Map.of("targetId", target, "flatten", true))
            .path("sessionId")
            .asText();
    call("Page.enable", Map.of());
    call("Runtime.enable", Map.of());
    call("Log.enable", Map.of());
  }

  @Override
  public CompletionStage<?> onText(WebSocket from, CharSequence part, boolean last) {
    message.append(part);
    if (last) {
      accept(message.toString());
      message.setLength(0);
    }
    from.request(1);
    return CompletableFuture.completedFuture(null);
  }

  private void accept(String text) {
    JsonNode received;
    try {
      received = JSON.readTree(text);
    } catch (IOException e) {
      throw new IllegalStateException("Chromium sent no JSON: " + text, e);
    }
    if (received.has("id")) {
      requireNonNull(calls.remove(received.path("id").asInt())).complete(received);
    } else if (received.path("method").asText().equals("Runtime.exceptionThrown")
        || received.at("/params/entry/level").asText().equals("error")) {
      synchronized (errors) {
        errors.add(received.path("params").toString());
      }
    }
  }

  List<String> errors() {
    synchronized (errors) {
      return List.copyOf(errors);
    }
  }

  /** Leaves the page, with all errors so far. */
  void forgetErrors() {
    open("about:blank");
    synchronized (errors) {
      errors.clear();
    }
  }

  private JsonNode call(String method, Map<String, ?> parameters) {
    int id = lastCall.incrementAndGet();
    CompletableFuture<JsonNode> response = new CompletableFuture<>();
    calls.put(id, response);
    Map<String, Object> request =
        session.isEmpty()
            ? Map.of("id", id, "method", method, "params", parameters)
            : Map.of("id", id, "method", method, "params", parameters, "sessionId", session);
    try {
      socket.sendText(JSON.writeValueAsString(request), true).join();
    } catch (IOException e) {
      throw new IllegalStateException(e);
    }
    JsonNode received = response.orTimeout(LIMIT_S, TimeUnit.SECONDS).join();
    if (received.has("error")) {
      throw new IllegalStateException(method + ": " + received.path("error"));
    }
    return received.path("result");
  }

  /** Sets the size of the page, and whether the user prefers dark pages. */
  void resize(int width, int height, boolean dark) {
    call(
        "Emulation.setDeviceMetricsOverride",
        Map.of("width", width, "height", height, "deviceScaleFactor", 1, "mobile", width < 600));
    call(
        "Emulation.setEmulatedMedia",
        Map.of(
            "features",
            List.of(Map.of("name", "prefers-color-scheme", "value", dark ? "dark" : "light"))));
  }

  void open(String url) {
    call("Page.navigate", Map.of("url", url));
  }

  /** Waits until the page shows a text. */
  void awaitText(String text) {
    waiting("the text " + text).until(this::text, shown -> shown.contains(text));
  }

  /** Waits until a script has a result. */
  void await(String script, String expected) {
    waiting(script).until(() -> evaluate(script), expected::equals);
  }

  /** Waits until the page does not show a text any more. */
  void awaitNoText(String text) {
    waiting("no text " + text)
        .until(this::text, shown -> !shown.isEmpty() && !shown.contains(text));
  }

  private static ConditionFactory waiting(String what) {
    return Awaitility.await(what)
        .atMost(Duration.ofSeconds(LIMIT_S))
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(POLL_MS))
        // While a page is loaded, it cannot be asked.
        .ignoreExceptions();
  }

  /** The text of the page, as a user sees it. */
  String text() {
    return evaluate("document.body ? document.body.innerText : ''");
  }

  String evaluate(String script) {
    return call("Runtime.evaluate", Map.of("expression", script, "returnByValue", true))
        .at("/result/value")
        .asText();
  }

  /** Presses a key; of letters, with the text that it writes. */
  void press(String key, boolean control) {
    String text = key.length() == 1 && !control ? key : "";
    for (String type : List.of("keyDown", "keyUp")) {
      call(
          "Input.dispatchKeyEvent",
          Map.of(
              "type", type,
              "key", key,
              "text", type.equals("keyDown") ? (key.equals("Enter") ? "\r" : text) : "",
              "windowsVirtualKeyCode", key.equals("Enter") ? 13 : 0,
              "modifiers", control ? 2 : 0));
    }
  }

  /** Clicks the button with a text, in the open dialog if there is one. */
  void click(String button) {
    await(
        """
        (() => {
          const all = (document.querySelector('dialog[open]') || document).querySelectorAll('button');
          const found = [...all].find(one => one.innerText.trim() === '%s' && !one.disabled);
          found?.click();
          return !!found;
        })()
        """
            .formatted(button),
        "true");
  }

  /** Replaces the text of the field whose label begins like this, in the open dialog. */
  void fill(String label, String text) {
    await(
        """
        (() => {
          const all = document.querySelectorAll('dialog[open] label');
          const found = [...all].find(one => one.innerText.trim().startsWith('%s'));
          found?.querySelector('input, textarea').select();
          return !!found;
        })()
        """
            .formatted(label),
        "true");
    type(text);
  }

  void type(String text) {
    call("Input.insertText", Map.of("text", text));
  }

  void screenshot(Path file) throws IOException {
    Files.createDirectories(requireNonNull(file.getParent()));
    String image = call("Page.captureScreenshot", Map.of("format", "png")).path("data").asText();
    Files.write(file, Base64.getDecoder().decode(image));
  }

  @Override
  public void close() {
    socket.abort();
    process.descendants().forEach(ProcessHandle::destroyForcibly);
    process.destroyForcibly().onExit().orTimeout(LIMIT_S, TimeUnit.SECONDS).join();
  }
}
