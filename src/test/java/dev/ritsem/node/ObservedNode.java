package dev.ritsem.node;

import akka.actor.ActorRef;
import akka.actor.typed.ActorSystem;
import com.typesafe.config.ConfigFactory;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.broker.supervision.Restarts;
import dev.ritsem.broker.supervision.SupervisionTree;
import dev.ritsem.node.internal.NodeSettings;
import dev.ritsem.node.internal.RunningNode;
import dev.ritsem.node.internal.StartObserver;
import dev.ritsem.node.internal.SystemResources;
import dev.ritsem.node.internal.feature.Feature;
import dev.ritsem.node.internal.feature.NodeContext;
import dev.ritsem.testing.Patience;
import dev.ritsem.testing.RunningActors;
import dev.ritsem.testkit.FreePorts;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** An embedded node whose actors a test can see, over all its restarts. */
final class ObservedNode implements StartObserver, Feature {
  private static final HttpClient HTTP = HttpClient.newHttpClient();

  private final int httpPort = FreePorts.next();
  private final AtomicInteger runs = new AtomicInteger();
  private final List<WeakReference<MemoryBudget>> budgets = new CopyOnWriteArrayList<>();
  private final CompletableFuture<RitsemNode> node;
  private volatile @Nullable ActorSystem<?> system;

  ObservedNode(Path data, Map<String, String> more) {
    Map<String, String> settings = new HashMap<>(more);
    settings.put("log.dirs", data.toString());
    settings.put("listeners", "PLAINTEXT://127.0.0.1:" + FreePorts.next());
    settings.put("ritsem.http.address", "127.0.0.1:" + httpPort);
    settings.put("ritsem.rest.port", "0");
    settings.put("ritsem.registry.port", "0");
    this.node =
        RunningNode.start(
                NodeSettings.of(settings), ConfigFactory.empty(), SystemResources.REAL, this)
            .toCompletableFuture();
  }

  @Override
  public void start(NodeContext context) {
    system = context.system();
    budgets.add(new WeakReference<>(context.memory()));
  }

  /** Waits until only the current run is left on the heap. */
  void awaitEndedRunsFreed() {
    Patience.await(
        "ended runs are freed",
        () -> {
          System.gc();
          return budgets.stream().filter(budget -> !budget.refersTo(null)).count() == 1;
        });
  }

  /** HTTP is the last thing that a node serves. */
  @Override
  public void console(String place) {
    runs.incrementAndGet();
  }

  /** Waits for the first start. */
  RitsemNode node() {
    RitsemNode started = node.join();
    Patience.await(() -> runs() > 0);
    return started;
  }

  /** How often the node has begun to serve. */
  int runs() {
    return runs.get();
  }

  Restarts restarts() {
    return SupervisionTree.of(Objects.requireNonNull(system)).restarts();
  }

  List<ActorRef> actors() {
    return RunningActors.of(Objects.requireNonNull(system));
  }

  Optional<ActorRef> actor(String kind) {
    return actors().stream().filter(one -> RunningActors.kindOf(one).equals(kind)).findFirst();
  }

  HttpResponse<String> get(String path) throws IOException, InterruptedException {
    return send(request(path));
  }

  HttpRequest.Builder request(String path) {
    return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + httpPort + path));
  }

  HttpResponse<String> send(HttpRequest.Builder request) throws IOException, InterruptedException {
    return HTTP.send(request.build(), HttpResponse.BodyHandlers.ofString());
  }
}
