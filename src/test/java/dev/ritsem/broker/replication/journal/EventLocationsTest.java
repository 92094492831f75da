package dev.ritsem.broker.replication.journal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.broker.log.disk.NioDisk;
import dev.ritsem.broker.replication.journal.JournalIndex.Location;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EventLocationsTest {
  @Test
  void behavesAsASortedMap(@TempDir Path directory) throws IOException {
    JournalSegment first = new JournalSegment(NioDisk.INSTANCE, directory, 0);
    JournalSegment second = new JournalSegment(NioDisk.INSTANCE, directory, 1);
    try {
      for (int seed = 0; seed < 50; seed++) {
        compareWithMap(new Random(seed), List.of(first, second));
      }
    } finally {
      first.close();
      second.close();
    }
  }

  private static void compareWithMap(Random random, List<JournalSegment> segments) {
    EventLocations events = new EventLocations();
    NavigableMap<Long, Location> expected = new TreeMap<>();
    int numbers = 1 + random.nextInt(300);
    for (int step = 0; step < 500; step++) {
      long number = random.nextInt(numbers);
      if (random.nextInt(50) == 0) {
        Map<Long, Location> head = expected.headMap(number, true);
        assertThat(events.removeTo(number)).isEqualTo(List.copyOf(head.values()));
        head.clear();
      } else {
        Location at =
            new Location(
                segments.get(random.nextInt(segments.size())),
                random.nextInt(),
                random.nextInt(),
                random.nextInt(),
                random.nextInt());
        assertThat(events.put(number, at)).isEqualTo(expected.put(number, at));
      }

      long from = random.nextInt(numbers);
      long to = random.nextBoolean() ? Long.MAX_VALUE : from + random.nextInt(numbers);
      int countMax = random.nextInt(numbers + 1);
      assertThat(events.get(from)).isEqualTo(expected.get(from));
      assertThat(events.find(from + 1, from, numbers)).isEmpty();
      assertThat(List.copyOf(events.find(from, to, countMax).entrySet()))
          .isEqualTo(
              expected.subMap(from, true, to, true).entrySet().stream().limit(countMax).toList());
    }
  }
}
