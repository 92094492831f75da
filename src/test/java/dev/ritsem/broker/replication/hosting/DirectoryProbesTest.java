package dev.ritsem.broker.replication.hosting;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.IdSource;
import dev.ritsem.base.concurrent.FairExecutor;
import dev.ritsem.base.limit.DirectoryThreads;
import dev.ritsem.broker.log.SimulatedDisk;
import dev.ritsem.broker.log.directory.LogDirectory;
import dev.ritsem.broker.log.directory.TestLogDirectories;
import dev.ritsem.broker.replication.hosting.DirectoryProbes.Fault;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.testing.Seeds;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class DirectoryProbesTest {
  private final List<List<Fault>> begun = new ArrayList<>();
  private final DirectoryProbes probes =
      new DirectoryProbes((directory, faults) -> begun.add(faults));
  private final ReplicaDirectory directory = directory();

  @Test
  void faultsDuringAProbeAreCoveredByTheNextOne() {
    probes.add(directory, fault("first"));
    probes.add(directory, fault("second"));
    probes.add(directory, fault("third"));
    assertThat(begun).containsExactly(List.of(fault("first")));

    probes.ended(directory);
    assertThat(begun).hasSize(2).last().isEqualTo(List.of(fault("second"), fault("third")));
    probes.ended(directory);
    assertThat(begun).hasSize(2);
    probes.add(directory, fault("fourth"));
    assertThat(begun).hasSize(3);
  }

  @Test
  void aFailedDirectoryIsNotProbedAgain() {
    probes.add(directory, fault("first"));
    probes.add(directory, fault("second"));
    directory.fail();
    probes.ended(directory);
    probes.add(directory, fault("third"));
    assertThat(begun).hasSize(1);
  }

  private static Fault fault(String what) {
    return new Fault(null, what, null);
  }

  private static ReplicaDirectory directory() {
    SimulatedDisk disk = new SimulatedDisk();
    ManualClock clock = new ManualClock(0);
    LogDirectory opened =
        TestLogDirectories.openAll(
                disk,
                List.of(Path.of("/data")),
                new BrokerId(1),
                IdSource.from(Seeds.random(1)),
                clock)
            .get(0);
    return new ReplicaDirectory(
        opened,
        disk,
        clock,
        DirectoryThreads.ALL,
        FairExecutor.inOrder(Runnable::run),
        List.of(),
        false);
  }
}
