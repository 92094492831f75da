package dev.ritsem.tool.connect;

import org.eclipse.aether.transfer.AbstractTransferListener;
import org.eclipse.aether.transfer.TransferEvent;

/** Passes on the progress of several downloads at the same time. */
final class DownloadListener extends AbstractTransferListener {
  private final DownloadProgress progress;

  DownloadListener(DownloadProgress progress) {
    this.progress = progress;
  }

  @Override
  public synchronized void transferProgressed(TransferEvent event) {
    String path = event.getResource().getResourceName();
    progress.received(path.substring(path.lastIndexOf('/') + 1), event.getDataLength());
  }
}
