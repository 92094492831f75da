package dev.ritsem.multijvm;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One node in a separate process. It is running or stopped; its ports and its data directory are
 * the same after a restart. Not thread-safe: used by the test's thread.
 */
public final class RealNode implements Reachable {
  /** Long enough for several nodes that start at once on a busy machine. */
  private static final Duration START_LIMIT = Duration.ofMinutes(3);

  private static final Duration STOP_LIMIT = Duration.ofMinutes(2);
  private static final int PROBE_TIMEOUT_MS = 2_000;
  private static final short API_VERSIONS_KEY = 18;
  private static final int LOG_LINES_SHOWN = 120;
  private static final String BALLAST = "ballast-of-the-test";

  private NodeLauncher launcher;
  private NodePlan plan;
  private final Path logFile;
  // Written by the test's thread; the proxies' threads ask whose connections they carry.
  private volatile @Nullable Process process;
  private boolean isPaused;

  RealNode(NodeLauncher launcher, NodePlan plan) {
    this.launcher = launcher;
    this.plan = plan;
    Path directory = plan.dataDirectory();
    this.logFile = directory.resolveSibling(directory.getFileName() + ".out");
  }

  /** Starts the node and returns once it answers a client. */
  public RealNode start() {
    launch();
    awaitReady();
    return this;
  }

  /** From its next start on, the node runs the program of this checkout. */
  public void install(Path home) {
    launcher = new ScriptLauncher(home);
  }

  /**
   * From its next start on, the node's disk hangs or is slow on demand.
   *
   * @return a file that does not exist. While it does, each write blocks: for the milliseconds that
   *     the file contains, or without limit if it is empty
   */
  public Path installStallingDisk() {
    launcher = new StallingDiskLauncher();
    return StallingDiskLauncher.flagOf(plan.dataDirectory());
  }

  /** From its next start on, the node is one of Apache Kafka. */
  public void installKafka() {
    launcher = new ApacheKafkaLauncher();
  }

  /** From its next start on, the node is one of the oldest Apache Kafka that can be taken over. */
  public void installOldestKafka() {
    launcher = ApacheKafkaLauncher.oldest();
  }

  /**
   * Runs {@code takeover} or {@code release-to-kafka} with the settings that the node had as one of
   * Apache Kafka. It is stopped.
   */
  public void changeHands(String command) {
    ExternalProgram.command(
            "",
            Checkout.root().resolve("scripts/ritsem").toString(),
            command,
            "--config",
            ApacheKafkaLauncher.settingsOf(plan).toString())
        .mustSucceed();
  }

  /** Starts the process and returns at once. */
  public void launch() {
    launch(plan, UnaryOperator.identity());
  }

  private void launch(NodePlan wanted, UnaryOperator<List<String>> wrapper) {
    if (isRunning()) {
      throw new IllegalStateException(this + " already runs");
    }
    try {
      Files.createDirectories(logFile.getParent());
      ProcessBuilder builder = launcher.command(wanted);
      builder.command(wrapper.apply(builder.command()));
      builder.redirectErrorStream(true);
      builder.redirectOutput(ProcessBuilder.Redirect.appendTo(logFile.toFile()));
      process = ChildGuard.start(builder);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot start " + this, e);
    }
  }

  /** Returns once the node answers an ApiVersions request; fails at once if its process ends. */
  public void awaitReady() {
    Deadline.in(START_LIMIT)
        .await(
            this + " answers at " + bootstrap() + " or has ended",
            () -> !isRunning() || answers(),
            () -> "\n" + logTail());
    if (!isRunning()) {
      throw new AssertionError(
          this + " ended with exit code " + process().exitValue() + "\n" + logTail());
    }
  }

  /** {@code kill -9}: the process has no chance to do anything more. */
  public void kill() {
    isPaused = false;
    ChildGuard.end(process());
  }

  /** {@code SIGTERM}, and returns at once: see {@link #awaitEnd}. */
  public void terminate() {
    process().destroy();
  }

  /** Sends {@code SIGTERM} and waits for the end of the process; returns its exit code. */
  public int stop() {
    terminate();
    return awaitEnd();
  }

  /** Waits for the end of the process; returns its exit code. */
  public int awaitEnd() {
    Process running = process();
    try {
      if (!running.waitFor(STOP_LIMIT.toMillis(), TimeUnit.MILLISECONDS)) {
        throw new AssertionError(this + " does not end\n" + logTail());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while " + this + " stops", e);
    }
    ChildGuard.end(running);
    return running.exitValue();
  }

  /** {@code SIGSTOP}: the process keeps its sockets and answers nothing until {@link #resume}. */
  public void pause() {
    ChildGuard.signal(pid(), "STOP");
    isPaused = true;
  }

  /** {@code SIGCONT}. */
  public void resume() {
    ChildGuard.signal(pid(), "CONT");
    isPaused = false;
  }

  /** Replaces the disk: deletes the data directory of a stopped node. */
  public void loseDisk() {
    if (isRunning()) {
      throw new IllegalStateException(this + " runs");
    }
    try (Stream<Path> files = Files.walk(plan.dataDirectory())) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot empty the disk of " + this, e);
    }
  }

  public boolean isRunning() {
    Process last = process;
    return last != null && last.isAlive();
  }

  /** Whether the node is halted by {@link #pause}. */
  public boolean isPaused() {
    return isPaused;
  }

  /** Process id of the node's JVM: the launcher script has replaced itself by it. */
  public long pid() {
    return process().pid();
  }

  public int nodeId() {
    return plan.nodeId();
  }

  @Override
  public String bootstrap() {
    return plan.clients().host() + ":" + plan.clients().advertised();
  }

  /** Where the node itself listens for clients, past any proxy. */
  public InetSocketAddress address() {
    return new InetSocketAddress(plan.clients().host(), plan.clients().bound());
  }

  /** The port that other brokers connect to. */
  public int brokerPort() {
    return Objects.requireNonNullElse(plan.brokers(), plan.clients()).advertised();
  }

  public Path dataDirectory() {
    return plan.dataDirectory();
  }

  /** Where the partition directories lie. */
  public Path logDirectory() {
    Path seen = disk();
    Path nested = seen.resolve("log");
    return Files.isDirectory(nested) ? nested : seen;
  }

  private Path disk() {
    return plan.options().disk().isEmpty() || !isRunning()
        ? plan.dataDirectory()
        : OwnDisk.seenBy(pid(), plan.dataDirectory());
  }

  /** Whether nodes can be given disks of their own here. */
  public static boolean canHaveOwnDisk() {
    return !NodeLauncher.isKafka() && OwnDisk.isPossible();
  }

  /** Fills the {@link NodeOptions#withDisk own disk} of a running node to the last byte. */
  public void fillDisk() {
    if (plan.options().disk().isEmpty()) {
      throw new IllegalStateException(this + " has no disk of its own");
    }
    byte[] piece = new byte[4_096];
    try (OutputStream ballast = Files.newOutputStream(disk().resolve(BALLAST))) {
      while (true) {
        ballast.write(piece);
      }
    } catch (IOException full) {
      // As full as it gets.
    }
  }

  /** Stops the node, and starts it on the same {@link NodeOptions#withDisk own disk}. */
  public void restartOnOwnDisk() throws IOException {
    Process keeper =
        ChildGuard.start(
            new ProcessBuilder(OwnDisk.sharedWith(pid(), List.of("sh", "-c", "echo; exec cat"))));
    try {
      if (keeper.getInputStream().read() < 0) {
        throw new IOException("cannot keep the disk of " + this);
      }
      stop();
      launch(
          new NodePlan(
              plan.nodeId(),
              plan.clients(),
              plan.brokers(),
              plan.peers(),
              plan.voters(),
              plan.dataDirectory(),
              plan.options().withDisk("")),
          command -> OwnDisk.sharedWith(keeper.pid(), command));
      awaitReady();
    } finally {
      ChildGuard.end(keeper);
    }
  }

  /** Runs a command of {@code scripts/ritsem} with the settings of this node. */
  public Verdict runOffline(String... arguments) {
    List<String> start = new ScriptLauncher(Checkout.root()).command(plan).command();
    return ExternalProgram.command(
        "",
        Stream.of(start.subList(0, 1), List.of(arguments), start.subList(2, start.size()))
            .flatMap(List::stream)
            .toArray(String[]::new));
  }

  /** From its next start on, the node's settings name it as the only voter. */
  public void configureAsOnlyVoter() {
    plan =
        new NodePlan(
            plan.nodeId(),
            plan.clients(),
            plan.brokers(),
            plan.peers(),
            plan.voters().stream().filter(voter -> voter.nodeId() == plan.nodeId()).toList(),
            plan.dataDirectory(),
            plan.options());
  }

  /** Gives back what {@link #fillDisk} took. */
  public void relieveDisk() {
    try {
      Files.deleteIfExists(disk().resolve(BALLAST));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Everything that the process has written to standard output and standard error. */
  public String log() {
    try {
      return Files.exists(logFile) ? Files.readString(logFile) : "";
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The end of {@link #log}, for a failure message. */
  public String logTail() {
    List<String> lines = log().lines().toList();
    return lines.stream()
        .skip(Math.max(0, lines.size() - LOG_LINES_SHOWN))
        .collect(Collectors.joining("\n", "---- log of " + this + " ----\n", "\n---- end ----"));
  }

  /**
   * Resident memory of the process in bytes ({@code VmRSS}). Only on Linux; 0 where {@code /proc}
   * is missing.
   */
  public long residentBytes() {
    Path status = Path.of("/proc", Long.toString(pid()), "status");
    if (!Files.exists(status)) {
      return 0;
    }
    try (Stream<String> lines = Files.lines(status)) {
      return lines
          .filter(line -> line.startsWith("VmRSS:"))
          .mapToLong(line -> Long.parseLong(line.replaceAll("[^0-9]", "")) * 1024)
          .findFirst()
          .orElse(0);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  void destroy() {
    Process last = process;
    if (last != null) {
      ChildGuard.end(last);
    }
  }

  NodePlan plan() {
    return plan;
  }

  private boolean answers() throws IOException {
    try (Socket socket = new Socket()) {
      socket.connect(address(), PROBE_TIMEOUT_MS);
      socket.setSoTimeout(PROBE_TIMEOUT_MS);
      DataOutputStream out = new DataOutputStream(socket.getOutputStream());
      int correlationId = 7;
      out.writeInt(2 + 2 + 4 + 2);
      out.writeShort(API_VERSIONS_KEY);
      out.writeShort(0);
      out.writeInt(correlationId);
      out.writeShort(-1);
      out.flush();
      DataInputStream in = new DataInputStream(socket.getInputStream());
      int length = in.readInt();
      return length > 6 && in.readInt() == correlationId && in.readShort() == 0;
    }
  }

  private Process process() {
    Process last = process;
    if (last == null) {
      throw new IllegalStateException(this + " was never started");
    }
    return last;
  }

  @Override
  public String toString() {
    return "node " + plan.nodeId();
  }
}
