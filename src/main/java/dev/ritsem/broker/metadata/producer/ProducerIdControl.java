package dev.ritsem.broker.metadata.producer;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.metadata.controller.ControllerResult;
import dev.ritsem.broker.metadata.controller.Decisions;
import dev.ritsem.broker.metadata.controller.SubjectControl;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.producer.ProducerIdRequest.ConfirmVersion;
import dev.ritsem.broker.metadata.producer.ProducerIdRequest.ReserveProducerIds;
import java.util.List;
import java.util.random.RandomGenerator;

/** The controller's allocation of producer id blocks. */
public final class ProducerIdControl implements SubjectControl {
  private final RandomGenerator random;

  public ProducerIdControl(RandomGenerator random) {
    this.random = random;
  }

  @Override
  public void register(Decisions decisions) {
    decisions.on(
        ReserveProducerIds.class,
        (image, request) -> {
          ProducerIdsReserved block = nextBlock(image);
          return new ControllerResult<>(List.of(block), block.firstProducerId());
        });
    decisions.on(
        ConfirmVersion.class,
        (image, request) -> new ControllerResult<>(List.of(nextBlock(image)), image.version() + 1));
  }

  private ProducerIdsReserved nextBlock(ClusterImage image) {
    long first = ProducerIdsImage.of(image).nextBlock(random);
    if (first > Long.MAX_VALUE - ProducerIdRequest.BLOCK_SIZE) {
      throw new WireException(
          ErrorCode.UNKNOWN_SERVER_ERROR,
          "Exhausted all producerIds as the next block's end producerId has exceeded the int64 type"
              + " limit");
    }
    return new ProducerIdsReserved(first, ProducerIdRequest.BLOCK_SIZE);
  }
}
