package dev.ritsem.multijvm;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * A network namespace for each node, joined by a bridge that the test can reach too. The kernel
 * drops the packets of a cut, so connecting times out and TCP backs off, unlike behind a proxy.
 *
 * <p>Each namespace belongs to a process and ends with it, as do its links and firewall rules. So
 * nothing remains even if the test is killed.
 */
public final class NetworkNamespaces implements AutoCloseable {
  private static final int HOST_OF_THE_TEST = 254;

  /** The bridge's, then the nodes' by ID. */
  private final List<Process> owners = new ArrayList<>();

  NetworkNamespaces() {}

  /** Whether this process may create namespaces, and has the programs to connect and cut them. */
  public static boolean arePossible() {
    String probe =
        "command -v nsenter && unshare --net sh -ec 'ip link add br0 type bridge;"
            + " ip link add v0 type veth peer name v1; iptables -A INPUT -p tcp --dport 1 -j DROP'";
    return ExternalProgram.command("", "sh", "-c", probe).exitCode() == 0;
  }

  void create(int nodes) {
    long bridge = addNamespace();
    runIn(0, "ip link add br0 type bridge; ip link set br0 up");
    run(plug("ritsem" + bridge, HOST_OF_THE_TEST));
    for (int id = 1; id <= nodes; id++) {
      addNamespace();
      runIn(id, "ip link set lo up; " + plug("eth0", id));
    }
  }

  private long addNamespace() {
    try {
      Process owner = ChildGuard.start(new ProcessBuilder("unshare", "--net", "cat"));
      owners.add(owner);
      Path outside = Files.readSymbolicLink(Path.of("/proc/self/ns/net"));
      Path inside = Path.of("/proc/" + owner.pid() + "/ns/net");
      Deadline.in(Duration.ofMinutes(1))
          .await("a new namespace", () -> !Files.readSymbolicLink(inside).equals(outside));
      return owner.pid();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The script that connects its namespace to the bridge. */
  private String plug(String device, int host) {
    return """
    ip link add %1$s type veth peer name port%2$s netns %3$s
    nsenter --net --target %3$s ip link set port%2$s master br0 up
    ip address add %4$s/24 dev %1$s
    ip link set %1$s up
    """
        .formatted(device, host, owners.get(0).pid(), addressOf(host));
  }

  /** An address in the range that RFC 2544 reserves for tests. */
  String addressOf(int nodeId) {
    return "198.18." + (owners.get(0).pid() % 256) + "." + nodeId;
  }

  /** The launcher, with each node in its namespace. */
  NodeLauncher around(NodeLauncher launcher) {
    return plan -> {
      ProcessBuilder builder = launcher.command(plan);
      List<String> command = new ArrayList<>(enter(plan.nodeId()));
      command.addAll(builder.command());
      return builder.command(command);
    };
  }

  /** Drops what one node sends to the ports of another. The opposite connections keep working. */
  public void block(RealNode from, RealNode to) {
    to.plan().ports().forEach(port -> block(from, to, port.bound()));
  }

  /** Drops what one node sends to that port of another. */
  public void block(RealNode from, RealNode to, int port) {
    runIn(
        to.nodeId(),
        "iptables -A INPUT -s %s -p tcp --dport %s -j DROP"
            .formatted(addressOf(from.nodeId()), port));
  }

  void heal() {
    for (int id = 1; id < owners.size(); id++) {
      runIn(id, "iptables -F INPUT");
    }
  }

  private List<String> enter(int index) {
    return List.of("nsenter", "--net", "--target", Long.toString(owners.get(index).pid()));
  }

  private void runIn(int index, String script) {
    run(String.join(" ", enter(index)) + " sh -ec '" + script + "'");
  }

  private static void run(String script) {
    ExternalProgram.command("", "sh", "-ec", script).mustSucceed();
  }

  @Override
  public void close() {
    owners.forEach(ChildGuard::end);
    owners.clear();
  }
}
