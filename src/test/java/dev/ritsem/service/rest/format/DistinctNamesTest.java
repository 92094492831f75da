package dev.ritsem.service.rest.format;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.sun.management.ThreadMXBean;
import dev.ritsem.wire.schema.UntrustedJson;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DistinctNamesTest {
  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
  private static final JsonFactory JSON = UntrustedJson.factory().build();

  @ParameterizedTest
  @CsvSource({"body,4000", "bytes,4000", "stream,4000", "body,40000", "body,200", "bytes,16"})
  void namesAreReadWithMemoryInProportionToTheirLength(String source, int length)
      throws IOException {
    List<String> names =
        IntStream.range(0, 2_000_000 / length).mapToObj(i -> "ö" + "a".repeat(length) + i).toList();
    byte[] body = ("{\"" + String.join("\":0,\"", names) + "\":0}").getBytes(UTF_8);

    long before = THREADS.getCurrentThreadAllocatedBytes();
    List<String> read =
        switch (source) {
          case "body" -> BodyParser.read(body, DistinctNamesTest::namesOf);
          case "bytes" -> namesOf(JSON.createParser(body));
          default -> namesOf(JSON.createParser(new ByteArrayInputStream(body)));
        };
    long allocated = THREADS.getCurrentThreadAllocatedBytes() - before;

    assertThat(read.equals(names)).isTrue();
    assertThat(allocated).isLessThan(8L * body.length);
  }

  private static List<String> namesOf(JsonParser json) throws IOException {
    try (json) {
      List<String> names = new ArrayList<>();
      while (json.nextToken() != null) {
        if (json.hasToken(JsonToken.FIELD_NAME)) {
          names.add(json.currentName());
        }
      }
      return names;
    }
  }
}
