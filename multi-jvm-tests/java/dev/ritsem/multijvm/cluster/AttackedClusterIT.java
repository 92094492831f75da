package dev.ritsem.multijvm.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.multijvm.Clients;
import dev.ritsem.multijvm.NodeOptions;
import dev.ritsem.multijvm.Reachable;
import dev.ritsem.multijvm.RealCluster;
import dev.ritsem.multijvm.RealNode;
import dev.ritsem.multijvm.Seed;
import dev.ritsem.multijvm.Stopwatch;
import dev.ritsem.multijvm.cluster.Attack.Victim;
import dev.ritsem.testkit.FreePorts;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * A secured cluster under load while unauthenticated clients and a user without permissions attack
 * it, in an order chosen by a seed: does every node stay, and every acknowledged record, and is an
 * honest user served as before?
 *
 * <p>{@code -Dritsem.attack.seconds=N} makes it shorter than an hour.
 */
@Tag("nightly")
@Timeout(7_200)
class AttackedClusterIT {
  private static final Duration LENGTH =
      Duration.ofSeconds(Integer.getInteger("ritsem.attack.seconds", 3_600));

  private static final List<Attack> ATTACKS = List.of(Attack.values());
  private static final Duration CALM = Duration.ofSeconds(20);
  private static final Duration ROUND = Duration.ofSeconds(10);
  private static final int HELD_MAX = 1_500;
  private static final int ATTACKERS = 8;

  /**
   * Between two connections of an attacker, at most. His own work takes processor time that the
   * nodes of this machine need, and an unauthenticated client elsewhere could not take it.
   */
  private static final Duration PAUSE = Duration.ofMillis(250);

  private static final int AUDITED_PER_SECOND = 100;

  /** What the 99th percentile may differ by for reasons of this machine. */
  private static final Duration NOISE = Duration.ofMillis(500);

  private static final String HONEST = "honest";
  private static final String HONEST_PASSWORD = "the password of honest";
  private static final String LATENCIES = "latencies";

  private final List<Integer> clients =
      List.of(FreePorts.next(), FreePorts.next(), FreePorts.next());
  private final List<Integer> http = List.of(FreePorts.next(), FreePorts.next(), FreePorts.next());

  @RegisterExtension
  final RealCluster cluster =
      RealCluster.of(3).withTls().with(1, options(0)).with(2, options(1)).with(3, options(2));

  private NodeOptions options(int index) {
    return NodeOptions.defaults()
        .with("listeners", "CLIENTS://127.0.0.1:" + clients.get(index))
        .with("listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,SSL:SSL,CLIENTS:SASL_SSL")
        .with("listener.name.clients.sasl.enabled.mechanisms", "PLAIN")
        .with(
            "listener.name.clients.plain.sasl.jaas.config",
            "org.apache.kafka.common.security.plain.PlainLoginModule required user_%s=\"%s\" user_%s=\"%s\";"
                .formatted(HONEST, HONEST_PASSWORD, Attack.USER, Attack.PASSWORD))
        .with("authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer")
        // Only this test uses the PLAINTEXT listener.
        .with("super.users", "User:ANONYMOUS;User:CN=node")
        .with("ritsem.http.address", "127.0.0.1:" + http.get(index));
  }

  /** The cluster as a user sees it. */
  private record Secured(String bootstrap, Map<String, Object> login) implements Reachable {}

  @Test
  void honestUsersNoticeLittle(@TempDir Path directory) throws Exception {
    long seed = Seed.chosen();
    System.out.println("AttackedClusterIT: " + LENGTH + ", " + Seed.replay(getClass(), seed));
    Random random = new Random(seed);
    cluster.start(directory);
    List<Long> pids = cluster.nodes().stream().map(RealNode::pid).toList();
    AuditedTopic.create(cluster, LATENCIES, 3);
    AuditedTopic.create(cluster, Attack.OPEN_TOPIC, 1);
    allowUsers();
    Path trusted = directory.resolve("trusted.pem");
    SSLContext tls = trusting(trusted);
    try (AuditedTopic topic = AuditedTopic.start(cluster, "attacked", AUDITED_PER_SECOND);
        HonestProducer honest = new HonestProducer(honest(trusted), LATENCIES)) {
      Stopwatch.start().holdUntil(CALM);
      honest.takeP99();
      Stopwatch.start().holdUntil(CALM);
      Duration calm = honest.takeP99();
      List<Victim> victims = cluster.nodes().stream().map(node -> victim(node, tls)).toList();
      Duration worst = attack(victims, honest, random);
      System.out.printf(
          "AttackedClusterIT: 99 %% of an honest user's records took %d ms at most, %d ms during"
              + " the attacks%n",
          calm.toMillis(), worst.toMillis());

      assertThat(cluster.nodes().stream().map(RealNode::pid)).isEqualTo(pids);
      assertThat(honest.failure()).isNull();
      AuditedTopic.awaitAllInSync(cluster, topic.name());
      topic.awaitFlow();
      topic.audit();
      assertThat(worst).isLessThan(calm.multipliedBy(2).plus(NOISE));
    }
  }

  /** Returns the 99th percentile of the whole time. */
  private Duration attack(List<Victim> victims, HonestProducer honest, Random random) {
    Stopwatch since = Stopwatch.start();
    while (since.elapsed().compareTo(LENGTH) < 0) {
      Attack attack = ATTACKS.get(random.nextInt(ATTACKS.size()));
      Victim victim = victims.get(random.nextInt(victims.size()));
      List<Attacker> attackers =
          Stream.generate(() -> new Attacker(attack, victim, new Random(random.nextLong())))
              .limit(ATTACKERS)
              .toList();
      attackers.forEach(Thread::start);
      attackers.forEach(AttackedClusterIT::join);
      int steps = attackers.stream().mapToInt(one -> one.steps).sum();
      int failed = attackers.stream().mapToInt(one -> one.failed).sum();
      System.out.printf(
          "AttackedClusterIT: %s %s on %s: %d connections, %d of them closed; honest p99 %s;"
              + " MB of the nodes %s%n",
          since.elapsed(),
          attack,
          victim.clients(),
          steps,
          failed,
          honest.p99(),
          cluster.nodes().stream().map(node -> node.residentBytes() >> 20).toList());
      assertThat(cluster.nodes()).as("nodes after " + attack).allMatch(RealNode::isRunning);
      assertThat(attackers)
          .as(attack + " gave no permissions")
          .allMatch(one -> one.success == null);
    }
    victims.forEach(victim -> victim.held().forEach(AttackedClusterIT::close));
    return honest.takeP99();
  }

  /** Makes one connection after the other for the length of a round. */
  private static final class Attacker extends Thread {
    private final Attack attack;
    private final Victim victim;
    private final Random random;
    private int steps;
    private int failed;
    private @Nullable AssertionError success;

    Attacker(Attack attack, Victim victim, Random random) {
      super("attacker");
      this.attack = attack;
      this.victim = victim;
      this.random = random;
    }

    @Override
    public void run() {
      Stopwatch round = Stopwatch.start();
      while (success == null && round.elapsed().compareTo(ROUND) < 0) {
        steps++;
        try {
          attack.step(victim, random);
        } catch (IOException e) {
          // A node that defends itself closes connections.
          failed++;
        } catch (AssertionError e) {
          success = e;
        }
        Socket oldest = victim.held().size() > HELD_MAX ? victim.held().pollFirst() : null;
        if (oldest != null) {
          close(oldest);
        }
        LockSupport.parkNanos(random.nextLong(PAUSE.toNanos()));
      }
    }
  }

  private static void join(Thread thread) {
    try {
      thread.join();
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  private static void close(Socket socket) {
    try {
      socket.close();
    } catch (IOException e) {
      // The node was faster.
    }
  }

  private Victim victim(RealNode node, SSLContext tls) {
    InetSocketAddress users = loopback(clients.get(node.nodeId() - 1));
    InetSocketAddress console = loopback(http.get(node.nodeId() - 1));
    return new Victim(
        users,
        console,
        List.of(users, console, cluster.remotingOf(node)),
        tls,
        new ConcurrentLinkedDeque<>());
  }

  private static InetSocketAddress loopback(int port) {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
  }

  private Reachable honest(Path trusted) {
    return new Secured(
        clients.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(",")),
        Map.of(
            "security.protocol",
            "SASL_SSL",
            "ssl.truststore.type",
            "PEM",
            "ssl.truststore.location",
            trusted.toString(),
            "sasl.mechanism",
            "PLAIN",
            "sasl.jaas.config",
            "org.apache.kafka.common.security.plain.PlainLoginModule required username=\"%s\" password=\"%s\";"
                .formatted(HONEST, HONEST_PASSWORD)));
  }

  /** Each user may write to one topic, and the nodes want metrics of clients. */
  private void allowUsers() {
    try (Admin admin = Clients.admin(cluster)) {
      Clients.answer(
          admin
              .createAcls(
                  List.of(mayWrite(HONEST, LATENCIES), mayWrite(Attack.USER, Attack.OPEN_TOPIC)))
              .all());
      Clients.answer(
          admin
              .incrementalAlterConfigs(
                  Map.of(
                      new ConfigResource(ConfigResource.Type.CLIENT_METRICS, "all"),
                      List.of(
                          new AlterConfigOp(
                              new ConfigEntry("metrics", "*"), AlterConfigOp.OpType.SET))))
              .all());
    }
  }

  private static AclBinding mayWrite(String user, String topic) {
    return new AclBinding(
        new ResourcePattern(ResourceType.TOPIC, topic, PatternType.LITERAL),
        new AccessControlEntry("User:" + user, "*", AclOperation.WRITE, AclPermissionType.ALLOW));
  }

  private static SSLContext trusting(Path certificate)
      throws IOException, GeneralSecurityException {
    KeyStore authorities = KeyStore.getInstance(KeyStore.getDefaultType());
    authorities.load(null, null);
    try (InputStream file = Files.newInputStream(certificate)) {
      authorities.setCertificateEntry(
          "nodes", CertificateFactory.getInstance("X.509").generateCertificate(file));
    }
    TrustManagerFactory trusted =
        TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    trusted.init(authorities);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, trusted.getTrustManagers(), null);
    return context;
  }
}
