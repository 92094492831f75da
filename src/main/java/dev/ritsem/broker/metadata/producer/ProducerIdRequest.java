package dev.ritsem.broker.metadata.producer;

import dev.ritsem.broker.metadata.controller.ControllerRequest;
import java.time.Duration;

/** A request to the controller about producer ids. */
public sealed interface ProducerIdRequest extends ControllerRequest<Long> {
  /** The size of a block of producer ids (KIP-730). */
  int BLOCK_SIZE = 1_000;

  @Override
  default Duration timeout() {
    return SHORT_TIMEOUT;
  }

  /** Allocates {@link #BLOCK_SIZE} producer ids to the sender. The response is the first one. */
  record ReserveProducerIds() implements ProducerIdRequest {
    /** A retry allocates another block; the unused one is lost. */
    @Override
    public int retries() {
      return 9;
    }
  }

  /**
   * Requests the lowest image version that includes all earlier commits. The controller commits an
   * event for each response, so that a replaced controller cannot respond. Allocating producer ids
   * is the cheapest event.
   */
  record ConfirmVersion() implements ProducerIdRequest {}
}
