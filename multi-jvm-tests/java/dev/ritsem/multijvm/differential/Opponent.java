package dev.ritsem.multijvm.differential;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import dev.ritsem.multijvm.WireConnection;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/** One of the two servers, as one scenario meets it. */
final class Opponent implements AutoCloseable {
  private final InetSocketAddress address;
  private final Duration answerLimit;
  private final ServerMemory memory = new ServerMemory();

  /** By user. */
  private final Map<String, WireConnection> connections = new HashMap<>();

  private @Nullable JsonNode request;

  Opponent(InetSocketAddress address, Duration answerLimit) {
    this.address = address;
    this.answerLimit = answerLimit;
  }

  /** Sends the request and does not wait. */
  void send(Step step) throws IOException {
    send(step, memory.resolve(step.body()));
  }

  /** Sends a request again, as a client would after this answer, and returns the whole answer. */
  JsonNode retry(Step step, JsonNode answer) throws IOException {
    if (step.api() != ApiKeys.PRODUCE) {
      send(step);
      return receive(step);
    }
    ProduceRetry retry = new ProduceRetry(answer);
    send(step, retry.request(memory.resolve(step.body())));
    return retry.completedBy(receive(step));
  }

  private void send(Step step, JsonNode resolved) throws IOException {
    ApiMessage message = MessageJson.request(step.api(), step.version(), resolved);
    WireConnection open = connections.get(step.user());
    if (open == null) {
      open = new WireConnection(address, answerLimit);
      connections.put(step.user(), open);
      Users.logIn(open, step.user());
    }
    request = resolved;
    open.send(step.api(), step.version(), message);
  }

  /** The last response, or the text of the error. */
  JsonNode receive(Step step) throws IOException {
    WireConnection open = connections.get(step.user());
    JsonNode sent = request;
    if (open == null || sent == null) {
      throw new IllegalStateException("nothing was sent");
    }
    try {
      JsonNode answer = MessageJson.response(step.api(), step.version(), open.receive());
      memory.learn(sent, answer);
      return answer;
    } catch (SocketTimeoutException e) {
      disconnect(step.user());
      return new TextNode("no answer within " + answerLimit.toSeconds() + " s");
    } catch (IOException e) {
      disconnect(step.user());
      return new TextNode("connection closed");
    }
  }

  /** Deletes what topics a scenario has left, so that they do not become more and more. */
  void deleteTopics(Names names) throws IOException {
    Step all = Beginning.allTopics();
    send(all);
    List<String> own = new ArrayList<>();
    for (JsonNode topic : receive(all).path("topics")) {
      String name = topic.path("name").asText();
      if (names.include(name)) {
        own.add(name);
      }
    }
    Step deletion = Beginning.deletion(own);
    send(deletion);
    receive(deletion);
  }

  JsonNode comparable(JsonNode answer, Names names) {
    return NormalizedResponses.comparable(memory.generalise(answer), names);
  }

  private void disconnect(String user) throws IOException {
    WireConnection open = connections.remove(user);
    if (open != null) {
      open.close();
    }
  }

  @Override
  public void close() throws IOException {
    for (String user : List.copyOf(connections.keySet())) {
      disconnect(user);
    }
  }
}
