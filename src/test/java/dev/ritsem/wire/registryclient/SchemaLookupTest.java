package dev.ritsem.wire.registryclient;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.ritsem.base.limit.AttemptThreads;
import dev.ritsem.base.limit.PeakMemory;
import dev.ritsem.testing.ManualClock;
import java.lang.ref.WeakReference;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

class SchemaLookupTest {
  private static final int LEVELS = 20;

  /** Each version of a subject references all earlier ones, the latest first. */
  private static final class Chain implements SchemaLookup {
    private final List<WeakReference<Object>> responses = new ArrayList<>();
    private final List<WeakReference<Object>> names = new ArrayList<>();
    private long keptResponses = -1;
    private long keptNames = -1;

    @Override
    public CompletionStage<Response> requestId(int id) {
      return requestVersion("chain", id);
    }

    @Override
    public CompletionStage<Response> requestVersion(String subject, int version) {
      return CompletableFuture.completedFuture(new Response(0, () -> version(subject, version)));
    }

    private JsonNode version(String subject, int version) {
      if (version == 1) {
        System.gc();
        keptResponses = responses.stream().filter(one -> !one.refersTo(null)).count();
        keptNames = names.stream().filter(one -> !one.refersTo(null)).count();
      }
      ObjectNode response = JsonNodeFactory.instance.objectNode();
      response.put("schema", "{\"type\":\"fixed\",\"name\":\"F%s\",\"size\":1}".formatted(version));
      for (int used = version - 1; used > 0; used--) {
        String name = "F" + used;
        names.add(new WeakReference<>(name));
        response
            .withArray("references")
            .addObject()
            .put("name", name)
            .put("subject", subject)
            .put("version", used);
      }
      responses.add(new WeakReference<>(response));
      return response;
    }
  }

  @Test
  void aChainOfReferencesKeepsNoResponseAndEachNameOnce() throws Exception {
    Chain chain = new Chain();
    Queue<Runnable> tasks = new ArrayDeque<>();

    AttemptThreads threads = new AttemptThreads(tasks::add, tasks::add, new ManualClock(0));
    var read = chain.read(LEVELS, threads.of("ada"), PeakMemory.uncharged());
    while (!tasks.isEmpty()) {
      tasks.remove().run();
    }

    assertThat(read).isCompleted();
    assertThat(chain.keptResponses).isZero();
    assertThat(chain.keptNames).isLessThan(LEVELS);
  }
}
