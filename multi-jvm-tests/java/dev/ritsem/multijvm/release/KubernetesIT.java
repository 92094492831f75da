package dev.ritsem.multijvm.release;

import static dev.ritsem.multijvm.release.Programs.run;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.ritsem.multijvm.Checkout;
import dev.ritsem.multijvm.Deadline;
import dev.ritsem.multijvm.ExternalProgram;
import dev.ritsem.multijvm.RunningProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The life of a cluster on Kubernetes, as its guide describes it: the released chart and image,
 * with TLS, and under the load of a producer outside Kubernetes.
 */
@Tag("nightly")
@Tag("alone")
class KubernetesIT {
  private static final Duration LIMIT = Duration.ofMinutes(8);
  private static final String TIMEOUT = "--timeout=" + LIMIT.toSeconds() + "s";
  private static final int PODS_MAX = 5;
  private static final int FIRST_PORT = 30094;

  /** The same image under another tag, to which the cluster is upgraded. */
  private static final String NEXT = "next";

  @TempDir Path directory;
  private Path home;
  private Kubernetes kubernetes;

  @BeforeEach
  void start() throws IOException {
    home = Containers.buildImage(directory);
    kubernetes = Kubernetes.start();
  }

  @Test
  @Timeout(value = 45, unit = TimeUnit.MINUTES)
  void noAcknowledgedRecordIsLost() throws Exception {
    try (Kubernetes _ = kubernetes) {
      try {
        live();
      } catch (AssertionError e) {
        throw new AssertionError(e.getMessage() + "\n" + kubernetes.describe(), e);
      }
    }
  }

  private void live() throws Exception {
    install();
    ritsem("topics", "--create", "--topic=orders", "--partitions=12");
    try (ProduceCommandLoad load =
        new ProduceCommandLoad(
            command("produce", "--topic=orders", "--property=parse.key=true"),
            directory.resolve("producer.log"))) {
      for (Runnable step :
          List.<Runnable>of(
              this::deletePod, this::loseVolume, this::grow, this::shrink, this::upgrade)) {
        step.run();
        awaitHealth();
        load.assertRunning();
      }
      load.finish();
      load.assertComplete(readAll());
      restore();
      load.assertComplete(readAll());
    }
  }

  private void install() throws IOException {
    Path image = directory.resolve("image.tar");
    Containers.saveImage(image, List.of(Checkout.version(), NEXT));
    kubernetes.load(image);
    kubernetes.kubectl("create", "namespace", "data");
    createSecrets();
    kubernetes.kubectl(
        "apply",
        "--filename",
        write(
            "claim.yaml",
            """
            apiVersion: v1
            kind: PersistentVolumeClaim
            metadata: {name: backups}
            spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 100Gi}}}
            """));
    write(
        "values.yaml",
        """
        image: {repository: %s}
        tlsSecret: ritsem-keys
        # Five pods on three hosts, which share a few cores.
        allowSharedHosts: true
        requireZones: true
        resources: {requests: {cpu: 100m}}
        external: {type: NodePort, host: %s}
        backup: {to: /backup, claimName: backups, secret: backup-client}
        """
            .formatted(Containers.IMAGE, Kubernetes.HOST));
    helm("install", "--wait");

    awaitHealth();
    assertThat(IntStream.range(0, 3).mapToObj(this::rackOf))
        .containsExactlyInAnyOrder("zone-1", "zone-2", "zone-3");
    assertThat(kubernetes.kubectl("exec", "ritsem-0", "--", "grep", " / ", "/proc/mounts"))
        .contains(" ro,");
  }

  private void createSecrets() {
    List<String> hosts =
        IntStream.range(0, PODS_MAX)
            .mapToObj("ritsem-%d.ritsem-nodes.data.svc"::formatted)
            .toList();
    Path keys = directory.resolve("secure");
    run(home.resolve("bin/ritsem"), "secure", "init", "--directory", keys, hosts, Kubernetes.HOST);
    List<String> files =
        new ArrayList<>(List.of("ca.pem=%s/ca.pem", "node.properties=%s/node.properties"));
    for (int pod = 0; pod < PODS_MAX; pod++) {
      files.add("ritsem-" + pod + ".pem=%s/nodes/" + hosts.get(pod) + "/node.pem");
      files.add("ritsem-" + pod + ".external.pem=%s/nodes/" + Kubernetes.HOST + "/node.pem");
    }
    kubernetes.kubectl(
        "create",
        "secret",
        "generic",
        "ritsem-keys",
        files.stream().map(file -> "--from-file=" + file.formatted(keys)).toList());
    kubernetes.kubectl(
        "create",
        "secret",
        "generic",
        "backup-client",
        "--from-file=client.properties=" + keys.resolve("admin.properties"));
  }

  private String rackOf(int pod) {
    return kubernetes.kubectl(
        "exec",
        "ritsem-" + pod,
        "--",
        "sh",
        "-c",
        "grep -z ^KAFKA_BROKER_RACK= /proc/1/environ | tr -d '\\0' | cut -d= -f2");
  }

  /** The first node also founded the cluster. It returns with another IP address. */
  private void deletePod() {
    String address = kubernetes.get("pod/ritsem-0", ".status.podIP");
    kubernetes.kubectl("delete", "pod", "ritsem-0", "--now");
    awaitPods(3);
    assertThat(kubernetes.get("pod/ritsem-0", ".status.podIP")).isNotEqualTo(address);
  }

  private void loseVolume() {
    String volume = kubernetes.get("pvc/data-ritsem-1", ".spec.volumeName");
    kubernetes.kubectl("delete", "pvc", "data-ritsem-1", "--wait=false");
    kubernetes.kubectl("delete", "pod", "ritsem-1", "--now");
    awaitPods(3);
    assertThat(kubernetes.get("pvc/data-ritsem-1", ".spec.volumeName")).isNotEqualTo(volume);
  }

  private void grow() {
    helm("upgrade", "--set=replicas=5");
    awaitPods(5);
    ritsem("move", "orders:0", "--to=4,5,1");
    await(
        "the new nodes have replicas",
        () -> ritsem("topics", "--describe", "--topic=orders").contains("Replicas: 4,5,1\t"));
  }

  private void shrink() {
    for (int node = PODS_MAX; node > 3; node--) {
      RunningProgram leave =
          ExternalProgram.start(command("leave", Integer.toString(node)).toArray(String[]::new));
      try {
        await("the node is empty", () -> leave.said().contains("is empty"));
        helm("upgrade", "--set=replicas=" + (node - 1));
        assertThat(leave.awaitEnd(LIMIT)).as("%s", leave.said()).isZero();
      } finally {
        leave.kill();
      }
      kubernetes.kubectl("delete", "pvc", "data-ritsem-" + (node - 1));
    }
  }

  /** While one node stands still, the update must not take a second one away. */
  private void upgrade() {
    String first = kubernetes.processOf("ritsem-0");
    run("kill", "-STOP", first);
    await(
        "the node is missed",
        () -> Programs.attempt(command("can-restart", "3")).out().startsWith("no"));
    helm("upgrade", "--set=image.tag=" + NEXT);
    await(
        "the update waits",
        () -> kubernetes.kubectl("logs", "ritsem-2").contains("without this node? no: "));
    assertThat(kubernetes.get("pod/ritsem-2", ".spec.containers[0].image")).doesNotEndWith(NEXT);
    Programs.attempt("kill", "-CONT", first);

    awaitPods(3);
    for (int pod = 0; pod < 3; pod++) {
      assertThat(kubernetes.get("pod/ritsem-" + pod, ".spec.containers[0].image")).endsWith(NEXT);
    }
  }

  /** All volumes of the nodes are lost. */
  private void restore() {
    String since = "--since-time=" + Instant.now();
    await(
        "a restore point has all records",
        () ->
            kubernetes
                    .kubectl("logs", "deployment/ritsem-backup", since)
                    .lines()
                    .filter(line -> line.contains("complete restore point"))
                    .count()
                > 1);
    kubernetes.helm("uninstall", "ritsem");
    kubernetes.kubectl("delete", "pvc", "--selector=app.kubernetes.io/name=ritsem", TIMEOUT);

    helm("install", "--set=backup.restore=true", "--wait", "--wait-for-jobs");
    awaitHealth();
  }

  private void helm(String command, String... options) {
    kubernetes.helm(
        command,
        "ritsem",
        home.resolve("conf/helm/ritsem"),
        "--values=" + directory.resolve("values.yaml"),
        TIMEOUT,
        List.of(options));
  }

  private void awaitPods(int count) {
    await(
        "all pods are ready and current",
        () -> {
          JsonNode set =
              new ObjectMapper()
                  .readTree(kubernetes.kubectl("get", "statefulset/ritsem", "--output=json"));
          return set.at("/status/observedGeneration").equals(set.at("/metadata/generation"))
              && set.at("/status/updatedReplicas").asInt() == count
              && set.at("/status/readyReplicas").asInt() == count;
        });
    kubernetes.kubectl(
        "wait",
        "pods",
        "--selector=app.kubernetes.io/name=ritsem",
        "--for=condition=Ready",
        TIMEOUT);
  }

  private void awaitHealth() {
    run("timeout", LIMIT.toSeconds(), command("health", "--watch", "--exit-when-healthy"));
  }

  private static void await(String what, Callable<Boolean> condition) {
    Deadline.in(LIMIT).await(what, condition);
  }

  private String readAll() {
    return ritsem("consume", "--topic=orders", "--from-beginning", "--until-end");
  }

  private String ritsem(String... arguments) {
    return run(command(arguments));
  }

  /** A command line for the administrator, outside Kubernetes. */
  private List<String> command(String... arguments) {
    String servers =
        IntStream.range(0, 3)
            .mapToObj(pod -> Kubernetes.HOST + ":" + (FIRST_PORT + pod))
            .collect(Collectors.joining(","));
    return Stream.of(
            kubernetes.outside(),
            List.of(home.resolve("bin/ritsem").toString()),
            List.of(arguments),
            List.of(
                "--bootstrap-server=" + servers,
                "--command-config=" + directory.resolve("secure/admin.properties")))
        .flatMap(List::stream)
        .toList();
  }

  private Path write(String name, String text) throws IOException {
    return Files.writeString(directory.resolve(name), text);
  }
}
