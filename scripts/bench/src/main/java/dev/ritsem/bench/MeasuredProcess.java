package dev.ritsem.bench;

import com.sun.tools.attach.VirtualMachine;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.management.MBeanServerConnection;
import javax.management.ObjectName;
import javax.management.remote.JMXConnector;
import javax.management.remote.JMXConnectorFactory;
import javax.management.remote.JMXServiceURL;

/**
 * CPU time and memory of the broker, from {@code /proc}; of all its nodes together, if it is a
 * cluster. The process ids are read from {@code BROKER_PID_FILE} (several with commas) at each use,
 * because a scenario may restart the broker.
 */
final class MeasuredProcess {
  /** The fraction of the broker's CPU time that its JIT compiler threads used. */
  static final String COMPILER_SHARE = "broker_compiler_share";

  /** The same fraction for an application whose library is being measured. */
  static final String APPLICATION_COMPILER_SHARE = "application_compiler_share";

  private static final double TICKS_PER_S =
      Double.parseDouble(Parameters.environment("CLK_TCK", "100"));

  private MeasuredProcess() {}

  /** User and system seconds since the processes began; those that are down count as zero. */
  static double[] cpu() {
    double[] sum = new double[2];
    for (String file : pidFiles()) {
      try {
        String stat = Files.readString(process(file).resolve("stat"));
        String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ");
        sum[0] += Long.parseLong(fields[11]) / TICKS_PER_S;
        sum[1] += Long.parseLong(fields[12]) / TICKS_PER_S;
      } catch (IOException down) {
        // Nothing of it can be read any more.
      }
    }
    return sum;
  }

  /** CPU seconds of each JIT compiler thread. A JVM starts and stops these threads on demand. */
  private static Map<Path, Double> compilerThreads() {
    Map<Path, Double> seconds = new HashMap<>();
    for (String file : pidFiles()) {
      try (Stream<Path> threads = Files.list(process(file).resolve("task"))) {
        threads.forEach(thread -> addIfCompiler(thread, seconds));
      } catch (IOException down) {
        // A node that is down has no threads.
      }
    }
    return seconds;
  }

  private static void addIfCompiler(Path thread, Map<Path, Double> seconds) {
    try {
      String stat = Files.readString(thread.resolve("stat"));
      if (stat.contains(" CompilerThre")) {
        String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ");
        seconds.put(
            thread, (Long.parseLong(fields[11]) + Long.parseLong(fields[12])) / TICKS_PER_S);
      }
    } catch (IOException exited) {
      // The thread exited after it was listed.
    }
  }

  static List<String> pids() throws IOException {
    List<String> pids = new ArrayList<>();
    for (String file : pidFiles()) {
      pids.add(process(file).getFileName().toString());
    }
    return pids;
  }

  private static String[] pidFiles() {
    return Parameters.environment("BROKER_PID_FILE", "").split(",");
  }

  private static Path process(String pidFile) throws IOException {
    return Path.of("/proc", Files.readString(Path.of(pidFile)).strip());
  }

  static double cpuSeconds() {
    double[] cpu = cpu();
    return cpu[0] + cpu[1];
  }

  /** Resident memory in MiB, summed over the nodes: all of it, and the part that no file backs. */
  static void memory(Measurement measurement, String prefix) throws IOException {
    double all = 0;
    double anonymous = 0;
    for (String file : pidFiles()) {
      List<String> status = Files.readAllLines(process(file).resolve("status"));
      all += mib(status, "VmRSS:");
      anonymous += mib(status, "RssAnon:");
    }
    measurement.put(prefix + "rss_mb", all);
    measurement.put(prefix + "rss_anon_mb", anonymous);
  }

  /**
   * What one node holds: memory, descriptors, mapped files, threads, beans, and the heap that is in
   * use after a collection.
   */
  static void resources(Measurement measurement, String prefix) throws Exception {
    memory(measurement, prefix);
    Path process = process(pidFiles()[0]);
    measurement.put(prefix + "descriptors", process.resolve("fd").toFile().list().length);
    measurement.put(prefix + "mapped_files", Files.readAllLines(process.resolve("maps")).size());
    measurement.put(prefix + "threads", process.resolve("task").toFile().list().length);
    VirtualMachine machine = VirtualMachine.attach(process.getFileName().toString());
    try (JMXConnector connector =
        JMXConnectorFactory.connect(new JMXServiceURL(machine.startLocalManagementAgent()))) {
      MBeanServerConnection beans = connector.getMBeanServerConnection();
      measurement.put(prefix + "beans", beans.getMBeanCount());
      Object histogram =
          beans.invoke(
              new ObjectName("com.sun.management:type=DiagnosticCommand"),
              "gcClassHistogram",
              new Object[] {new String[0]},
              new String[] {String[].class.getName()});
      measurement.put(prefix + "heap_mb", heapBytes((String) histogram) / 1e6);
    } finally {
      machine.detach();
    }
  }

  /** The open sockets of all nodes. A connection between two nodes counts at both. */
  static long sockets() throws IOException {
    long count = 0;
    for (String file : pidFiles()) {
      try (Stream<Path> descriptors = Files.list(process(file).resolve("fd"))) {
        count += descriptors.filter(MeasuredProcess::isSocket).count();
      }
    }
    return count;
  }

  private static boolean isSocket(Path descriptor) {
    try {
      return Files.readSymbolicLink(descriptor).toString().startsWith("socket:");
    } catch (IOException closed) {
      return false;
    }
  }

  /** How many lines with this text the nodes have printed since their storage was formatted. */
  static long outputLines(String text) throws IOException {
    long count = 0;
    String[] files = pidFiles();
    for (int node = 1; node <= files.length; node++) {
      Path output = Path.of(files[node - 1]).resolveSibling("logs/out-" + node + ".log");
      try (Stream<String> lines = Files.lines(output)) {
        count += lines.filter(line -> line.contains(text)).count();
      }
    }
    return count;
  }

  /** Without what the collector fills gaps with. */
  private static long heapBytes(String histogram) {
    return histogram
        .lines()
        .map(line -> line.strip().split("\\s+"))
        .filter(row -> row.length >= 4 && row[0].endsWith(":"))
        .filter(row -> !row[3].contains("jdk.internal.vm.Filler"))
        .mapToLong(row -> Long.parseLong(row[2]))
        .sum();
  }

  private static double mib(List<String> status, String key) {
    return status.stream()
        .filter(line -> line.startsWith(key))
        .mapToDouble(line -> Long.parseLong(line.replaceAll("[^0-9]", "")) / 1024.0)
        .findFirst()
        .orElse(Double.NaN);
  }

  /** Seconds of all processors: busy, and stolen by the hypervisor. */
  private static double[] machine() throws IOException {
    String[] fields = Files.readAllLines(Path.of("/proc/stat")).get(0).strip().split("\\s+");
    double busy = 0;
    for (int i : new int[] {1, 2, 3, 6, 7}) {
      busy += Long.parseLong(fields[i]) / TICKS_PER_S;
    }
    return new double[] {busy, Long.parseLong(fields[8]) / TICKS_PER_S};
  }

  /** User and system seconds of all processes that this one has started and that have ended. */
  static double endedChildrenCpuSeconds() throws IOException {
    String stat = Files.readString(Path.of("/proc/self/stat"));
    String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ");
    return (Long.parseLong(fields[13]) + Long.parseLong(fields[14])) / TICKS_PER_S;
  }

  private static double ownCpu() {
    return ((com.sun.management.OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean())
            .getProcessCpuTime()
        / 1e9;
  }

  private static <K> double increase(Map<K, Double> before, Map<K, Double> after) {
    return after.entrySet().stream()
        .mapToDouble(each -> each.getValue() - before.getOrDefault(each.getKey(), 0.0))
        .sum();
  }

  /**
   * A {@link Window} that also measures the JVM of an application, and the server including its
   * child processes, in which PostgreSQL does its work.
   */
  static final class ApplicationWindow {
    private final ProcessHandle application;
    private final Map<Path, Double> compilers;
    private final Map<Long, Double> children = serverChildren();
    private final double cpu;
    private final Window window = new Window();

    ApplicationWindow(ProcessHandle application) throws IOException {
      this.application = application;
      this.compilers = compilers();
      this.cpu = seconds(application);
    }

    /** Ends the window and returns its length in seconds. */
    double close(Measurement measurement) throws IOException {
      double wall = window.close(measurement);
      double used = seconds(application) - cpu;
      double usedByChildren = increase(children, serverChildren());
      measurement.put("application_cpu_s", used);
      measurement.put("total_cpu_s", used + usedByChildren + measurement.get("broker_cpu_s"));
      measurement.put(APPLICATION_COMPILER_SHARE, increase(compilers, compilers()) / used);
      double notOther = usedByChildren + (application.equals(ProcessHandle.current()) ? 0 : used);
      measurement.put("other_cores", Math.max(0, measurement.get("other_cores") - notOther / wall));
      return wall;
    }

    private Map<Path, Double> compilers() throws IOException {
      Map<Path, Double> seconds = new HashMap<>();
      try (Stream<Path> threads = Files.list(Path.of("/proc/" + application.pid() + "/task"))) {
        threads.forEach(thread -> addIfCompiler(thread, seconds));
      }
      return seconds;
    }

    private static Map<Long, Double> serverChildren() throws IOException {
      long server = Long.parseLong(process(pidFiles()[0]).getFileName().toString());
      return ProcessHandle.of(server)
          .orElseThrow()
          .children()
          .collect(Collectors.toMap(ProcessHandle::pid, ApplicationWindow::seconds));
    }

    private static double seconds(ProcessHandle process) {
      return process.info().totalCpuDuration().map(time -> time.toNanos() / 1e9).orElse(0.0);
    }
  }

  /** A measured stretch of time: wall clock, CPU of the broker, of this client, of all others. */
  static final class Window {
    private final Map<Path, Double> compilers = compilerThreads();
    private final long startNanos = System.nanoTime();
    private final double own = ownCpu();
    private final double[] broker = cpu();
    private final double[] machine = machine();

    Window() throws IOException {}

    /** Ends it; returns the seconds of wall clock. */
    double close(Measurement measurement) throws IOException {
      double wall = (System.nanoTime() - startNanos) / 1e9;
      double[] brokerNow = cpu();
      double[] machineNow = machine();
      double user = brokerNow[0] - broker[0];
      double system = brokerNow[1] - broker[1];
      double client = ownCpu() - own;
      measurement.put("wall_s", wall);
      measurement.put("broker_cpu_s", user + system);
      measurement.put("broker_cpu_user_s", user);
      measurement.put("broker_cpu_sys_s", system);
      measurement.put("client_cpu_s", client);
      double others = machineNow[0] - machine[0] - user - system - client;
      measurement.put("other_cores", Math.max(0, others) / wall);
      measurement.put("steal_s", machineNow[1] - machine[1]);
      measurement.put(COMPILER_SHARE, increase(compilers, compilerThreads()) / (user + system));
      return wall;
    }
  }
}
