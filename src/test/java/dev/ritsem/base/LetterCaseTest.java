package dev.ritsem.base;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LetterCaseTest {
  @Test
  void lettersOfAllPlanesChangeAndTheRestStays() {
    assertThat(LetterCase.lower("Read_ID-7 Ä𐐀")).isEqualTo("read_id-7 ä𐐨");
    assertThat(LetterCase.upper("Read_id-7 ä𐐨")).isEqualTo("READ_ID-7 Ä𐐀");
  }

  @Test
  void aLetterNeitherDependsOnItsNeighborsNorBecomesTwo() {
    int count = 1_000_000;

    assertThat(LetterCase.lower("Σİ".repeat(count))).isEqualTo("σi".repeat(count));
    assertThat(LetterCase.upper("ß".repeat(count))).isEqualTo("ß".repeat(count));
  }
}
