package dev.ritsem.broker.metadata.link;

import dev.ritsem.wire.calls.LinkDefinition;
import dev.ritsem.wire.calls.LinkState;

/** A link that copies topics from another cluster into mirror topics. */
public record ClusterLink(LinkDefinition definition, LinkState state) {
  public String name() {
    return definition.name();
  }
}
