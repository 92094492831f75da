package dev.ritsem.broker.log.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.broker.log.SimulatedDisk;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RemovalTest {
  private static final Path SEGMENT = Path.of("/data/orders-0/0.log");
  private static final Path ASIDE = Path.of("/data/aside/2.log");
  private static final byte[] RECORDS = {1, 2, 3, 4, 5};

  private final SimulatedDisk disk = new SimulatedDisk();

  @BeforeEach
  void writeSegment() {
    disk.createDirectories(SEGMENT.resolveSibling(""));
    disk.createDirectories(ASIDE.resolveSibling(""));
    disk.put(SEGMENT, RECORDS);
  }

  @ParameterizedTest
  @ValueSource(strings = {"1.log", "1.log.swap", "1-1.entries"})
  void aFileWithRecordsIsNeverRemovedAsADerivedOne(String name) throws IOException {
    Path file = SEGMENT.resolveSibling(name);
    disk.put(file, RECORDS);

    assertThatThrownBy(() -> Removal.delete(disk, file))
        .isInstanceOf(FileAlreadyExistsException.class)
        .hasMessageContaining("5 bytes of records");
    assertThatThrownBy(() -> Removal.openEmpty(disk, file))
        .isInstanceOf(FileAlreadyExistsException.class);
    assertThatThrownBy(() -> Removal.rename(disk, SEGMENT, file))
        .isInstanceOf(FileAlreadyExistsException.class);
    assertThat(disk.content(file)).isEqualTo(RECORDS);
  }

  @Test
  void anEmptySegmentAndAnIndexCanBeRemoved() throws IOException {
    disk.put(SEGMENT, new byte[0]);
    disk.put(SEGMENT.resolveSibling("0.index"), RECORDS);

    Removal.delete(disk, SEGMENT);
    Removal.delete(disk, SEGMENT.resolveSibling("0.index"));

    assertThat(disk.files()).isEmpty();
  }

  @Test
  void aPowerLossAtAnyStepLeavesTheEndInOneOfTheFiles() throws IOException {
    List<SimulatedDisk> crashed = new ArrayList<>();
    disk.beforeChange(() -> crashed.add(disk.durableCopy()));
    disk.beforeForce(() -> crashed.add(disk.durableCopy()));

    Removal.setAsideFrom(disk, SEGMENT, 2, ASIDE);
    disk.crash(new Random(1));

    assertThat(disk.content(SEGMENT)).containsExactly(1, 2);
    assertThat(disk.content(ASIDE)).containsExactly(3, 4, 5);
    assertThat(crashed).isNotEmpty();
    for (SimulatedDisk left : crashed) {
      if (left.content(SEGMENT).length < RECORDS.length) {
        assertThat(left.content(ASIDE)).containsExactly(3, 4, 5);
      }
    }
  }

  @Test
  void aBadSectorDoesNotPreventSettingAside() throws IOException {
    disk.put(SEGMENT, new byte[1_500]);
    disk.breakSector(SEGMENT, 600);

    Removal.setAsideFrom(disk, SEGMENT, 100, ASIDE);

    assertThat(disk.content(ASIDE)).hasSize(1_400);
  }
}
