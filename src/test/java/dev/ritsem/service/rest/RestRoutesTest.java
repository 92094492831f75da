package dev.ritsem.service.rest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.limit.UserThreads;
import dev.ritsem.service.ServiceContext;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;

class RestRoutesTest {
  @Test
  void theLagIsNotReadOnTheThreadsForQuickSteps() {
    Executor quick = Runnable::run;
    List<Object> ofMonitor = new ArrayList<>();
    ServiceContext untilTheMonitor =
        (ServiceContext)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {ServiceContext.class},
                (proxy, method, arguments) -> {
                  if (method.getName().equals("newMonitor")) {
                    ofMonitor.add(arguments[0]);
                    throw new CancellationException();
                  }
                  return method.getName().equals("memory") ? MemoryBudget.unlimited() : null;
                });

    assertThatThrownBy(
            () -> new RestRoutes(untilTheMonitor, quick, new UserThreads(quick, 1, () -> 0)))
        .isInstanceOf(CancellationException.class);
    assertThat(ofMonitor).singleElement().isNotSameAs(quick);
  }
}
