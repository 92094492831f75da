package dev.ritsem.broker.log;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.broker.log.disk.LogFileNames;
import org.junit.jupiter.api.Test;

class DerivedFilesTest extends LogFixture {
  @Test
  void aVerificationCountsAnIndexThatIsRebuiltAtOnce() throws Exception {
    fill(30);
    assertThat(values(5)).as("a read that loads the index").hasSize(25);
    disk.put(LogFileNames.file(DIRECTORY, 0, LogFileNames.OFFSET_INDEX), new byte[] {1, 2, 3});
    log.integrity().onChange(log.derivedFiles()::rebuild);

    assertThat(log.derivedFiles().verify(log.published(), 0)).isOne();

    assertThat(log.derivedFiles().verify(log.published(), 0)).as("after the rebuild").isZero();
  }
}
