package dev.ritsem.service.rest;

import akka.Done;
import dev.ritsem.base.concurrent.IdleThreads;
import dev.ritsem.base.concurrent.Lazy;
import dev.ritsem.base.config.Setting;
import dev.ritsem.base.config.SettingsCatalogue;
import dev.ritsem.base.limit.UserThreads;
import dev.ritsem.service.Service;
import dev.ritsem.service.ServiceContext;
import dev.ritsem.service.rest.consume.ConsumerCall;
import dev.ritsem.service.rest.consume.ForwardedConsumerCalls;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;

/** Kafka over HTTP, for programs without a client of its protocol. */
public final class RestService implements Service {
  /** The client id of all HTTP clients. */
  static final String CLIENT_ID = "http";

  /** Where the paths are at the console's address; Confluent's servers have them there, too. */
  private static final String PREFIX = "/kafka";

  static final int THREADS = 2;
  private static final int PORT_MAX = 65_535;

  private static final Setting<Integer> PORT =
      Setting.ofInt("ritsem.rest.port", 8_082)
          .between(0, PORT_MAX)
          .documentation(
              "Port of the REST API for producing and consuming records, on the host of"
                  + " ritsem.http.address. If the port is 0 or in use, the API is available only"
                  + " under /kafka at ritsem.http.address.")
          .build();

  @Override
  public List<SettingsCatalogue.Section> settings() {
    return List.of(new SettingsCatalogue.Section("Records over HTTP", "", List.of(PORT)));
  }

  @Override
  public void start(ServiceContext node) {
    Executor threads = IdleThreads.of("ritsem-rest", THREADS);
    ExecutorService decoding = IdleThreads.of("ritsem-rest-records", THREADS);
    Lazy<RestRoutes> paths =
        new Lazy<>(() ->
            new RestRoutes(
                node, threads, new UserThreads(decoding, THREADS, node.clock()::threadCpuNanos)));
    node.serve("records over HTTP", PORT, PREFIX, prefix -> paths.get().below(prefix));
    node.answer(
        ConsumerCall.CALL,
        (call, user) -> CompletableFuture.completedFuture(paths.get().begin(call, user)));
    node.answer(
        ForwardedConsumerCalls.REPLY,
        (ticket, user) ->
            CompletableFuture.completedFuture(
                paths.get().forwarded().progress(ticket, user.account())));
    node.answer(
        ForwardedConsumerCalls.RECEIPT,
        (receipt, user) -> CompletableFuture.completedFuture(paths.get().forwarded().end(receipt)));
    node.onStop(
        "records over HTTP",
        () ->
            paths
                .ifCreated()
                .map(RestRoutes::close)
                .orElse(CompletableFuture.completedStage(Done.getInstance()))
                .whenComplete((done, failure) -> decoding.shutdown()));
  }
}
