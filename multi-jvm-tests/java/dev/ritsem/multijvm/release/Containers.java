package dev.ritsem.multijvm.release;

import static dev.ritsem.multijvm.release.Programs.attempt;
import static dev.ritsem.multijvm.release.Programs.run;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.ritsem.multijvm.Checkout;
import dev.ritsem.multijvm.Verdict;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Containers of the image, run by Podman and runc. Images are stored in {@code target/podman}, and
 * the network consists of private namespaces, so the machine's images and firewall are not touched.
 */
final class Containers implements AfterEachCallback {
  static final String IMAGE = "localhost/ritsem";
  private static final Path STORE = Checkout.root().resolve("target/podman");

  /** Podman limits this path to 50 characters. */
  private static final String STATE = "/run/ritsem-test-" + Integer.toHexString(STORE.hashCode());

  private static final List<String> PODMAN =
      List.of(
          "podman",
          "--root=" + STORE,
          "--runroot=" + STATE,
          "--tmpdir=" + STATE + "/tmp",
          "--storage-driver=overlay",
          "--storage-opt=overlay.skip_mount_home=true",
          "--runtime=runc",
          "--cgroup-manager=cgroupfs",
          "--events-backend=none");

  /** The containers stay within the resource limits of the test. */
  private static final List<String> LIMITS =
      List.of(
          "--cgroups=no-conmon",
          "--cgroup-parent=.",
          "--ulimit=nofile=4096:4096",
          "--ulimit=nproc=4096:4096");

  private final List<String> namespaces = new ArrayList<>();
  private List<String> hosts = List.of();

  /** Builds the image from this build's archive with Java, and returns the unpacked archive. */
  static Path buildImage(Path directory) throws IOException {
    assumeTrue(run("id", "-u").equals("0"), "containers require root");
    Programs.assumeInstalled("podman", "runc", "ip", "curl");
    String name = "ritsem-" + Checkout.version();
    Path archive = Checkout.root().resolve("target/" + name + "-with-java.tar.gz");
    assumeTrue(Files.exists(archive), "run mvn package -Pquick");
    run("tar", "xzf", archive, "-C", directory);
    Path home = directory.resolve(name);
    run(
        PODMAN,
        "build",
        "--isolation=chroot",
        "--from=" + baseImage(directory),
        "-f",
        home.resolve("conf/docker/Dockerfile"),
        "-t",
        IMAGE,
        home);
    run(PODMAN, "image", "prune", "--force");
    return home;
  }

  /** Writes the image to a file, under these tags. */
  static void saveImage(Path file, List<String> tags) {
    List<String> names = tags.stream().map(tag -> IMAGE + ":" + tag).toList();
    run(PODMAN, "tag", IMAGE, names);
    run(PODMAN, "save", "--output", file, names);
    run(PODMAN, "untag", IMAGE, names);
  }

  /** The image of {@code -Dritsem.image.base}, or a minimal Debian 12, which needs no registry. */
  private static String baseImage(Path directory) {
    String chosen = System.getProperty("ritsem.image.base");
    if (chosen != null) {
      return chosen;
    }
    String base = "localhost/debian-minbase:12";
    if (attempt(PODMAN, "image", "exists", base).exitCode() != 0) {
      Programs.assumeInstalled("mmdebstrap");
      Path files = directory.resolve("base.tar");
      run("mmdebstrap", "--variant=minbase", "bookworm", files);
      run(PODMAN, "import", files, base);
    }
    return base;
  }

  /** Creates a network in which each of these host names has its own address. */
  void connect(List<String> hostNames) {
    hosts = List.copyOf(hostNames);
    String hub = addNamespace("switch");
    run("ip", "-n", hub, "link", "add", "br0", "up", "type", "bridge");
    for (String host : hosts) {
      String own = addNamespace(host);
      String port = "port" + hosts.indexOf(host);
      run("ip", "-n", hub, "link", "add", port, "type", "veth", "peer", "eth0", "netns", own);
      run("ip", "-n", hub, "link", "set", port, "master", "br0", "up");
      run("ip", "-n", own, "address", "add", address(host) + "/24", "dev", "eth0");
      run("ip", "-n", own, "link", "set", "eth0", "up");
      run("ip", "-n", own, "link", "set", "lo", "up");
    }
  }

  String address(String host) {
    return "192.0.2." + (hosts.indexOf(host) + 1);
  }

  /** Starts a container without capabilities. With an empty command, the image's command runs. */
  void start(String host, List<String> options, List<String> command) {
    run(
        PODMAN,
        "run",
        "--detach",
        "--replace",
        "--name=" + host,
        "--hostname=" + host,
        "--network=ns:/run/netns/" + namespace(host),
        hosts.stream().map(name -> "--add-host=" + name + ":" + address(name)).toList(),
        "--log-driver=k8s-file",
        "--cap-drop=all",
        "--security-opt=no-new-privileges",
        LIMITS,
        options,
        IMAGE,
        command);
  }

  /** Runs a shell command in a container, and returns its output. */
  String exec(String host, String script) {
    return run(PODMAN, "exec", host, "sh", "-ec", script);
  }

  /** Whether a GET succeeds. Like Kubernetes' probes, it does not verify certificates. */
  boolean responds(String host, String url) {
    return attempt(
                "ip",
                "netns",
                "exec",
                namespace(host),
                "curl",
                "-fsk",
                "--noproxy",
                "*",
                "-m5",
                "--retry",
                "1",
                "--retry-connrefused",
                url)
            .exitCode()
        == 0;
  }

  /** Sends SIGTERM, and SIGKILL after two minutes. Returns the exit code. */
  int stop(String host) {
    run(PODMAN, "stop", "--time=120", host);
    return Integer.parseInt(run(PODMAN, "inspect", "--format={{.State.ExitCode}}", host));
  }

  String log(String host) {
    Verdict log = attempt(PODMAN, "logs", host).mustSucceed();
    return log.out() + log.err();
  }

  @Override
  public void afterEach(ExtensionContext context) {
    try {
      run(PODMAN, "rm", "--all", "--force", "--time=0");
      run(PODMAN, "volume", "rm", "--all");
    } finally {
      namespaces.forEach(namespace -> run("ip", "netns", "delete", namespace));
    }
  }

  private String addNamespace(String host) {
    String name = namespace(host);
    run("ip", "netns", "add", name);
    namespaces.add(name);
    return name;
  }

  private static String namespace(String host) {
    return "ritsem-" + ProcessHandle.current().pid() + "-" + host;
  }
}
