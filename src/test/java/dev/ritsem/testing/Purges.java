package dev.ritsem.testing;

import dev.ritsem.client.Admin;
import dev.ritsem.client.AdminSettings;
import dev.ritsem.client.admin.DeletedTopicListing;

/** For tests that need their deleted topics gone for good. */
public final class Purges {
  private Purges() {}

  public static void ofAllDeletedTopics(String bootstrapServers) {
    try (Admin admin =
        Admin.create(AdminSettings.create().withBootstrapServers(bootstrapServers))) {
      for (DeletedTopicListing topic : admin.listDeletedTopics().toCompletableFuture().join()) {
        admin.purgeTopic(topic.topicId()).toCompletableFuture().join();
      }
    }
  }
}
