package dev.ritsem.broker.tier.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.broker.log.Log;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.testing.Seeds;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.server.log.remote.storage.RemoteLogMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentState;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LeftSegmentsTest {
  @Test
  void smallPagesHaveEachSegmentThatIsNotDeleted(@TempDir Path directory) throws Exception {
    RandomSegments random = new RandomSegments(Seeds.random(1));
    List<RemoteLogSegmentMetadata> started = Stream.generate(random::started).limit(11).toList();
    List<RemoteLogMetadata> records = new ArrayList<>(started);
    for (RemoteLogSegmentMetadata segment : started.subList(0, 4)) {
      records.add(
          random.update(
              segment.remoteLogSegmentId(), RemoteLogSegmentState.DELETE_SEGMENT_FINISHED));
    }
    Log log = MetadataLog.with(directory, new ManualClock(1), records);

    List<RemoteLogSegmentMetadata> found = new ArrayList<>();
    long offset = 0;
    while (offset < records.size()) {
      LeftSegments.Page page = LeftSegments.in(log.view(), 0, partition -> true, offset, 3);
      assertThat(page.segments()).hasSizeLessThanOrEqualTo(3);
      found.addAll(page.segments());
      offset = page.next();
    }

    assertThat(found).isEqualTo(started.subList(4, 11));
    log.abandon();
  }
}
