package dev.ritsem.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.client.admin.LinkBacklog;
import dev.ritsem.client.admin.NewLink;
import dev.ritsem.testing.Patience;
import dev.ritsem.testkit.RitsemCluster;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.clients.admin.TopicListing;

/** Moves the service of one test cluster to another. */
public final class LinkSwitch {
  private static final String NAME = "test";

  private LinkSwitch() {}

  /**
   * Copies everything, fences the source and promotes the target.
   *
   * @param changesIds whether the mirrors are copied twice, as by a resync, and thus get new IDs
   */
  public static void run(RitsemCluster source, RitsemCluster target, boolean changesIds) {
    Admin admin = target.admin();
    get(admin.createLink(NewLink.from(NAME, source.bootstrapServers())));
    awaitCopy(admin);
    if (changesIds) {
      for (TopicListing topic : get(source.admin().listTopics())) {
        if (!topic.isInternal()) {
          get(admin.deleteTopic(topic.name()));
        }
      }
    }
    get(admin.fenceLinkSource(NAME));
    awaitCopy(admin);
    get(admin.promoteLink(NAME));
  }

  private static void awaitCopy(Admin admin) {
    Patience.awaitAsserted(
        () -> assertThat(get(admin.compareLink(NAME))).matches(LinkBacklog::isEmpty));
  }

  private static <T> T get(CompletionStage<T> result) {
    return result.toCompletableFuture().join();
  }
}
