package dev.ritsem.broker.registry;

import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.base.limit.AttemptThreads;
import dev.ritsem.base.limit.PeakMemory;
import dev.ritsem.base.time.Clock;
import dev.ritsem.base.time.SystemClock;
import dev.ritsem.broker.security.access.RequestAccess;
import dev.ritsem.broker.security.access.SomeRequest;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.wire.registryclient.RegistryException;
import dev.ritsem.wire.registryclient.RegistryReply;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.server.authorizer.Authorizer;
import org.jspecify.annotations.Nullable;

/**
 * A registry without threads. Its log is a list of records, which are read again after a restart.
 */
final class RegistryInMemory implements RegistryWriter {
  private static final JsonMapper JSON = JsonMapper.builder().build();
  private static final Pattern VARIABLE = Pattern.compile("\\{(\\w+)}");

  private final RegistryRecordFormat format = new RegistryRecordFormat(SystemClock.INSTANCE);
  private final List<RegistryOperation> operations = RegistryOperations.all(() -> "cluster");

  /** Key and value, null for a tombstone. */
  private final List<Map.Entry<String, String>> log = new ArrayList<>();

  private RegistryState state = RegistryState.EMPTY;
  private long sizeMax = Long.MAX_VALUE;
  private String user = "ada";
  private Clock clock = new ManualClock(0);

  /** What happens between the comparison of a schema and its registration. */
  private Runnable beforeDecision = () -> {};

  private @Nullable Authorizer authorizer;

  RegistryState state() {
    return state;
  }

  List<Map.Entry<String, String>> log() {
    return log;
  }

  void authorize(Authorizer by) {
    authorizer = by;
  }

  void logIn(String name) {
    user = name;
  }

  void useClock(Clock other) {
    clock = other;
  }

  void limit(long bytes) {
    sizeMax = bytes;
  }

  /** Runs something once, right before the next decision that follows a comparison. */
  void meanwhile(Runnable action) {
    beforeDecision = action;
  }

  @Override
  public <R> CompletionStage<R> decide(Function<RegistryState, RegistryDecision<R>> decide) {
    Runnable action = beforeDecision;
    beforeDecision = () -> {};
    action.run();
    try {
      RegistryDecision<R> decision = decide.apply(state);
      for (RegistryEvent event : decision.events()) {
        state = state.with(event);
        byte[] value = format.value(event);
        append(text(format.key(event)), value == null ? null : text(value));
      }
      return CompletableFuture.completedFuture(decision.response());
    } catch (RegistryException fault) {
      return CompletableFuture.failedFuture(fault);
    }
  }

  /** A record, as another registry may have written it. */
  void append(String key, @Nullable String value) {
    log.add(new java.util.AbstractMap.SimpleImmutableEntry<>(key, value));
  }

  /** The state that a new leader reads. */
  RegistryState replayed() {
    return replay(log);
  }

  /** The same after a compaction, which keeps the last record of each key. */
  RegistryState replayedAfterCompaction() {
    return replay(compacted());
  }

  /** The records that no compaction removes. */
  List<Map.Entry<String, String>> compacted() {
    Map<String, String> last = new LinkedHashMap<>();
    for (Map.Entry<String, String> one : log) {
      last.remove(one.getKey());
      last.put(one.getKey(), one.getValue());
    }
    last.values().removeIf(value -> value == null);
    return List.copyOf(last.entrySet());
  }

  RegistryState replay(List<Map.Entry<String, String>> records) {
    RegistryState read = RegistryState.EMPTY;
    for (Map.Entry<String, String> one : records) {
      RegistryEvent event =
          format.decode(bytes(one.getKey()), one.getValue() == null ? null : bytes(one.getValue()));
      read = event == null ? read : read.with(event);
    }
    return read;
  }

  /** A new leader loads the log, and corrects the keys of other registries. */
  void restart() {
    state = replayed();
    for (List<RegistryEvent> events = KeySpelling.correct(state);
        !events.isEmpty();
        events = KeySpelling.correct(state)) {
      List<RegistryEvent> next = events;
      decide(now -> new RegistryDecision<>(next, true)).toCompletableFuture().join();
    }
  }

  private static ByteBuffer bytes(String text) {
    return StandardCharsets.UTF_8.encode(text);
  }

  private static String text(byte[] bytes) {
    return new String(bytes, StandardCharsets.UTF_8);
  }

  /** The status and body of a response, such as {@code 200 {"id":1}}. */
  String get(String path) {
    return send("GET", path, null);
  }

  String delete(String path) {
    return send("DELETE", path, null);
  }

  String post(String path, String body) {
    return send("POST", path, body);
  }

  String put(String path, String body) {
    return send("PUT", path, body);
  }

  /** Registers an Avro schema. */
  String register(String subject, String schema) {
    return post("/subjects/" + subject + "/versions", body(schema));
  }

  static String body(String schema) {
    return JSON.createObjectNode().put("schema", schema).toString();
  }

  private String send(String method, String uri, @Nullable String body) {
    String path = uri.split("\\?", 2)[0];
    Map<String, List<String>> parameters = new HashMap<>();
    if (uri.contains("?")) {
      for (String one : uri.split("\\?", 2)[1].split("&", -1)) {
        String[] parts = one.split("=", 2);
        parameters.computeIfAbsent(parts[0], name -> new ArrayList<>()).add(parts[1]);
      }
    }
    for (RegistryOperation operation : operations) {
      Map<String, String> values = match(operation, method, path);
      if (values != null) {
        return answer(
            operation,
            new RegistryCall(operation.name(), values, parameters, body == null ? "" : body));
      }
    }
    throw new IllegalArgumentException("no operation for " + method + " " + path);
  }

  private static @Nullable Map<String, String> match(
      RegistryOperation operation, String method, String path) {
    Matcher matcher =
        Pattern.compile(VARIABLE.matcher(operation.path()).replaceAll("([^/]+)")).matcher(path);
    if (!operation.method().equals(method) || !matcher.matches()) {
      return null;
    }
    Map<String, String> values = new HashMap<>();
    Matcher names = VARIABLE.matcher(operation.path());
    for (int i = 1; names.find(); i++) {
      values.put(names.group(1), matcher.group(i));
    }
    return values;
  }

  private record Reader(RegistryState state) implements RegistryWriter {
    @Override
    public <R> CompletionStage<R> decide(Function<RegistryState, RegistryDecision<R>> decide) {
      return CompletableFuture.completedFuture(decide.apply(state).response());
    }
  }

  /** The response to a call of any user. */
  String answer(RegistryOperation operation, RegistryCall call) {
    StoredState stored = new StoredState();
    // Not through this writer, whose next decision a test may have prepared for.
    var _ = stored.catchUp(new Reader(state));
    RegistrySession session =
        new RegistrySession(
            call,
            new SubjectPermissions(new RequestAccess(new SomeRequest(user), authorizer)),
            new CallState(stored),
            this,
            new AttemptThreads(Runnable::run, Runnable::run, new ManualClock(0)).of(user),
            PeakMemory.uncharged(),
            sizeMax,
            new CallDeadline(clock));
    RegistryReply reply;
    try {
      reply = session.attempt(operation.answer()).toCompletableFuture().join();
    } catch (RegistryException fault) {
      reply = RegistryReply.of(fault);
    } catch (CompletionException e) {
      reply = RegistryReply.of((RegistryException) CompletionCause.of(e));
    }
    String text = StandardCharsets.UTF_8.decode(reply.body().duplicate()).toString();
    return (reply.status() + " " + text).strip();
  }
}
