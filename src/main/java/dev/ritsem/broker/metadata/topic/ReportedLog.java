package dev.ritsem.broker.metadata.topic;

/** A replica's report about its log of a partition. */
public record ReportedLog(PartitionRef partition, LogReport report) {}
