package dev.ritsem.multijvm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.ritsem.broker.security.TestCertificate;
import dev.ritsem.testkit.FreePorts;
import dev.ritsem.testkit.internal.ProxyDirection;
import dev.ritsem.testkit.internal.TcpProxy;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Three nodes form a cluster, replicate, and survive the restart of their leader, wherever they
 * run.
 */
@Tag("nightly")
@Timeout(300)
class EnvironmentsIT {
  private static final List<Integer> IDS = List.of(1, 2, 3);
  private static final TopicPartition RIDES = new TopicPartition("rides", 0);
  private static final Duration LIMIT = Duration.ofMinutes(1);
  private static final int UNPRIVILEGED = 65_534;

  private enum Use {
    CLIENTS,
    BROKERS,
    NODES
  }

  private final Map<Map.Entry<Integer, Use>, Integer> ports = new ConcurrentHashMap<>();
  private final Map<Integer, RunningProgram> running = new HashMap<>();
  private final List<String> settings = new ArrayList<>();
  private final List<TcpProxy> proxies = new ArrayList<>();
  private final List<Path> cgroups = new ArrayList<>();

  @TempDir Path directory;

  private IntFunction<List<String>> prefix = id -> List.of();
  private IntFunction<List<String>> ownSettings = id -> List.of();
  private String jvmOptions = "";
  private String clientHost = "127.0.0.1";
  private IntFunction<String> host = id -> "127.0.0.1";
  private String protocol = "PLAINTEXT";

  @AfterEach
  void stop() {
    running.values().forEach(RunningProgram::kill);
    proxies.forEach(TcpProxy::close);
    for (Path cgroup : cgroups) {
      Deadline.in(LIMIT).await(cgroup + " is removed", () -> cgroup.toFile().delete());
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "-Duser.language=ar -Duser.country=EG -Duser.timezone=Asia/Kathmandu",
        "-Duser.language=tr -Duser.country=TR -Duser.timezone=Pacific/Kiritimati -Dfile.encoding=ISO-8859-9"
      })
  void localesAndTimeZones(String options) {
    jvmOptions = options;
    form();
    restartLeader();
  }

  @Test
  void onlyIpv6() throws IOException {
    assumeTrue(
        NetworkInterface.getByInetAddress(InetAddress.ofLiteral("::1")) != null, "needs IPv6");
    clientHost = "[::1]";
    host = id -> "[::1]";
    form();
    restartLeader();
  }

  @Test
  void namesWithUnderscoresWhoseAddressesChange() throws IOException {
    Path hosts = directory.resolve("hosts");
    String others = "127.0.0.1 localhost stack_node2 stack_node3\n";
    replace(hosts, others + "127.0.0.1 stack_node1\n");
    jvmOptions = "-Djdk.net.hosts.file=" + hosts;
    host = id -> "stack_node" + id;
    form();

    replace(hosts, others + "127.0.0.2 stack_node1\n");
    restartLeader();
  }

  /** Each node binds a private host and private ports. Only the advertised ones are forwarded. */
  @Test
  void addressTranslation() {
    Map<Integer, List<String>> translated = new HashMap<>();
    for (int id : IDS) {
      translated.put(
          id,
          List.of(
              "listeners=CLIENTS://%s,BROKERS://%s"
                  .formatted(forward(id, Use.CLIENTS), forward(id, Use.BROKERS)),
              "advertised.listeners=CLIENTS://127.0.0.1:%s,BROKERS://127.0.0.1:%s"
                  .formatted(port(id, Use.CLIENTS), port(id, Use.BROKERS)),
              "ritsem.cluster.bind.address=" + forward(id, Use.NODES)));
    }
    ownSettings = id -> Clients.at(id, translated);
    form();
    restartLeader();
  }

  /** Forwards an advertised port to a private address, and returns that address. */
  private String forward(int id, Use use) {
    InetSocketAddress behind = new InetSocketAddress("127.0.1." + id, FreePorts.next());
    TcpProxy.Directions open = new TcpProxy.Directions(new ProxyDirection(), new ProxyDirection());
    proxies.add(new TcpProxy(port(id, use), behind, accepted -> Optional.of(open)));
    return behind.getHostString() + ":" + behind.getPort();
  }

  /** The kernel suspends a node for the rest of each 100 ms in which it has used 50 ms. */
  @Test
  void aQuotaOfHalfACpu() throws IOException {
    Path parent = ownCpuCgroup();
    assumeTrue(
        Files.isWritable(parent.resolve("cpu.cfs_quota_us")), "needs a writable cgroup v1 for CPU");
    for (int id : IDS) {
      Path cgroup = Files.createTempDirectory(parent, "ritsem-node" + id + "-");
      cgroups.add(cgroup);
      Files.writeString(cgroup.resolve("cpu.cfs_quota_us"), "50000");
    }
    prefix =
        id ->
            List.of(
                "sh",
                "-c",
                "echo $$ > \"$0\" && exec \"$@\"",
                cgroups.get(id - 1).resolve("cgroup.procs").toString());
    form();
    restartLeader();

    for (Path cgroup : cgroups) {
      assertThat(Files.readString(cgroup.resolve("cpu.stat")))
          .containsPattern("nr_throttled [1-9]");
    }
  }

  private static Path ownCpuCgroup() throws IOException {
    Path own = Path.of("/proc/self/cgroup");
    assumeTrue(Files.exists(own), "needs Linux");
    return Path.of(
        "/sys/fs/cgroup/cpu",
        Files.readAllLines(own).stream()
            .map(line -> line.split(":", 3))
            .filter(fields -> List.of(fields[1].split(",", -1)).contains("cpu"))
            .map(fields -> fields[2])
            .findFirst()
            .orElse(""));
  }

  @Test
  void anUnprivilegedUserInASmallContainer() throws IOException {
    assumeTrue(System.getProperty("user.name").equals("root"), "needs root to change the user");
    Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
    for (int id : IDS) {
      Files.setAttribute(Files.createDirectory(data(id)), "unix:uid", UNPRIVILEGED);
      Files.setPosixFilePermissions(
          Files.createDirectory(data(id).resolve("lost+found")),
          PosixFilePermissions.fromString("rwx------"));
    }
    prefix =
        id ->
            List.of(
                "prlimit",
                "--nofile=1024",
                "setpriv",
                "--reuid=" + UNPRIVILEGED,
                "--regid=" + UNPRIVILEGED,
                "--clear-groups");
    jvmOptions = "-XX:ActiveProcessorCount=1 -XX:MaxRAM=400m";
    form();
    restartLeader();
  }

  /**
   * Each certificate is its own authority. The new one lacks the client usage, as public ones do.
   */
  @Test
  void aNewAuthorityWithServerOnlyCertificates() throws Exception {
    TestCertificate old = TestCertificate.make(directory, "CN=node", "ip:127.0.0.1");
    TestCertificate next =
        TestCertificate.make(directory, "CN=node", "ip:127.0.0.1", "EC", "-ext", "eku=serverAuth");
    Path keys = replace(directory.resolve("keys.pem"), old.keyText() + old.certificateText());
    Path trusted = replace(directory.resolve("trusted.pem"), old.certificateText());
    protocol = "SSL";
    settings.addAll(
        List.of(
            "ssl.keystore.type=PEM",
            "ssl.keystore.location=" + keys,
            "ssl.truststore.type=PEM",
            "ssl.truststore.location=" + trusted));
    form();

    reload(trusted, old.certificateText() + next.certificateText());
    reload(keys, next.keyText() + next.certificateText());
    reload(trusted, next.certificateText());

    restartLeader();
  }

  /** A node has four sets of keys: to accept and to dial, for brokers and for remoting. */
  private void reload(Path file, String text) throws IOException {
    long expected = reloads() + 4L * IDS.size();
    replace(file, text);
    Deadline.in(LIMIT)
        .await("all nodes have reloaded " + file, () -> reloads() >= expected, this::logs);
  }

  private long reloads() {
    return logs().lines().filter(line -> line.contains("reloaded its TLS keys")).count();
  }

  private static Path replace(Path file, String text) throws IOException {
    return Files.move(
        Files.writeString(file.resolveSibling("new"), text), file, StandardCopyOption.ATOMIC_MOVE);
  }

  private void form() {
    IDS.forEach(this::start);
    Deadline.in(LIMIT)
        .await(
            "the cluster forms",
            () -> running.values().stream().allMatch(node -> node.said().contains("Started node")),
            this::logs);
    Clients.createTopic(
        this::bootstrap,
        new NewTopic(RIDES.topic(), Map.of(0, IDS)).configs(Map.of("min.insync.replicas", "2")));
    produce();
  }

  private void restartLeader() {
    Clients.at(1, running).kill();
    produce();
    start(1);
    Clients.awaitAllInSync(this::bootstrap, RIDES.topic(), IDS.size());
    assertThat(Clients.readAll(this::bootstrap, RIDES)).hasSize(2);
    assertThat(logs()).doesNotContain(" ERROR ");
  }

  private void produce() {
    try (KafkaProducer<byte[], byte[]> producer = Clients.producer(this::bootstrap, Map.of())) {
      Clients.answer(producer.send(new ProducerRecord<>(RIDES.topic(), new byte[1])));
    }
  }

  private void start(int id) {
    List<String> command = new ArrayList<>(prefix.apply(id));
    command.addAll(
        List.of(
            "env",
            "RITSEM_HEAP_OPTS=-Xmx256m",
            "RITSEM_OPTS=-XX:TieredStopAtLevel=1 " + jvmOptions,
            Checkout.root().resolve("scripts/ritsem").toString(),
            "start"));
    Stream.of(
            settings,
            List.of(
                "node.id=" + id,
                "log.dirs=" + data(id),
                "listeners=CLIENTS://%s:%s,BROKERS://%s:%s"
                    .formatted(
                        clientHost, port(id, Use.CLIENTS), host.apply(id), port(id, Use.BROKERS)),
                "listener.security.protocol.map=CLIENTS:PLAINTEXT,BROKERS:" + protocol,
                "inter.broker.listener.name=BROKERS",
                "ritsem.http.address=",
                "controller.quorum.voters="
                    + each(
                        voter -> voter + "@" + host.apply(voter) + ":" + port(voter, Use.NODES))),
            ownSettings.apply(id))
        .flatMap(List::stream)
        .forEach(setting -> command.addAll(List.of("--set", setting)));
    running.put(id, ExternalProgram.start(command.toArray(String[]::new)));
  }

  private Path data(int id) {
    return directory.resolve("my data #" + id + " (100%)");
  }

  private int port(int id, Use use) {
    return ports.computeIfAbsent(Map.entry(id, use), _ -> FreePorts.next());
  }

  private String bootstrap() {
    return each(id -> clientHost + ":" + port(id, Use.CLIENTS));
  }

  private static String each(IntFunction<String> ofNode) {
    return IDS.stream().map(ofNode::apply).collect(Collectors.joining(","));
  }

  private String logs() {
    return running.values().stream().map(RunningProgram::said).collect(Collectors.joining("\n"));
  }
}
