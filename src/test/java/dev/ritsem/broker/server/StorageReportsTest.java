package dev.ritsem.broker.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.OffsetRange;
import dev.ritsem.broker.log.disk.NioDisk;
import dev.ritsem.wire.calls.IntegrityReport;
import dev.ritsem.wire.calls.IntegrityReport.ReplicaLog;
import dev.ritsem.wire.calls.IntegrityReport.SuspectPartition;
import dev.ritsem.wire.calls.LogDirectoryDetails;
import dev.ritsem.wire.calls.LogDirectoryDetails.OpenFiles;
import dev.ritsem.wire.calls.LogDirectoryDetails.Stray;
import dev.ritsem.wire.calls.RemoteCopy;
import dev.ritsem.wire.calls.ResourceReport;
import dev.ritsem.wire.calls.Restart;
import dev.ritsem.wire.calls.RitsemCall;
import dev.ritsem.wire.calls.RitsemCalls;
import dev.ritsem.wire.calls.StorageReport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StorageReportsTest {
  @Test
  void namesStrayPartitionsWithTheirSizes(@TempDir Path directory) throws IOException {
    String stray = "gone-0.0000000000000000000000000000000118bcfe56800-stray";
    Files.write(
        Files.createDirectory(directory.resolve(stray)).resolve("00000000000000000000.log"),
        new byte[15]);

    assertThat(StorageReports.strays(NioDisk.INSTANCE, directory))
        .containsExactly(new Stray(stray, 15));
  }

  @Test
  void theFirstDirectoryHasTheDamageOfTheWholeBrokerAfterTheTransfer() {
    OffsetRange offsets = new OffsetRange(20, 40);
    ReplicaLog log = new ReplicaLog(1, 50, 90, List.of(offsets), null);
    IntegrityReport integrity =
        new IntegrityReport(
            List.of(
                new SuspectPartition(
                    "a-b",
                    1,
                    7,
                    List.of(log),
                    true,
                    List.of(2),
                    offsets,
                    10,
                    new IntegrityReport.Difference(offsets, List.of(3), true))),
            List.of(new IntegrityReport.Offsets("a-b", 0, offsets)),
            List.of(),
            List.of(new IntegrityReport.Uncompared("a-b", 2, "a reason")),
            true);
    TopicPartition tiered = new TopicPartition("t", 0);
    RemoteCopy copy = new RemoteCopy(1, 2, 300, "slow", "wait", List.of(offsets));
    List<Restart> restarts = List.of(new Restart("scrubber", false, 7));
    RitsemCall<RitsemCalls.Empty, StorageReport> call = RitsemCalls.DESCRIBE_STORAGE;

    StorageReport received =
        call.result(
            call.response(
                new StorageReport(
                    Map.of(),
                    OpenFiles.UNKNOWN,
                    List.of(new StorageReport.Copy("t", 0, copy)),
                    integrity,
                    restarts,
                    ResourceReport.NONE)));

    assertThat(received.of("/a", Set.of(), true))
        .isEqualTo(
            new LogDirectoryDetails(
                List.of(), OpenFiles.UNKNOWN, Map.of(), integrity, restarts, ResourceReport.NONE));
    assertThat(received.of("/b", Set.of(tiered), false))
        .isEqualTo(new LogDirectoryDetails(List.of(), OpenFiles.UNKNOWN, Map.of(tiered, copy)));
  }
}
