package dev.ritsem.multijvm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * librdkafka as a client at a SASL_SSL listener, through kcat and through confluent's Python
 * client. A test is skipped where its client is not installed.
 *
 * @param authority the file with the certificate that it trusts
 * @param environment variables of its process, as {@code NAME=VALUE}
 * @param login settings of librdkafka, as {@code name=value}
 */
record SecuredLibrdkafka(
    String servers, Path authority, List<String> environment, List<String> login) {
  private static final String PYTHON = "/usr/bin/python3";

  void kcatWritesAndReads(String topic) {
    assumeInstalled("kcat", "-V");
    kcat("from kcat\n", "-P", "-t", topic);

    assertThat(kcat("", "-C", "-t", topic, "-e", "-q").out()).isEqualTo("from kcat\n");
  }

  void pythonWritesAndReads(String topic) {
    assumeInstalled(PYTHON, "-c", "import confluent_kafka");
    String program =
        Checkout.root().resolve("multi-jvm-tests/external/confluent_secured.py").toString();

    assertThat(run("", Stream.of(PYTHON, program, servers, topic), settings()).out())
        .isEqualTo("from python\n");
  }

  private Stream<String> settings() {
    return Stream.concat(
        Stream.of("security.protocol=SASL_SSL", "ssl.ca.location=" + authority), login.stream());
  }

  private Verdict kcat(String input, String... arguments) {
    return run(
        input,
        Stream.of("kcat", "-b", servers),
        Stream.concat(
            settings().flatMap(setting -> Stream.of("-X", setting)), Stream.of(arguments)));
  }

  private Verdict run(String input, Stream<String> command, Stream<String> arguments) {
    return ExternalProgram.command(
            input,
            Stream.of(Stream.of("env"), environment.stream(), command, arguments)
                .flatMap(part -> part)
                .toArray(String[]::new))
        .mustSucceed();
  }

  static void assumeInstalled(String... command) {
    boolean installed;
    try {
      installed = ExternalProgram.command("", command).exitCode() == 0;
    } catch (UncheckedIOException notThere) {
      installed = false;
    }
    assumeTrue(installed, () -> "not installed: " + String.join(" ", command));
  }
}
