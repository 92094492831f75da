package dev.ritsem.client.internal.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.client.internal.diagnostics.GroupLag.PartitionLag;
import java.util.List;
import org.junit.jupiter.api.Test;

class GroupLagTest {
  private static final GroupLag BILLING =
      new GroupLag(
          "billing",
          "Stable",
          "consumer",
          1,
          null,
          null,
          null,
          List.of(
              new PartitionLag("orders", 0, 1, 3L, 2L, null),
              new PartitionLag("secret", 0, 1, null, null, null)),
          new HoldingTransaction("orders", 0, 1, 7, "payroll", null, null),
          "secret-0 has no leader");

  @Test
  void theVerdictNamesNoHiddenTopicOrTransaction() {
    GroupLag shown = BILLING.showing("orders"::equals);

    assertThat(shown.verdict()).contains("payroll").doesNotContain("secret");
    assertThat(shown.showingTransactions(id -> false).verdict())
        .contains("producer 7")
        .doesNotContain("payroll");
  }
}
