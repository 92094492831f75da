package dev.ritsem.broker.metadata.quorum;

import dev.ritsem.base.BrokerId;

/** The sender of a core's messages, without any guarantee of delivery. */
interface QuorumMessageSink {
  /** Sends a message to a node's voter or writer, depending on its type. */
  void send(BrokerId node, QuorumMessage message);
}
