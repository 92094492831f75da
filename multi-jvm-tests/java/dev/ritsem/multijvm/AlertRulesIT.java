package dev.ritsem.multijvm;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The alerting rules that Ritsem ships, on made-up series. */
@Tag("pre-merge")
class AlertRulesIT {
  @Test
  void theExpectedAlertsFire() {
    assumeTrue(PrometheusServer.isInstalled(), "Prometheus and its promtool are not installed");

    ExternalProgram.command(
            "",
            "promtool",
            "test",
            "rules",
            Checkout.root().resolve("multi-jvm-tests/external/alerts-test.yml").toString())
        .mustSucceed();
  }
}
