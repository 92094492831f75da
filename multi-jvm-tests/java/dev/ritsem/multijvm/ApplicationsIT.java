package dev.ritsem.multijvm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.ritsem.broker.security.TestCertificate;
import dev.ritsem.testkit.StartedNode;
import java.io.File;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.jar.JarFile;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The projects in {@code multi-jvm-tests/applications}, built against the artifacts that this build
 * has installed.
 */
class ApplicationsIT {
  private static final Path APPLICATIONS = Checkout.root().resolve("multi-jvm-tests/applications");
  private static final Path ARTIFACTS = Checkout.root().resolve("target/artifacts");
  private static final String SCRAM =
      "org.apache.kafka.common.security.scram.ScramLoginModule required";

  @TempDir Path directory;

  @Test
  @Tag("pre-merge")
  void theArtifactsWorkInEachSetup() throws Exception {
    withNode(connection -> testWithMaven(APPLICATIONS, connection));

    for (String setup : List.of("plain", "akka-2.6", "alpakka", "boot-3", "boot-4")) {
      assertThat(APPLICATIONS.resolve(setup + "/target/surefire-reports")).isNotEmptyDirectory();
    }
  }

  @Test
  @Tag("nightly")
  void theArtifactsWorkInScala() throws Exception {
    withNode(connection -> testWithMaven(APPLICATIONS.resolve("scala"), connection));

    assertThat(APPLICATIONS.resolve("scala/target/surefire-reports/shop.ItemsTest.txt")).exists();
  }

  @Test
  @Tag("nightly")
  void theArtifactsWorkWithGradle() throws Exception {
    assumeTrue(
        ExternalProgram.command("", "sh", "-c", "command -v gradle").exitCode() == 0,
        "Gradle is not installed");

    withNode(connection ->
        ExternalProgram.execute(
                List.of(
                    "gradle",
                    "--no-daemon",
                    "--quiet",
                    "--project-dir=" + APPLICATIONS.resolve("gradle"),
                    "--project-cache-dir=" + directory.resolve("cache"),
                    "-PritsemVersion=" + version(),
                    "-Pconnection=" + connection,
                    "test"),
                "",
                Duration.ofMinutes(10))
            .mustSucceed());
  }

  private static void testWithMaven(Path project, Path connection) throws IOException {
    ExternalProgram.build(
            project.resolve("pom.xml"),
            "test",
            "--fail-at-end",
            "-Dritsem.version=" + version(),
            "-Dconnection=" + connection,
            "-DargLine=-XX:TieredStopAtLevel=1 -XX:+UseSerialGC")
        .mustSucceed();
  }

  private interface Build {
    void run(Path connection) throws IOException;
  }

  private void withNode(Build build) throws Exception {
    TestCertificate certificate = TestCertificate.make(directory, "CN=node", "ip:127.0.0.1");
    try (StartedNode node =
            StartedNode.with(
                "log.dirs=" + directory.resolve("data"),
                "listeners=PLAINTEXT://127.0.0.1:0,SASL_SSL://127.0.0.1:0",
                "group.streams.initial.rebalance.delay.ms=0",
                "group.streams.assignment.interval.ms=0",
                "ssl.keystore.type=PEM",
                "ssl.keystore.location=" + certificate.pemFile(),
                "sasl.enabled.mechanisms=SCRAM-SHA-256",
                "listener.name.sasl_ssl.scram-sha-256.sasl.jaas.config=" + SCRAM + ";");
        Admin admin =
            Admin.create(Map.of("bootstrap.servers", "127.0.0.1:" + node.port("PLAINTEXT")))) {
      ScramCredentialInfo scram = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4_096);
      admin
          .alterUserScramCredentials(
              List.of(new UserScramCredentialUpsertion("shop", scram, "secret")))
          .all()
          .get();
      Path connection =
          write(
              Map.of(
                  "bootstrap.servers",
                  "127.0.0.1:" + node.port("SASL_SSL"),
                  "security.protocol",
                  "SASL_SSL",
                  "ssl.truststore.type",
                  "PEM",
                  "ssl.truststore.certificates",
                  certificate.certificateText(),
                  "sasl.mechanism",
                  "SCRAM-SHA-256",
                  "sasl.jaas.config",
                  SCRAM + " username=\"shop\" password=\"secret\";"));

      build.run(connection);
    }
  }

  @Test
  @Tag("pre-merge")
  void theClientNeedsFewJarsAndNoLoggingBackend() throws IOException {
    Path classPath = directory.resolve("class-path");
    Path application =
        Files.writeString(
            directory.resolve("pom.xml"),
            """
            <project>
              <modelVersion>4.0.0</modelVersion>
              <groupId>example</groupId><artifactId>application</artifactId><version>1</version>
              <dependencies><dependency>
                <groupId>dev.ritsem</groupId><artifactId>ritsem-client</artifactId><version>%s</version>
              </dependency></dependencies>
            </project>
            """
                .formatted(version()));
    ExternalProgram.build(
            application,
            "org.apache.maven.plugins:maven-dependency-plugin:3.11.0:build-classpath",
            "-Dmdep.outputFile=" + classPath)
        .mustSucceed();

    assertThat(Files.readString(classPath).split(File.pathSeparator))
        .hasSizeLessThan(25)
        .noneMatch(jar ->
            jar.matches(
                ".*(logback|log4j|netty|akka-cluster|akka-persistence|akka-projection|avro|micrometer|rocksdb).*"));
  }

  private static String version() throws IOException {
    try (JarFile client = new JarFile(ARTIFACTS.resolve("ritsem-client.jar").toFile())) {
      return client.getManifest().getMainAttributes().getValue("Implementation-Version");
    }
  }

  private Path write(Map<String, String> settings) throws IOException {
    Properties properties = new Properties();
    properties.putAll(settings);
    Path file = directory.resolve("connection.properties");
    try (Writer out = Files.newBufferedWriter(file)) {
      properties.store(out, null);
    }
    return file;
  }
}
