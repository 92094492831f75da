package shop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

class LedgerTest {
  @Test
  void theJournalWorks() throws Exception {
    assertEquals(
        List.of("a", "ab", List.of("a", "b"), "c"), Ledger.exercise(ClientTest.connection()));
  }
}
