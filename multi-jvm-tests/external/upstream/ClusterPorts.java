package dev.ritsem.testkit;

import java.util.ArrayList;
import java.util.List;

/** The ports of one cluster, which no other test process takes until it has ended. */
public final class ClusterPorts implements AutoCloseable {
  private final List<ReservedPort> reserved = new ArrayList<>();

  public synchronized int next() {
    ReservedPort port = ReservedPort.next();
    reserved.add(port);
    return port.port();
  }

  @Override
  public synchronized void close() {
    reserved.forEach(ReservedPort::close);
    reserved.clear();
  }
}
