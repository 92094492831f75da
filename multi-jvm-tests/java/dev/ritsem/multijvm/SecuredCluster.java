package dev.ritsem.multijvm;

import dev.ritsem.base.config.SettingsLoader;
import dev.ritsem.node.RitsemNode;
import dev.ritsem.node.internal.NodeSettings;
import dev.ritsem.node.internal.RunningNode;
import dev.ritsem.testkit.FreePorts;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;

/**
 * Three nodes in this JVM with the files that {@code ritsem secure init} makes for three machines:
 * each has an address, a certificate and a directory {@code secure} of its own.
 */
public final class SecuredCluster implements Reachable {
  private static final List<String> HOSTS = List.of("127.0.0.1", "127.0.0.2", "127.0.0.3");
  private static final long LIMIT_S = 120;

  /** Node ids are unique in this JVM, as the names of their metrics are. */
  private static final AtomicInteger LAST_ID = new AtomicInteger();

  private final Path directory;
  private final Map<String, String> settings;
  private final int firstId = LAST_ID.getAndAdd(HOSTS.size()) + 1;
  private final List<Integer> ports = new ArrayList<>();
  private final List<RitsemNode> nodes = new ArrayList<>();

  private SecuredCluster(Path directory, Map<String, String> settings) {
    this.directory = directory;
    this.settings = settings;
  }

  /** Starts one with its files below the directory. */
  public static SecuredCluster start(Path directory, Map<String, String> settings)
      throws Exception {
    SecuredCluster cluster = new SecuredCluster(directory, settings);
    cluster.secure(Stream.concat(Stream.of("init"), HOSTS.stream()));
    HOSTS.forEach(host -> cluster.ports.addAll(List.of(FreePorts.next(), FreePorts.next())));
    List<CompletableFuture<RitsemNode>> starting = new ArrayList<>();
    for (int i = 0; i < HOSTS.size(); i++) {
      cluster.copyKeys(i);
      starting.add(cluster.startNode(i));
    }
    for (CompletableFuture<RitsemNode> node : starting) {
      cluster.nodes.add(node.get(LIMIT_S, TimeUnit.SECONDS));
    }
    return cluster;
  }

  private CompletableFuture<RitsemNode> startNode(int index) {
    Path keys = keysOf(index);
    SettingsLoader loader =
        new SettingsLoader(NodeSettings.catalogue())
            .file(keys.resolve("node.properties"))
            .assignment("ssl.keystore.location=" + keys.resolve("node.pem"))
            .assignment("ssl.truststore.location=" + keys.resolve("ca.pem"))
            .assignment("node.id=" + (firstId + index))
            .assignment("log.dirs=" + directory.resolve("data-" + HOSTS.get(index)))
            .assignment("listeners=SASL_SSL://" + address(index, 0))
            .assignment(
                "controller.quorum.voters="
                    + Stream.iterate(0, i -> i < HOSTS.size(), i -> i + 1)
                        .map(i -> (firstId + i) + "@" + address(i, 1))
                        .collect(Collectors.joining(",")));
    settings.forEach((name, value) -> loader.assignment(name + "=" + value));
    return RunningNode.start(loader.load().settings()).toCompletableFuture();
  }

  private String address(int index, int use) {
    return HOSTS.get(index) + ":" + ports.get(2 * index + use);
  }

  private Path keysOf(int index) {
    return directory.resolve(HOSTS.get(index)).resolve("secure");
  }

  /** Where the administrator has the files of all. */
  private Path secure() {
    return directory.resolve("secure");
  }

  private void secure(Stream<String> arguments) {
    ExternalProgram.command(
            "",
            Stream.of(
                    Stream.of(Checkout.root().resolve("scripts/ritsem").toString(), "secure"),
                    arguments,
                    Stream.of("--directory", secure().toString()))
                .flatMap(part -> part)
                .toArray(String[]::new))
        .mustSucceed();
  }

  /** What an administrator does with scp. */
  private void copyKeys(int index) throws IOException {
    Path from = secure().resolve("nodes").resolve(HOSTS.get(index));
    Path to = Files.createDirectories(keysOf(index));
    for (String name : List.of("node.properties", "ca.pem", "node.pem")) {
      Path copy = Files.copy(from.resolve(name), to.resolve(name + ".new"));
      Files.move(
          copy,
          to.resolve(name),
          StandardCopyOption.ATOMIC_MOVE,
          StandardCopyOption.REPLACE_EXISTING);
    }
  }

  /** Makes new certificates for all nodes; none of them has its own yet. */
  public void makeCertificates() {
    secure(Stream.of("renew"));
  }

  /** Gives a node its new certificate, and returns when it shows that to clients. */
  public void renew(int index) throws IOException, GeneralSecurityException {
    Certificate before = certificate(index);
    copyKeys(index);
    Deadline.in(Duration.ofSeconds(LIMIT_S))
        .await("a new certificate is in use", () -> !certificate(index).equals(before));
  }

  /** The certificate that a node shows to its clients. */
  private Certificate certificate(int index) throws IOException, GeneralSecurityException {
    try (SSLSocket socket =
        (SSLSocket)
            trust().getSocketFactory().createSocket(HOSTS.get(index), ports.get(2 * index))) {
      return socket.getSession().getPeerCertificates()[0];
    }
  }

  private SSLContext trust() throws IOException, GeneralSecurityException {
    KeyStore authorities = KeyStore.getInstance(KeyStore.getDefaultType());
    authorities.load(null, null);
    try (InputStream file = Files.newInputStream(secure().resolve("ca.pem"))) {
      authorities.setCertificateEntry(
          "authority", CertificateFactory.getInstance("X.509").generateCertificate(file));
    }
    TrustManagerFactory trusted =
        TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    trusted.init(authorities);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, trusted.getTrustManagers(), null);
    return context;
  }

  /** Stops a node and starts it again. */
  public void restart(int index) throws Exception {
    nodes.get(index).stop().toCompletableFuture().get(LIMIT_S, TimeUnit.SECONDS);
    nodes.set(index, startNode(index).get(LIMIT_S, TimeUnit.SECONDS));
  }

  @Override
  public String bootstrap() {
    return Stream.iterate(0, i -> i < HOSTS.size(), i -> i + 1)
        .map(i -> address(i, 0))
        .collect(Collectors.joining(","));
  }

  /** How the administrator logs in, as the lines of a properties file with that prefix. */
  public String login(String prefix) throws IOException {
    return Arrays.stream(Files.readString(secure().resolve("admin.properties")).split("\\R", -1))
        .filter(line -> !line.isBlank() && !line.startsWith("#"))
        .map(line -> prefix + line + "\n")
        .collect(Collectors.joining());
  }

  /** The same for another user. */
  public String login(String prefix, String user, String password) throws IOException {
    return login(prefix)
        .replaceAll("username=.*;", "username=\"%s\" password=\"%s\";".formatted(user, password));
  }

  /** As the administrator. */
  @Override
  public Map<String, Object> login() {
    Properties properties = new Properties();
    try {
      properties.load(new StringReader(login("")));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    Map<String, Object> login = new HashMap<>();
    properties.forEach((name, value) -> login.put(name.toString(), value));
    return login;
  }

  public void stop() throws Exception {
    for (RitsemNode node : nodes) {
      node.stop().toCompletableFuture().get(LIMIT_S, TimeUnit.SECONDS);
    }
  }
}
