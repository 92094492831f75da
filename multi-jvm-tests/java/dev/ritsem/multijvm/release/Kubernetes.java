package dev.ritsem.multijvm.release;

import static dev.ritsem.multijvm.release.Programs.attempt;
import static dev.ritsem.multijvm.release.Programs.run;

import dev.ritsem.multijvm.Checkout;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The cluster of {@code scripts/kubernetes}, with a namespace {@code data}. */
final class Kubernetes implements AutoCloseable {
  /** An address of a host, for clients outside the cluster. */
  static final String HOST = "192.0.2.1";

  private static final Path SCRIPT = Checkout.root().resolve("scripts/kubernetes");
  private static final String NAMESPACE = "--namespace=data";

  private Kubernetes() {}

  static Kubernetes start() {
    Programs.assumeInstalled(
        "kube-apiserver", "kubelet", "kubectl", "etcd", "coredns", "containerd", "busybox", "helm");
    // A test that was killed has left its cluster.
    run(SCRIPT, "down");
    run(SCRIPT, "up");
    return new Kubernetes();
  }

  void load(Path image) {
    run(SCRIPT, "load", image);
  }

  /** The start of a command line that runs a program in the cluster's network. */
  List<String> outside() {
    return List.of(SCRIPT.toString(), "run");
  }

  String kubectl(Object... arguments) {
    return run(outside(), "kubectl", NAMESPACE, List.of(arguments));
  }

  void helm(Object... arguments) {
    run(outside(), "helm", NAMESPACE, List.of(arguments));
  }

  /** One field of a resource. */
  String get(String resource, String path) {
    return kubectl("get", resource, "--output=jsonpath={" + path + "}");
  }

  /** The ID, on this machine, of the JVM in a pod. */
  String processOf(String pod) {
    String namespace =
        kubectl("exec", pod, "--", "readlink", "/proc/1/ns/pid").replaceAll("\\D", "");
    return run("ps", "-eo", "pidns=,pid=,comm=")
        .lines()
        .map(line -> line.strip().split(" +", -1))
        .filter(columns -> columns[0].equals(namespace) && columns[2].equals("java"))
        .map(columns -> columns[1])
        .findFirst()
        .orElseThrow();
  }

  /** The pods, the events and the ends of the logs, to explain a failure. */
  String describe() {
    return Stream.of(
            "get pods --output=wide",
            "events",
            "logs --selector=app.kubernetes.io/instance --prefix --tail=40 --ignore-errors")
        .map(command ->
            attempt(outside(), "kubectl", NAMESPACE, List.of(command.split(" ", -1))).out())
        .collect(Collectors.joining("\n"));
  }

  @Override
  public void close() {
    run(SCRIPT, "down");
  }
}
