package dev.ritsem.broker.metadata.controller;

/** The metadata journal is another cluster's, so a restart of the controller cannot help. */
final class ForeignJournalException extends IllegalStateException {
  private static final long serialVersionUID = 1L;

  ForeignJournalException(String clusterOfJournal, String ownCluster) {
    super(
        "the metadata journal belongs to cluster %s, but this node's data belongs to cluster %s"
            .formatted(clusterOfJournal, ownCluster));
  }
}
