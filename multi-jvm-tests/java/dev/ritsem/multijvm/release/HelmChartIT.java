package dev.ritsem.multijvm.release;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import dev.ritsem.multijvm.Checkout;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The Helm chart, linted and rendered. {@link KubernetesIT} installs it. */
@Tag("nightly")
class HelmChartIT {
  @BeforeEach
  void requireHelm() {
    Programs.assumeInstalled("helm");
  }

  @Test
  void theChartPassesLintWithAndWithoutTls() {
    for (String secret : List.of("", "keys")) {
      Programs.run(
          "helm",
          "lint",
          "--strict",
          HelmChart.DIRECTORY,
          HelmChart.IMAGE,
          "--set=tlsSecret=" + secret,
          "--set=insecure=" + secret.isEmpty());
    }
  }

  @Test
  void theChartInstallsThisVersion() throws IOException {
    String version = Checkout.version();
    assertThat(HelmChart.render().container().path("image").asText())
        .isEqualTo("ritsem:" + version);
    assertThat(Files.readAllLines(HelmChart.DIRECTORY.resolve("Chart.yaml")))
        .contains("version: " + version);
  }

  @Test
  void allResourcesSelectThePods() {
    HelmChart chart = HelmChart.render();
    JsonNode labels = chart.statefulSet().at("/template/metadata/labels");
    JsonNode headless = chart.resource("Service", chart.statefulSet().path("serviceName").asText());

    assertThat(labels.size()).isPositive();
    assertThat(headless.at("/spec/publishNotReadyAddresses").asBoolean()).isTrue();
    assertThat(
            List.of(
                chart.statefulSet().at("/selector/matchLabels"),
                headless.at("/spec/selector"),
                chart.resource("Service", "ritsem").at("/spec/selector"),
                chart.resource("PodDisruptionBudget", "ritsem").at("/spec/selector/matchLabels")))
        .containsOnly(labels);
  }

  @Test
  void addingNodesKeepsTheVotersAndRestartsNoPod() {
    HelmChart three = HelmChart.render();
    HelmChart five = HelmChart.render("--set=replicas=5");

    assertThat(five.statefulSet().path("replicas").asInt()).isEqualTo(5);
    assertThat(five.serverProperties()).isEqualTo(three.serverProperties());
    assertThat(five.statefulSet().path("template")).isEqualTo(three.statefulSet().path("template"));
  }

  @Test
  void aChangedSettingKeepsItsValueAndRestartsThePods(@TempDir Path directory) throws IOException {
    Path values =
        Files.writeString(
            directory.resolve("values.yaml"), "config: {log.retention.bytes: 10737418240}");
    HelmChart changed = HelmChart.render("--values=" + values);

    assertThat(changed.serverProperties().lines()).contains("log.retention.bytes=10737418240");
    assertThat(changed.statefulSet().path("template"))
        .isNotEqualTo(HelmChart.render().statefulSet().path("template"));
  }

  @Test
  void listsAndMultilineSettingsKeepTheirValues(@TempDir Path directory) throws IOException {
    Path values =
        Files.writeString(
            directory.resolve("values.yaml"),
            "config: {log.cleanup.policy: [compact, delete], ssl.truststore.certificates: \"a\\nb\"}");
    Properties settings = new Properties();

    settings.load(new StringReader(HelmChart.render("--values=" + values).serverProperties()));

    assertThat(settings)
        .containsEntry("log.cleanup.policy", "compact,delete")
        .containsEntry("ssl.truststore.certificates", "a\nb");
  }

  @Test
  void aNumberThatHelmWouldRoundIsRefused(@TempDir Path directory) throws IOException {
    Path values =
        Files.writeString(
            directory.resolve("values.yaml"),
            "config: {log.flush.interval.messages: 9223372036854775807}");

    assertThatThrownBy(() -> HelmChart.render("--values=" + values))
        .hasMessageContaining("put quotes around");
  }

  @Test
  void externalAccessIsLimitedToItsSourceRanges() {
    String external = "--set=external.type=LoadBalancer,external.host=kafka-{N}.example";
    HelmChart chart = HelmChart.render(external, "--set=external.sourceRanges={10.0.0.0/8}");

    assertThat(chart.resource("Service", "ritsem-2-external").path("spec").toString())
        .contains("10.0.0.0/8", "30096");
    assertThat(
            chart
                .resource("NetworkPolicy", "ritsem")
                .at("/spec/ingress/4/from/0/ipBlock/cidr")
                .asText())
        .isEqualTo("10.0.0.0/8");
    assertThatThrownBy(() -> HelmChart.render(external, "--set=tlsSecret=,insecure=true"))
        .hasMessageContaining("external.sourceRanges");
    assertThatThrownBy(() ->
            HelmChart.render(
                external, "--set=external.sourceRanges={10.0.0.0/8},networkPolicy.enabled=false"))
        .hasMessageContaining("requires networkPolicy.enabled");
  }

  @Test
  void prometheusGetsTheJobsThatTheAlertsExpect() {
    HelmChart chart =
        HelmChart.render(
            "--set=monitoring.enabled=true,monitoring.secret=login",
            "--set-file=monitoring.alerts="
                + Checkout.root().resolve("conf/monitoring/alerts.yml"));

    assertThat(chart.resource("PodMonitor", "ritsem").at("/spec/podMetricsEndpoints"))
        .map(endpoint -> endpoint.at("/relabelings/0/replacement").asText())
        .containsExactly("ritsem", "ritsem-cluster");
    assertThat(
            chart.resource("PrometheusRule", "ritsem").at("/spec/groups/0/rules/0/expr").asText())
        .contains("job=\"ritsem\"");
  }

  @Test
  void runningWithoutAuthenticationRequiresConsent() {
    assertThatThrownBy(() -> HelmChart.render("--set=tlsSecret="))
        .hasMessageContaining("tlsSecret is required");
    assertThat(HelmChart.render("--set=tlsSecret=", "--set=insecure=true").container().toString())
        .doesNotContain("HTTPS");
  }

  @Test
  void nodesShareAHostOnlyOnRequest() {
    assertThat(HelmChart.render().statefulSet().toString()).contains("requiredDuringScheduling");
    assertThat(HelmChart.render("--set=allowSharedHosts=true").statefulSet().toString())
        .contains("preferredDuringScheduling")
        .doesNotContain("requiredDuringScheduling");
  }

  @Test
  void moreVotersThanNodesAreRejected() {
    assertThatThrownBy(() -> HelmChart.render("--set=replicas=1"))
        .hasMessageContaining("voters must be between 1 and replicas");
  }

  @Test
  void aBackupRunsInAPodThatNoServiceSelects() {
    HelmChart chart =
        HelmChart.render(
            "--set=backup.to=s3://bucket/prod",
            "--set=backup.secret=backup",
            "--set=backup.options={--keep,30d}");
    JsonNode pod = chart.resource("Deployment", "ritsem-backup").at("/spec/template");

    assertThat(pod.at("/metadata/labels"))
        .isNotEqualTo(chart.resource("Service", "ritsem").at("/spec/selector"));
    assertThat(pod.at("/spec/containers/0/command"))
        .map(JsonNode::asText)
        .containsExactly(
            "ritsem",
            "backup",
            "run",
            "--to=s3://bucket/prod",
            "--bootstrap-server=ritsem-0.ritsem-nodes.data.svc:9092,ritsem-1.ritsem-nodes.data.svc:9092,ritsem-2.ritsem-nodes.data.svc:9092",
            "--command-config=/etc/ritsem/backup/client.properties",
            "--keep",
            "30d");
    assertThatThrownBy(
            () -> HelmChart.render("--set=backup.to=/backup", "--set=backup.secret=backup"))
        .hasMessageContaining("backup.claimName");
  }
}
